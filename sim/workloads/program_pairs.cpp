// This client acquires and releases its own lock without a pause, like `lockctl bench`.
#include "sim/workloads/programs.hpp"

namespace sim {

namespace {

// Clients need this time to open sessions and to find the leaders for their names.
constexpr Duration kPairsWarmUp = std::chrono::milliseconds(200);

class Pairs : public Program {
 public:
  Pairs(const ProgramTuning& tuning, std::uint32_t number)
      : name_(tuning.name_of((number - 1) % tuning.keys)), counted_from_(tuning.begin + kPairsWarmUp) {}

  Task run(Agent& agent) override {
    lock::Acquire acquire;
    acquire.locks = {{name_}};
    while (!agent.winding_down()) {
      const auto call = agent.begin(lock::Operation(acquire));
      co_await agent.answer(call);
      const auto granted = agent.reply<lock::Granted>(call);
      if (!granted) continue;
      const auto release = agent.begin(lock::Operation(lock::Release{name_, granted->token}));
      co_await agent.answer(release);
      if (agent.world_now() >= counted_from_ && !agent.winding_down()) agent.note("pairs");
    }
    const auto close = agent.begin(client::CloseSession{});
    co_await agent.answer(close);
  }

 private:
  std::string name_;
  Time counted_from_;
};

}  // namespace

std::unique_ptr<Program> make_pairs(const ProgramTuning& tuning, std::uint32_t number) {
  return std::make_unique<Pairs>(tuning, number);
}

}  // namespace sim
