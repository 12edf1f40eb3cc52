// Enters what it holds again, gives the entries back one by one, or ends the hold whole by its token.
#include <algorithm>

#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

class Reenter : public Rounds {
 public:
  explicit Reenter(const ProgramTuning& tuning) : Rounds(tuning) {}

 private:
  Task round(Agent& agent) override {
    // Two further names are semaphores, whose slots are lent to one nested caller at a time.
    const std::uint32_t slots = agent.random().chance(750'000) ? 0 : agent.random().chance(750'000) ? 1 : 2;
    const auto name =
        tuning().name_of(slots > 0 ? tuning().keys + slots : agent.random().below(tuning().keys));
    std::vector<client::CallId> entered;
    std::optional<lock::Token> token;
    const auto times = 1 + agent.random().below(3);
    for (std::uint64_t i = 0; i < times; ++i) {
      lock::Acquire acquire;
      acquire.locks = {{name}};
      if (i == 0 && tuning().max_hold_ns && agent.random().chance(500'000)) {
        const Duration most(tuning().max_hold_ns->sample(agent.random()));
        acquire.max_hold = std::chrono::duration_cast<lock::Millis>(most);
      }
      if (tuning().lock_delay_ns && agent.random().chance(500'000)) {
        const Duration delay(tuning().lock_delay_ns->sample(agent.random()));
        acquire.lock_delay = std::chrono::duration_cast<lock::Millis>(delay);
      }
      if (tuning().detaches_some && agent.random().chance(250'000)) {
        const Duration lease(tuning().lease_ns.sample(agent.random()));
        acquire.detached = std::chrono::duration_cast<lock::Millis>(lease);
      }
      if (agent.random().chance(i > 0 ? 300'000 : 150'000)) acquire.locks.front().mode = lock::Shared{};
      if (slots > 0) acquire.locks.front().mode = lock::Counted{slots};
      const auto call = agent.begin(lock::Operation(acquire));
      co_await agent.answer(call);
      const auto granted = agent.reply<lock::Granted>(call);
      // Nobody waits for himself: what he reads stays his.
      if (agent.reply<lock::Deadlock>(call)) break;
      // A hold that was lost in between is another one now.
      if (!granted || (token && granted->token != *token)) entered.clear();
      if (!granted) break;
      token = granted->token;
      entered.push_back(call);
      co_await keep(agent, *token);
    }
    if (token) co_await wait_for_those_below(agent, *token);
    while (!entered.empty()) {
      if (!agent.holds().contains(*token)) break;
      if (agent.random().chance(150'000)) break;
      const auto left = agent.leave(entered.back());
      co_await agent.answer(left);
      entered.pop_back();
      co_await keep(agent, *token);
    }
    if (!token || entered.empty()) co_return;
    const auto release = agent.begin(lock::Operation(lock::Release{name, *token}));
    co_await agent.answer(release);
  }

  // As `run` does, whose command ends when what it has started ends.
  Task wait_for_those_below(Agent& agent, lock::Token token) {
    const auto below = agent.runs_below();
    const auto one_works = [&] {
      const auto now = agent.runs_below();
      return std::ranges::any_of(below, [&](auto session) { return std::ranges::count(now, session) > 0; });
    };
    while (one_works() && agent.holds().contains(token)) {
      Agent::Until until;
      until.time = std::chrono::milliseconds(20);
      until.lost = token;
      co_await agent.until(until);
    }
  }

  Task keep(Agent& agent, lock::Token token) {
    Agent::Until until;
    until.time = Duration(tuning().hold_ns.sample(agent.random()));
    until.lost = token;
    if (agent.holds().contains(token)) co_await agent.until(until);
  }
};

}  // namespace

std::unique_ptr<Program> make_reenter(const ProgramTuning& tuning) {
  return std::make_unique<Reenter>(tuning);
}

}  // namespace sim
