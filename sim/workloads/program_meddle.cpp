// This client releases and downgrades other clients' holds, with the tokens from a status query. Most of that
// must be refused. Sometimes it breaks a hold, which is allowed.
#include "sim/workloads/rounds.hpp"

namespace sim {

namespace {

class Meddle : public Rounds {
 public:
  explicit Meddle(const ProgramTuning& tuning) : Rounds(tuning) {}

 private:
  Task round(Agent& agent) override {
    const auto name = tuning().name_of(agent.random().below(tuning().keys));
    if (agent.random().chance(100'000)) co_return co_await break_somebody(agent, name);
    const auto status = agent.begin(lock::Query(lock::GetStatus{name}), std::chrono::seconds(2));
    co_await agent.answer(status);
    const auto view = agent.reply<lock::NameView>(status);
    if (!view || view->holders.empty()) co_return;
    const auto token = view->holders.front().token;
    lock::Operation operation = lock::Release{name, token};
    if (agent.random().chance(300'000)) operation = lock::Downgrade{name, token};
    if (agent.random().chance(100'000)) {
      const lock::DetachedEntry entry{lock::SessionId(1 + agent.random().below(50)), lock::Sequence(1)};
      operation = lock::Release{name, token, entry};
    }
    const auto call = agent.begin(operation);
    co_await agent.answer(call);
  }
};

}  // namespace

std::unique_ptr<Program> make_meddle(const ProgramTuning& tuning) {
  return std::make_unique<Meddle>(tuning);
}

}  // namespace sim
