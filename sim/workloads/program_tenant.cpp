// This client works on names that an administrator sometimes grants to it. It locks them, writes records,
// runs jobs and sends queries.
#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

constexpr auto kTimeout = std::chrono::seconds(2);

class Tenant : public Rounds {
 public:
  explicit Tenant(const ProgramTuning& tuning) : Rounds(tuning) {}

 private:
  Task round(Agent& agent) override {
    const auto what = agent.random().below(10);
    if (what < 5) co_return co_await take(agent);
    if (what < 7) co_return co_await write(agent);
    if (what < 8) co_return co_await run_once(agent);
    if (what < 9) co_return co_await inspect(agent);
    co_await watch(agent);
  }

  std::string any_name(Agent& agent) const { return tuning().name_of(agent.random().below(tuning().keys)); }

  // Acquires all of the chosen names, or any one of them.
  Task take(Agent& agent) {
    lock::Acquire acquire;
    const auto count = 1 + agent.random().below(std::min(tuning().keys, 3u));
    const auto first = agent.random().below(tuning().keys);
    for (std::uint64_t i = 0; i < count; ++i)
      acquire.locks.push_back({tuning().name_of((first + i) % tuning().keys)});
    if (count > 1 && agent.random().chance(500'000)) acquire.any = 1;
    acquire.wait = agent.random().chance(700'000);
    if (agent.random().chance(400'000))
      acquire.detached =
          std::chrono::duration_cast<lock::Millis>(Duration(tuning().lease_ns.sample(agent.random())));
    const auto call =
        agent.begin(lock::Operation(acquire), Duration(agent.random().between(1'000'000, 1'500'000'000)));
    co_await agent.answer(call);
    const auto granted = agent.reply<lock::Granted>(call);
    if (!granted) co_return;
    co_await keep(agent, granted->token);
    const auto name = granted->names.empty() ? acquire.locks.front().name : granted->names.front();
    const auto release = agent.begin(lock::Operation(lock::Release{name, granted->token}), kTimeout);
    co_await agent.answer(release);
  }

  Task write(Agent& agent) {
    const auto name = any_name(agent) + "/note";
    lock::Operation operation = lock::ClearStatus{name, {}};
    if (agent.random().chance(800'000)) {
      lock::SetStatus set;
      set.name = name;
      set.state = "running";
      set.value = std::string(agent.random().below(60), 'x');
      set.ttl = std::chrono::seconds(2);
      operation = std::move(set);
    }
    const auto call = agent.begin(operation, kTimeout);
    co_await agent.answer(call);
  }

  Task run_once(Agent& agent) {
    lock::Once once;
    once.name = any_name(agent) + "/job";
    once.keep = std::chrono::milliseconds(500);
    const auto call = agent.begin(lock::Operation(once), kTimeout);
    co_await agent.answer(call);
    const auto granted = agent.reply<lock::Granted>(call);
    if (!granted) co_return;
    co_await keep(agent, granted->token);
    lock::FinishOnce finish;
    finish.name = once.name;
    finish.token = granted->token;
    finish.output = base::Bytes(std::string(agent.random().below(60), 'x'));
    const auto finished = agent.begin(lock::Operation(finish), kTimeout);
    co_await agent.answer(finished);
  }

  Task inspect(Agent& agent) {
    const auto name = any_name(agent);
    const auto& tokens = agent.world().last_tokens;
    const auto token = tokens.contains(name) ? tokens.at(name) : lock::Token(1);
    const lock::Query queries[] = {lock::GetStatus{name},
                                   lock::List{},
                                   lock::List{tuning().of + "/", {}},
                                   lock::GetAudit{name},
                                   lock::GetAudit{},
                                   lock::GetPolicy{},
                                   lock::GetSettings{},
                                   lock::CheckHold{name, token}};
    const auto& query = queries[agent.random().below(std::size(queries))];
    const auto call = agent.begin(query, kTimeout, consistency_of(tuning(), agent.random()));
    co_await agent.answer(call);
  }

  // Watches on every server for a short time.
  Task watch(Agent& agent) {
    const std::string names[] = {any_name(agent), any_name(agent) + "/", tuning().of + "/", ""};
    agent.raw().broadcast(lock::Query(lock::Watch{names[agent.random().below(std::size(names))], {}}));
    co_await agent.sleep(Duration(agent.random().between(50'000'000, 500'000'000)));
    agent.raw().close();
  }
};

}  // namespace

std::unique_ptr<Program> make_tenant(const ProgramTuning& tuning) {
  return std::make_unique<Tenant>(tuning);
}

}  // namespace sim
