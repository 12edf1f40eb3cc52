// Calls `lockctl elect` again and again. Its command writes under the fencing token for a while, and exits.
#include "core/holder/verbs/run.hpp"
#include "sim/workloads/drawn_call.hpp"
#include "sim/workloads/programs.hpp"

namespace sim {

namespace {

class LeaderCommand : public DrawnCommand {
 public:
  LeaderCommand(Agent& agent, const Distribution& hold_ns)
      : DrawnCommand(agent, std::nullopt), hold_ns_(hold_ns) {}

  // The command's writes use lockctl's session, so it must not open a new one after that has ended.
  Task run(const holder::Work& work, SimulatedCommand& processes, const bool& has_ended) override {
    const auto token = work.granted.token;
    Agent::Until until;
    until.condition = [&has_ended] { return has_ended; };
    const auto terms = 1 + agent().random().below(8);
    for (std::uint64_t i = 0; i < terms && !has_ended; ++i) {
      if (agent().holds().contains(token)) {
        lock::SetStatus status;
        status.name = work.held.name;
        status.state = "running";
        status.value = std::to_string(token.value) + "/" + std::to_string(i);
        status.token = token;
        auto written = until;
        written.calls.push_back(agent().begin(lock::Operation(status)));
        co_await agent().until(written);
      }
      auto next = until;
      next.time = Duration(hold_ns_.sample(agent().random()));
      co_await agent().until(next);
    }
    processes.exit(0);
  }

 private:
  const Distribution& hold_ns_;
};

class Elect : public Program {
 public:
  explicit Elect(const ProgramTuning& tuning) : tuning_(tuning) {}

  Task run(Agent& agent) override {
    while (!agent.winding_down()) {
      co_await call(agent);
      co_await agent.sleep(std::chrono::milliseconds(10));
    }
  }

 private:
  Task call(Agent& agent) const {
    auto& random = agent.random();
    holder::LockedCommand options;
    options.verb = "elect";
    options.lock = exclusive_lock(agent, "elect/" + std::to_string(random.below(tuning_.keys)));
    auto config = draw_process(agent);
    if (random.chance(250'000)) config.signal_after = Duration(random.between(0, 3'000'000'000));
    LeaderCommand command(agent, tuning_.hold_ns);
    SimulatedProcess process(agent, config, command);
    const int code = co_await holder::elect(process, process.settings(), options);
    co_await process.exit(code);
  }

  ProgramTuning tuning_;
};

}  // namespace

std::unique_ptr<Program> make_elect(const ProgramTuning& tuning) {
  return std::make_unique<Elect>(tuning);
}

}  // namespace sim
