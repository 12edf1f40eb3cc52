#include "sim/check/earlier_state.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/check/models/callers.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

void lower(auto& limit, auto value) {
  limit = std::min<std::remove_reference_t<decltype(limit)>>(limit, value);
}

Revision written_revision(const Operation& operation) {
  if (const auto* written = outcome<StatusWritten>(operation)) return written->revision;
  const auto* finished = outcome<Finished>(operation);
  return finished != nullptr ? finished->revision : 0;
}

// What the history shows about the earlier holds and the earlier record of one name.
class EarlierName {
 public:
  void learn(const Operation& operation) {
    if (!operation.ret) return;
    const auto end = *operation.end;
    const auto* once = get_if<Once>(&operation.op);
    const auto* seen = outcome<StatusSeen>(operation);
    if (const auto token = new_token(operation)) {
      if (*token < first_token_) first_grant_ = &operation;
      lower(first_token_, *token);
      if (lock_request(operation)->mode == Mode::exclusive) lower(free_by_, end);
      // The run of a claim may leave the record alone.
      if (once != nullptr && !once->claim) lower(replaced_by_, end);
      if (once != nullptr && once->period)
        lower(run_by_.try_emplace(once->period->begins, end).first->second, end);
    }
    const auto revision = written_revision(operation);
    if (revision != 0) lower(first_revision_, revision);
    if (revision != 0 || outcome<Cleared>(operation) || (seen != nullptr && !seen->record))
      lower(replaced_by_, end);
    if (seen != nullptr && seen->holders.empty() && !seen->more) lower(unheld_by_, end);
  }

  bool may_be_blocked(const Operation& operation) const { return operation.start <= free_by_; }

  // Returns false if nothing remains of the operation.
  bool weaken(Operation& operation) const {
    if (!operation.ret) return true;
    if (const auto token = token_in<Leave>(operation.op)) return *token >= first_token_;
    if (const auto token = token_in<Release, Break>(operation.op))
      return *token >= first_token_ || !may_be_blocked(operation);
    if (const auto token = token_in<Renew, CheckHold, Downgrade>(operation.op))
      return !may_hold(*token, operation);
    if (is_reentry(operation)) return !may_hold(*granted_token(operation), operation);
    if (const auto* differs = outcome<RevisionDiffers>(operation))
      return !may_have(differs->actual, operation);
    if (const auto* received = outcome<JobOutcome>(operation)) return !may_replay(*received, operation);
    if (auto* seen = get_if<StatusSeen>(&*operation.ret)) return weaken(*seen, operation);
    if (auto* set = get_if<StatusSet>(&operation.op); set != nullptr && outcome<StatusWritten>(operation)) {
      if (set->token && may_hold(*set->token, operation)) set->token.reset();
      if (set->if_revision && may_have(*set->if_revision, operation)) set->if_revision.reset();
    }
    if (const auto* cleared = outcome<Cleared>(operation);
        cleared != nullptr && cleared->existed && operation.start <= replaced_by_) {
      operation.op = StatusClear{};
      operation.end = OptionalTime();
      operation.ret.reset();
    }
    return true;
  }

  // The first run of a job may continue the attempts of earlier ones.
  void add_attempts(std::int64_t start, History& history) const {
    constexpr std::uint64_t kAttemptsMax = 1'000;
    const auto* run = first_grant_ != nullptr ? outcome<Run>(*first_grant_) : nullptr;
    for (std::uint64_t i = 1; run != nullptr && i < std::min(run->attempt, kAttemptsMax); ++i)
      history.push_back({~first_grant_->client, first_grant_->key, first_grant_->op, start, {}, {}});
  }

 private:
  bool may_hold(Token token, const Operation& operation) const {
    return token < first_token_ && operation.start <= std::min(free_by_, unheld_by_);
  }
  bool may_have(Revision revision, const Operation& operation) const {
    return revision != 0 && revision < first_revision_ && operation.start <= replaced_by_;
  }
  // A result without a revision comes from the job's list of periods.
  bool may_replay(const JobOutcome& received, const Operation& operation) const {
    const auto& period = get<Once>(operation.op).period;
    if (received.revision != 0 || !period) return may_have(received.revision, operation);
    const auto run = run_by_.find(period->begins);
    return run == run_by_.end() || operation.start <= run->second;
  }
  bool weaken(StatusSeen& seen, const Operation& operation) const {
    std::erase_if(seen.holders, [&](Token token) { return may_hold(token, operation); });
    if (!seen.record) return true;
    if (may_have(seen.record->revision, operation)) return false;
    if (seen.record->token.value_or(first_token_) >= first_token_) return true;
    seen.record->token.reset();
    // The end of the earlier hold has changed the record.
    return seen.record->state != "lost" || seen.record->revision < first_revision_;
  }

