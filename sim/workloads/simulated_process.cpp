#include "sim/workloads/simulated_process.hpp"

#include <algorithm>
#include <utility>

namespace sim {
namespace {

constexpr int kSigTerm = 15;

// It makes lockctl query the status, as a display on a pipe does.
class HiddenDisplay : public holder::WaitDisplay {
 public:
  Updates on_queued() override { return Updates::with_probes; }
  void on_status(const lock::NameView& /*view*/) override {}
};

// The client protocol must not be replaced from within one of its own steps.
Task leave_protocol_step(Agent& agent) {
  bool has_left = false;
  agent.loop().post([&has_left] { has_left = true; });
  co_await agent.until_true(has_left);
}

}  // namespace

Task exit_process(Agent& agent) {
  co_await leave_protocol_step(agent);
  agent.replace_process();
}

SimulatedProcess::SimulatedProcess(Agent& agent, Config config, UserCommand& command)
    : agent_(agent),
      config_(std::move(config)),
      command_(command),
      checks_(agent, config_.settings, SimulatedProcess::wall_millis() / 1000) {
  if (config_.signal_after) signal_at_ = agent.clock().now() + *config_.signal_after;
}

SimulatedProcess::~SimulatedProcess() {
  drop_processes();
}

std::int64_t SimulatedProcess::wall_millis() const {
  return config_.wall_start * 1000 + std::chrono::floor<lock::Millis>(agent_.clock().wall()).count();
}

Task SimulatedProcess::pause(Duration time) {
  drop_processes();
  co_await exit_process(agent_);
  co_await agent_.sleep(time);
}

Task SimulatedProcess::exit(int code) {
  checks_.on_exit(code);
  drop_processes();
  co_await exit_process(agent_);
}

base::Task<base::Status> SimulatedProcess::connect(const Purpose& purpose) {
  checks_.on_connect(purpose);
  drop_processes();
  co_await leave_protocol_step(agent_);
  auto shown = inherited_;
  if (purpose.shown) shown.push_back(*purpose.shown);
  agent_.replace_process(config_.session_ttl.value_or(purpose.session_ttl), std::move(shown));
  driver_ = std::make_unique<ObservedDriver>(agent_, checks_.calls(), config_.refuses_claims);
  runs_job_ = purpose.job != nullptr;
  const bool is_retry = purpose.command != nullptr && std::exchange(has_attempted_, true);
  if (is_retry && config_.stops_at_wind_down && agent_.winding_down() && signal_ == 0) signal_at_ = now();
  is_interruptible_ = purpose.is_interruptible;
  if (is_interruptible_) expect_signal();
  co_return base::Done{};
}

// The client itself ends before any time passes.
void SimulatedProcess::disconnect() {
  signal_timer_.reset();
  is_interruptible_ = is_signal_pending_ = false;
  driver_.reset();
}

void SimulatedProcess::terminate() {
  if (signal_ != 0) return;
  signal_at_ = now();
  if (is_interruptible_) return expect_signal();
  if (processes_) processes_->interrupt();
}

// A signal that lockctl does not catch is a crash, which the scenario's faults cover.
void SimulatedProcess::expect_signal() {
  if (!signal_at_) return;
  signal_timer_ = loop().make_timer();
  signal_timer_->start(std::max(*signal_at_ - now(), Duration(0)), [this] {
    signal_at_.reset();
    signal_ = kSigTerm;
    is_signal_pending_ = true;
    checks_.on_signal();
    deliver_signal();
  });
}

void SimulatedProcess::deliver_signal() {
  if (on_signal_ && std::exchange(is_signal_pending_, false)) on_signal_(signal_);
}

void SimulatedProcess::handle_interrupts(const holder::LockOptions& /*options*/,
                                         std::function<void(int signal)> handler) {
  on_signal_ = std::move(handler);
  if (is_signal_pending_) signal_timer_->start(Duration(0), [this] { deliver_signal(); });
}

std::shared_ptr<SimulatedCommand> SimulatedProcess::create_processes(const holder::KillPlan& plan,
                                                                     const CommandScript& script) {
  drop_processes();
  report_timer_ = loop().make_timer();
  processes_ = std::make_shared<SimulatedCommand>(agent_.clock(), *report_timer_, plan, script);
  return processes_;
}

void SimulatedProcess::drop_processes() {
  if (!processes_) return;
  if (!config_.crashes_alone) processes_->kill_directly();
  std::exchange(processes_, nullptr)->abandon();
  report_timer_.reset();
}

base::Task<holder::WorkEnd> SimulatedProcess::supervise(const holder::Work& work) {
  holder::WorkEnd ended;
  if (signal_ != 0) {
    // As in lockctl, a signal since the grant prevents the start.
    ended.end.exit = {holder::kSignalBase + signal_, signal_};
    ended.end.interrupted = ended.end.was_stopped = true;
  } else {
    ended.end = co_await run_command(work);
    if (runs_job_) ended.output.bytes = command_.output(work);
    // A signal may also end the wait for the output.
    ended.end.is_output_unread = runs_job_ && signal_ != 0 && agent_.random().chance(300'000);
  }
  checks_.on_work_end(ended);
  co_return ended;
}

base::Task<holder::CommandEnd> SimulatedProcess::run_command(const holder::Work& work) {
  const auto script = command_.script(work);
  const auto processes = create_processes(work.timing.plan, script);
  const holder::OnNotice on_notice = [&, started = agent_.world_now()](const holder::Notice& notice) {
    checks_.on_notice(work, notice, started);
  };
  holder::Supervisor supervisor(loop(), *processes, work.lease, work.timing, on_notice);
  on_signal_ = [&](int) {
    if (supervisor.on_signal(holder::Event::stop_signal)) processes->interrupt();
  };
  holder::CommandEnd end;
  bool has_ended = false;
  supervisor.start([&](const holder::CommandEnd& its) {
    end = its;
    has_ended = true;
    defer_interrupts();
    checks_.on_command_end(work, *processes, end);
  });
  checks_.on_command_start(work, processes, script);
  command_.on_start(work, *processes);
  co_await command_.run(work, *processes, has_ended);
  co_await until(has_ended);
  command_.on_end(work, *processes, end);
  co_return end;
}

std::unique_ptr<holder::WaitDisplay> SimulatedProcess::display_wait(const holder::Settings& settings,
                                                                    const holder::LockOptions& options,
                                                                    const lock::Operation& request) {
  checks_.on_wait(settings, options, request);
  return config_.is_quiet ? nullptr : std::make_unique<HiddenDisplay>();
}

std::vector<std::string> SimulatedProcess::explain_wait(const holder::Settings& /*settings*/,
                                                        const holder::LockOptions& options,
                                                        const holder::Acquired& acquired) {
  checks_.on_wait_end(options, acquired, wall_millis());
  return {};
}

void SimulatedProcess::on_job_result(const holder::Once& /*once*/, const lock::Granted& granted,
                                     const holder::JobResult& result,
                                     const holder::CommandOutcome& /*outcome*/) {
  checks_.on_job_result(granted, result);
  command_.on_job_result(result);
}

}  // namespace sim
