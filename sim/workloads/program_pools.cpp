// This client acquires any free names of a pool, or one specific name. Sometimes it acquires more while it
// holds them.
#include <algorithm>

#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

class Pools : public Rounds {
 public:
  explicit Pools(const ProgramTuning& tuning) : Rounds(tuning) {}

 private:
  // Of every three names, the second is sometimes shared, and the third has two permits.
  lock::Wanted wanted(Agent& agent, std::uint64_t key) const {
    lock::Mode mode = lock::Exclusive{};
    if (key % 3 == 1 && agent.random().chance(500'000)) mode = lock::Shared{};
    if (key % 3 == 2) mode = lock::Counted{2};
    return {tuning().name_of(key), mode};
  }

  lock::Acquire some(Agent& agent) const {
    std::vector<std::uint64_t> keys;
    for (std::uint64_t key = 0; key < tuning().keys; ++key) keys.push_back(key);
    for (auto i = keys.size(); i > 1; --i) std::swap(keys[i - 1], keys[agent.random().below(i)]);
    lock::Acquire acquire;
    const bool by_name = keys.size() < 2 || agent.random().chance(300'000);
    const auto count = by_name ? 1 : 2 + agent.random().below(keys.size() - 1);
    for (std::size_t i = 0; i < count; ++i) acquire.locks.push_back(wanted(agent, keys[i]));
    if (!by_name) acquire.any = count > 2 && agent.random().chance(300'000) ? 2 : 1;
    return acquire;
  }

  Task round(Agent& agent) override {
    auto acquire = some(agent);
    acquire.wait = agent.random().chance(850'000);
    if (agent.random().chance(100'000)) acquire.queueing = lock::Barge{};
    std::optional<Duration> within;
    if (agent.random().chance(200'000)) within = Duration(agent.random().between(1'000'000, 3'000'000'000));
    const auto call = agent.begin(lock::Operation(acquire), within);
    co_await agent.answer(call);
    const auto granted = agent.reply<lock::Granted>(call);
    if (!granted) co_return;
    co_await keep(agent, granted->token);
    if (agent.random().chance(400'000)) co_await some_more(agent);
    co_await release(agent, call);
  }

  // This request has no timeout, so an undetected deadlock would block it forever.
  Task some_more(Agent& agent) {
    const auto call = agent.begin(lock::Operation(some(agent)));
    co_await agent.answer(call);
    const auto granted = agent.reply<lock::Granted>(call);
    if (!granted) co_return;
    co_await keep(agent, granted->token);
    co_await release(agent, call);
  }

  Task release(Agent& agent, client::CallId call) {
    const auto left = agent.leave(call);
    co_await agent.answer(left);
  }
};

}  // namespace

std::unique_ptr<Program> make_pools(const ProgramTuning& tuning) {
  return std::make_unique<Pools>(tuning);
}

}  // namespace sim