  // Earlier tokens and revisions are lower than all that the history has created.
  Token first_token_ = std::numeric_limits<Token>::max();
  Revision first_revision_ = std::numeric_limits<Revision>::max();
  const Operation* first_grant_ = nullptr;
  std::int64_t unheld_by_ = kNever;              // No earlier hold is left.
  std::int64_t free_by_ = kNever;                // Nor is a lock delay or a break.
  std::int64_t replaced_by_ = kNever;            // No earlier record is left.
  std::map<std::int64_t, std::int64_t> run_by_;  // The history has run each of these periods.
};

// The values that keys may have had at the start.
class EarlierKeys {
 public:
  explicit EarlierKeys(const History& history) {
    for (const auto& operation : history) {
      const auto* committed = outcome<Committed>(operation);
      for (const auto& step : committed != nullptr ? committed->ops : MicroOps()) {
        if (step.what == MicroOp::What::write || step.what == MicroOp::What::add)
          lower(written_by_.try_emplace(step.key, kNever).first->second, *operation.end);
      }
    }
    for (const auto& operation : history) {
      if (const auto* txn = get_if<Txn>(&operation.op)) learn(operation, txn->ops);
    }
  }

  // An earlier value may have had any TTL. The writes are concurrent, so the search chooses one for each key.
  void add_writes(std::int64_t end, History& history) const {
    auto client = std::numeric_limits<std::uint64_t>::max();
    for (const auto& [key, values] : values_) {
      for (const auto& value : values.empty() ? std::set<std::string>{""} : values) {
        const MicroOps write{{MicroOp::What::write, key, Value(value), 0}};
        history.push_back({client--, "", Txn{write}, end - 1, end, Committed{write}});
      }
    }
  }

 private:
  void learn(const Operation& operation, const MicroOps& requested) {
    const auto may_be_earlier = [&](const std::string& key) {
      const auto written = written_by_.find(key);
      return written == written_by_.end() || operation.start <= written->second;
    };
    if (const auto* differs = outcome<ValueDiffers>(operation); differs && may_be_earlier(differs->key))
      values_.try_emplace(differs->key);
    const auto* committed = outcome<Committed>(operation);
    std::set<std::string> named;
    for (std::size_t i = 0; i < requested.size(); ++i) {
      const MicroOp& step = committed != nullptr ? committed->ops[i] : requested[i];
      if (step.what == MicroOp::What::range || !may_be_earlier(step.key)) continue;
      const bool has_value = step.value && *step.value;
      if (step.what == MicroOp::What::exists) {
        if (!named.contains(step.key)) values_.try_emplace(step.key);
        continue;
      }
      if (!named.insert(step.key).second || !has_value) continue;
      if (step.what == MicroOp::What::read) values_[step.key].emplace(**step.value);
      if (step.what != MicroOp::What::add || committed == nullptr) continue;
      const auto sum = whole_number(**step.value), increment = whole_number(**requested[i].value);
      if (std::int64_t before = 0; sum && increment && !__builtin_sub_overflow(*sum, *increment, &before))
        values_[step.key].insert(std::to_string(before));
    }
  }

  std::map<std::string, std::int64_t> written_by_;
  std::map<std::string, std::set<std::string>> values_;  // An empty set stands for any value.
};

// A request that has stopped waiting says nothing about the lock.
void make_given_up(Operation& refusal) {
  refusal.ret = NotGranted{};
  if (auto* acquire = get_if<Acquire>(&refusal.op)) acquire->wait = true;
  if (auto* once = get_if<Once>(&refusal.op)) once->wait = true;
}

}  // namespace

History allowing_earlier_state(const History& history) {
  std::map<std::string, EarlierName> names;
  auto first_start = kNever;
  for (const auto& operation : history) {
    names[operation.key].learn(operation);
    lower(first_start, operation.start);
  }
  std::set<std::uint64_t> blocked_groups;
  for (const auto& operation : history) {
    if (operation.group && names[operation.key].may_be_blocked(operation))
      blocked_groups.insert(*operation.group);
  }
  History weakened;
  for (auto operation : history) {
    const EarlierName& name = names[operation.key];
    const bool may_be_blocked =
        operation.group ? blocked_groups.contains(*operation.group) : name.may_be_blocked(operation);
    if (may_be_blocked && outcome<NotGranted>(operation)) make_given_up(operation);
    // An earlier hold may have decided which names of a list the request got.
    auto* acquire = get_if<Acquire>(&operation.op);
    const auto was_blocked = [&](const std::string& other) { return names[other].may_be_blocked(operation); };
    if (acquire != nullptr && !is_for_members(*acquire) && std::ranges::any_of(acquire->of, was_blocked)) {
      acquire->any = 0;
      acquire->of.clear();
      if (outcome<NotGranted>(operation)) operation.group = OptionalGroup();
    }
    if (name.weaken(operation)) weakened.push_back(std::move(operation));
  }
  const auto start = std::max(first_start, kEver + 3) - 1;
  for (const auto& [key, name] : names) name.add_attempts(start, weakened);
  EarlierKeys(history).add_writes(start, weakened);
  return weakened;
}

}  // namespace check
