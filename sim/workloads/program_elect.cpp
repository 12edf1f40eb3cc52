// Calls `lockctl elect` again and again. Its command writes under the fencing token for a while, and exits.
#include "sim/workloads/lockctl_process.hpp"
#include "sim/workloads/programs.hpp"

namespace sim {

namespace {

class Elect : public Program {
 public:
  explicit Elect(const ProgramTuning& tuning) : tuning_(tuning) {}

  Task run(Agent& agent) override {
    while (!agent.winding_down()) {
      const auto name = "elect/" + std::to_string(agent.random().below(tuning_.keys));
      co_await elect(agent, name);
    }
  }

 private:
  Task elect(Agent& agent, std::string name) {
    holder::Election election(/*has_timeout=*/false);
    while (!agent.winding_down()) {
      const auto begun = agent.loop().now();
      auto end = holder::RunEnd::over;
      bool may_exit = false, is_stopped = false;
      co_await campaign(agent, name, end, may_exit, is_stopped);
      if (is_stopped) election.on_stop_signal();
      const auto pause = election.pause_after(end, agent.loop().now() - begun);
      if (pause && is_stopped)
        agent.fail(kCommandsCheck, "stop_forgotten: lockctl for " + name + " campaigns again after SIGTERM");
      if (!pause && !may_exit && !is_stopped) {
        agent.fail(kCommandsCheck, "election_abandoned: lockctl for " + name +
                                       " exits, although its command was not done and no server refused it");
      }
      // The next call of lockctl follows after a moment.
      const auto time = pause.value_or(std::chrono::milliseconds(10));
      co_await agent.sleep(time);
      if (!pause) co_return;
    }
  }

  Task campaign(Agent& agent, std::string name, holder::RunEnd& end, bool& may_exit, bool& is_stopped) {
    LockctlProcess process(agent, name);
    if (agent.random().chance(150'000))
      process.interrupt_after(Duration(agent.random().between(0, 2'000'000'000)));
    lock::Acquire acquire;
    acquire.locks = {{name}};
    const lock::Operation request = acquire;
    const std::optional<Duration> no_limit;
    co_await process.acquire(request, no_limit);
    if (process.is_granted()) {
      const auto script = process.script(std::nullopt);
      process.start_command(script);
      co_await lead(agent, process, name, process.acquired().grant.granted.token);
      co_await process.release(end);
      may_exit = !script.can_start || process.command_ran_to_its_end();
    } else {
      co_await process.close();
      end = holder::run_end_of(process.acquired());
      may_exit = holder::reply_as<lock::Refused>(process.acquired().outcome) != nullptr;
    }
    is_stopped = process.has_stop_signal();
    co_await process.exit();
  }

  // The command's writes use lockctl's session, so it must not open a new one after that has ended.
  Task lead(Agent& agent, LockctlProcess& process, std::string name, lock::Token token) {
    Agent::Until until;
    until.condition = [&process] { return process.command_has_ended(); };
    const auto terms = 1 + agent.random().below(8);
    for (std::uint64_t i = 0; i < terms && !process.command_has_ended(); ++i) {
      if (agent.holds().contains(token)) {
        lock::SetStatus status;
        status.name = name;
        status.state = "running";
        status.value = std::to_string(token.value) + "/" + std::to_string(i);
        status.token = token;
        auto written = until;
        written.calls.push_back(agent.begin(lock::Operation(status)));
        co_await agent.until(written);
      }
      auto next = until;
      next.time = Duration(tuning_.hold_ns.sample(agent.random()));
      co_await agent.until(next);
    }
    process.finish_command(0);
  }

  ProgramTuning tuning_;
};

}  // namespace

std::unique_ptr<Program> make_elect(const ProgramTuning& tuning) {
  return std::make_unique<Elect>(tuning);
}

}  // namespace sim
