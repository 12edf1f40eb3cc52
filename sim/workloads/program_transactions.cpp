// This client reads several keys at once, and writes some if what it read is unchanged. One key is a counter.
#include <map>

#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

constexpr const char* kPrefix = "transactions/";

using What = check::MicroOp::What;

// The value 0 stands for a missing key.
check::Value value_text(std::uint64_t value) {
  return value == 0 ? check::Value() : check::Value(std::to_string(value));
}

class Transactions : public Rounds {
 public:
  Transactions(const ProgramTuning& tuning, std::uint32_t number) : Rounds(tuning), number_(number) {}

 private:
  // The counter is one further key, with the number keys().
  std::size_t keys() const { return tuning().keys; }
  static std::string name_of(std::size_t key) { return kPrefix + std::to_string(key); }

  static check::Operation begun(const Agent& agent) {
    return {agent.calls().history_number(), {}, check::Txn(), agent.world_now().count(), {}, {}};
  }

  Task round(Agent& agent) override {
    auto snapshot = begun(agent);
    const auto range = lock::beginning_with(kPrefix);
    const auto reading = agent.begin(lock::Query(lock::GetKeys{range}), std::chrono::seconds(5));
    co_await agent.answer(reading);
    const auto found = agent.reply<lock::Keys>(reading);
    if (!found) co_return;
    snapshot.end = agent.world_now().count();
    std::vector<std::uint64_t> values(keys() + 1);
    std::vector<lock::Revision> revisions(keys() + 1);
    for (const auto& view : found->keys) {
      const auto key = std::stoul(view.key.substr(std::string_view(kPrefix).size()));
      values.at(key) = std::stoull(std::string(view.value.view()));
      revisions.at(key) = view.revision;
    }
    check::MicroOps reads;
    for (std::size_t key = 0; key < values.size(); ++key)
      reads.push_back({What::read, name_of(key), value_text(values[key])});
    snapshot.op = check::Txn{reads};
    snapshot.ret = check::Committed{std::move(reads)};
    agent.world().transactions.push_back(std::move(snapshot));
    if (agent.random().chance(250'000)) co_return;
    co_await write(agent, std::move(values), std::move(revisions));
  }

  // Adds the condition that a key is unchanged, by its revision or by its value.
  void name_read(Agent& agent, std::size_t key, std::uint64_t value, lock::Revision revision,
                 lock::Transaction& transaction) {
    if (value != 0 && agent.random().chance(300'000)) {
      transaction.values.push_back({name_of(key), base::Bytes(std::to_string(value))});
    } else {
      transaction.keys.push_back({name_of(key), revision});
    }
  }

  Task write(Agent& agent, std::vector<std::uint64_t> values, std::vector<lock::Revision> revisions) {
    auto seen = begun(agent);
    check::MicroOps ops;
    lock::Transaction transaction;
    if (agent.random().chance(150'000)) {
      lock::RangeRead range{lock::beginning_with(kPrefix), 0, {}};
      for (std::size_t key = 0; key < values.size(); ++key) {
        ops.push_back({What::read, name_of(key), value_text(values[key])});
        range.keys += values[key] != 0 ? 1 : 0;
        range.newest = std::max(range.newest, revisions[key]);
      }
      transaction.ranges.push_back(range);
    }
    for (std::size_t key = 0; key < keys(); ++key) {
      const bool reads = transaction.ranges.empty() && agent.random().chance(400'000);
      if (reads) {
        name_read(agent, key, values[key], revisions[key], transaction);
        ops.push_back({What::read, name_of(key), value_text(values[key])});
      }
      if (!agent.random().chance(400'000)) continue;
      if (agent.random().chance(200'000)) {
        transaction.writes.emplace_back(lock::EraseKey{name_of(key)});
        ops.push_back({What::write, name_of(key), check::Value()});
        continue;
      }
      const auto value = std::uint64_t{number_} << 32 | ++written_;  // unique to this write
      lock::PutKey put;
      put.key = name_of(key);
      put.value = base::Bytes(std::to_string(value));
      transaction.writes.emplace_back(std::move(put));
      ops.push_back({What::write, name_of(key), value_text(value)});
    }
    if (transaction.writes.empty() || agent.random().chance(300'000)) {
      transaction.writes.emplace_back(lock::AddToKey{name_of(keys()), 1});
      ops.push_back({What::add, name_of(keys()), check::Value("1")});
    }
    // Until a reply arrives, the outcome is unknown.
    auto& log = agent.world().transactions;
    const auto place = log.size();
    seen.op = check::Txn{std::move(ops)};
    log.push_back(std::move(seen));
    const auto call = agent.begin(lock::Operation(std::move(transaction)), std::chrono::seconds(5));
    co_await agent.answer(call);
    learn(agent, call, values, log.at(place));
  }

  void learn(Agent& agent, client::CallId call, const std::vector<std::uint64_t>& values,
             check::Operation& seen) {
    const auto* finished = agent.finished(call);
    if (base::holds_alternative<client::Unknown>(finished->outcome)) return;
    seen.end = agent.world_now().count();
    if (const auto committed = agent.reply<lock::Committed>(call)) {
      auto ops = check::get<check::Txn>(seen.op).ops;
      if (!committed->sums.empty()) ops.back().value = std::to_string(committed->sums.front());
      seen.ret = check::Committed{std::move(ops)};
      return agent.note("transactions_committed");
    }
    const auto conflict = agent.reply<lock::Conflict>(call);
    if (conflict) agent.note("transaction_conflicts");
    for (std::size_t key = 0; conflict && key < values.size(); ++key) {
      if (conflict->key == name_of(key))
        seen.ret = check::ValueDiffers{name_of(key), value_text(values[key])};
    }
    if (seen.ret) return;
    // The transaction had no effect, and the reason reveals nothing about the keys.
    seen.op = check::Txn();
    seen.ret = check::Committed();
  }

  std::uint32_t number_;
  std::uint64_t written_ = 0;
};

}  // namespace

std::unique_ptr<Program> make_transactions(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<Transactions>(tuning, number);
}

}  // namespace sim
