#include "sim/workloads/lockctl_process.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"

namespace sim {

client::CallId ObservedDriver::start(client::Question request, std::optional<Duration> within,
                                     lock::Consistency consistency, Handlers handlers) {
  auto& call = calls_.emplace_back(Call{request});
  const auto on_finished = [this, &call,
                            finished = std::move(handlers.finished)](const client::Finished& its) {
    call.outcome = its.outcome;
    call.ended = loop_.now();
    finished(its);
  };
  return driver_->begin(std::move(request), within, on_finished, std::move(handlers.progress), consistency,
                        std::move(handlers.noticed));
}

LockctlProcess::LockctlProcess(Agent& agent, std::string name)
    : agent_(agent),
      driver_(agent),
      timeout_(std::chrono::seconds(10)),
      signal_timer_(agent.loop().make_timer()),
      report_timer_(agent.loop().make_timer()) {
  if (agent.random().chance(400'000)) timeout_ = Duration(agent.random().between(300'000'000, 3'000'000'000));
  command_.name = std::move(name);
  command_.ttl = agent.session_ttl();
  command_.place = agent.place();
  command_.client = agent.name();
}

LockctlProcess::~LockctlProcess() {
  if (command_.processes) command_.processes->abandon();
}

holder::Done LockctlProcess::next_step() {
  step_is_done_ = false;
  return [this] { step_is_done_ = true; };
}

void LockctlProcess::fail(const char* promise, const std::string& what) const {
  agent_.fail(kCommandsCheck, promise + (": lockctl for " + command_.name + " " + what));
}

void LockctlProcess::interrupt_after(Duration time) {
  signal_timer_->start(time, [this] {
    if (on_signal_) on_signal_();
  });
}

CommandScript LockctlProcess::script(std::optional<Duration> runs_for, int code) {
  auto drawn = draw_script(agent_.random(), command_.ttl);
  drawn.runs_for = runs_for;
  drawn.code = code;
  return drawn;
}

Task LockctlProcess::acquire(lock::Operation request, std::optional<Duration> wait) {
  request_ = request;
  const holder::Acquisition::Config config{command_.name, timeout_, wait};
  holder::Acquisition acquisition(driver_, driver_, agent_.loop(), config);
  on_signal_ = [&acquisition] { acquisition.interrupt(); };
  acquisition.start(std::move(request), next_step(acquired_));
  co_await agent_.until_true(step_is_done_);
  on_signal_ = nullptr;
}

Task LockctlProcess::close() {
  holder::close_session(driver_, next_step());
  co_await agent_.until_true(step_is_done_);
}

void LockctlProcess::start_command(const CommandScript& script, bool warn_when_lost) {
  const auto& granted = acquired_.grant();
  const auto* request = base::get_if<lock::Acquire>(&request_);
  command_.token = granted.token;
  command_.is_shared = request && base::holds_alternative<lock::Shared>(request->locks.front().mode);
  const auto plan = holder::kill_plan(command_.ttl, std::nullopt, request ? request->max_hold : std::nullopt);
  holder::Supervisor::Config config{command_.ttl, plan.value(), warn_when_lost};
  if (!request) return supervise(script, holder::OnceRun(driver_, once_config()).lease(), config);
  config.plan = holder::fit_plan(config, driver_, granted, agent_.loop().now());
  supervise(script, holder::lease_of(driver_, granted.token, granted.ends_by), config);
}

void LockctlProcess::supervise(const CommandScript& script, holder::Lease lease,
                               const holder::Supervisor::Config& config) {
  is_guarded_ = !config.warn_when_lost;
  command_.processes =
      std::make_shared<SimulatedCommand>(agent_.clock(), *report_timer_, config.plan, script);
  command_.started_at = agent_.world_now();
  on_signal_ = [this] {
    is_interrupted_ = true;
    command_.processes->interrupt();
  };
  supervisor_.emplace(agent_.loop(), *command_.processes, std::move(lease), config,
                      [](const holder::Notice&) {});
  supervisor_->start([this](const holder::CommandEnd& end) {
    end_ = end;
    end_->interrupted = is_interrupted_;
    on_signal_ = nullptr;
    if (is_guarded_ && command_.processes->was_started())
      CommandChecks::of(agent_.world()).on_end(agent_, command_);
  });
  if (!command_.processes->was_started()) return;
  agent_.note("commands_run");
  if (is_guarded_) CommandChecks::of(agent_.world()).on_start(agent_, command_);
}

Task LockctlProcess::await_command() {
  Agent::Until ended;
  ended.condition = [this] { return command_has_ended(); };
  co_await agent_.until(ended);
  if (!command_.processes->was_stopped()) co_return;
  agent_.note("commands_stopped");
  if (!end_->lost) fail("loss_not_reported", "stopped its command, but does not report the lock as lost");
}

bool LockctlProcess::command_ran_to_its_end() const {
  return command_.processes && command_.processes->was_started() && !command_.processes->was_stopped();
}

Task LockctlProcess::release(holder::RunEnd& end) {
  co_await await_command();
  auto released = holder::Release::done;
  holder::release_hold(driver_, acquired_.sequence, *end_, next_step(released));
  co_await agent_.until_true(step_is_done_);
  end = holder::run_end_of(*end_, released);
  if (released != holder::Release::not_held) co_return;
  holder::confirm_break(driver_, command_.name, command_.token, next_step());
  co_await agent_.until_true(step_is_done_);
}

holder::OnceRun::Config LockctlProcess::once_config() const {
  return {command_.name, acquired_.grant().token, acquired_.sequence, command_.ttl, timeout_};
}

Task LockctlProcess::decline_job() {
  holder::OnceRun run(driver_, once_config());
  run.decline(next_step());
  co_await agent_.until_true(step_is_done_);
}

Task LockctlProcess::conclude_job(std::string output, holder::JobResult& result) {
  co_await await_command();
  holder::OnceRun run(driver_, once_config());
  // An interrupt may also end the wait for the output.
  const bool is_read = !is_interrupted_ || !agent_.random().chance(300'000);
  run.conclude(*end_, holder::JobOutput{output, false, is_read}, next_step(result));
  co_await agent_.until_true(step_is_done_);
  check_job(output, result);
}

// The history shows that the servers keep an outcome that they have confirmed.
void LockctlProcess::check_job(const std::string& output, const holder::JobResult& result) const {
  using Kind = holder::JobResult::Kind;
  const auto* call = driver_.last<lock::FinishOnce>();
  const bool is_confirmed = call && call->outcome && holder::reply_as<lock::OnceFinished>(*call->outcome);
  if (is_confirmed != (result.kind == Kind::stored || result.kind == Kind::left_for_retry)) {
    return fail("wrong_outcome", is_confirmed
                                     ? "does not report an outcome as stored that the servers confirmed"
                                     : "reports an outcome as stored that no server confirmed");
  }
  if (!call) return;
  const auto& sent = base::get<lock::FinishOnce>(base::get<lock::Operation>(call->request));
  if (!command_ran_to_its_end())
    return fail("wrong_outcome", "sent the outcome of a command that it had stopped");
  if (sent.code != command_.processes->code() || !output.starts_with(sent.output.view()) ||
      sent.cut != (sent.output.size() < output.size()))
    fail("wrong_outcome", "sent another exit code or output than that of its command");
}

Task LockctlProcess::renew_for(Duration lifetime) {
  const auto& granted = acquired_.grant();
  const lock::DetachedEntry entry{driver_.session().value_or(lock::SessionId()), acquired_.sequence};
  const holder::DetachedHold hold{command_.name, granted.token, *base::get<lock::Acquire>(request_).detached,
                                  entry, granted.entries > 1};
  co_await close();
  auto& loop = agent_.loop();
  holder::LeaseRenewer renewer(driver_, loop, hold);
  renewer.start(next_step());
  Agent::Until tick;
  tick.time = Duration(hold.ttl) / 10;
  tick.condition = [this] { return step_is_done_; };
  auto undisturbed_since = loop.now();
  for (const auto exits_at = loop.now() + lifetime; !step_is_done_ && loop.now() < exits_at;) {
    const auto due = loop.now() + *tick.time;
    co_await agent_.until(tick);
    // The process was paused, or its clock has jumped.
    if (loop.now() > due + std::chrono::milliseconds(1)) undisturbed_since = loop.now();
    check_renewer_works(undisturbed_since, hold.ttl);
  }
  const auto& last = driver_.last<lock::Renew>()->outcome;
  const bool is_lost = last && holder::reply_as<lock::NotHeld>(*last);
  if (!is_lost && (step_is_done_ || driver_.last<lock::Release>()))
    fail("renewer_failed", "gave up its hold while the process was alive");
  renewer.on_process_exit();
  co_await agent_.until_true(step_is_done_);
  if (is_lost) co_return;
  if (!driver_.last<lock::Release>())
    fail("renewer_failed", "did not release its hold after the process exited");
  agent_.note("renewer_releases");
}

// The `progress` check shows that a pending renewal gets its reply while a majority is reachable.
void LockctlProcess::check_renewer_works(Instant undisturbed_since, lock::Millis ttl) const {
  const auto* last = driver_.last<lock::Renew>();
  if (step_is_done_ || !last->outcome || holder::reply_as<lock::NotHeld>(*last->outcome)) return;
  const auto idle = agent_.loop().now() - std::max(last->ended, undisturbed_since);
  if (idle > std::max<Duration>(ttl / 2, std::chrono::milliseconds(150))) {
    fail("renewer_failed", "has not tried to renew its lease of " + base::format_duration(ttl) + " for " +
                               base::format_duration(std::chrono::floor<lock::Millis>(idle)));
  }
}

Task LockctlProcess::run_with_key(CommandScript script, bool no_wait, std::optional<Duration> wait) {
  const holder::KeyLock::Config config{command_.name, agent_.name(), timeout_, no_wait, wait};
  holder::KeyLock key(driver_, agent_.loop(), config);
  on_signal_ = [&key] { key.interrupt(); };
  holder::KeyResult result{holder::KeyResult::Kind::failed};
  key.acquire(next_step(result));
  co_await agent_.until_true(step_is_done_);
  on_signal_ = nullptr;
  if (result.kind != holder::KeyResult::Kind::acquired) co_return co_await close();
  agent_.note("key_locks");
  command_.token = key.token();
  command_.is_key = true;
  supervise(script, key.lease(), {command_.ttl, holder::kill_plan(command_.ttl, std::nullopt).value()});
  co_await await_command();
  bool was_held = false;
  key.release(*end_, next_step(was_held));
  co_await agent_.until_true(step_is_done_);
}

Task LockctlProcess::exit() {
  // The client protocol must not be replaced from within one of its own steps.
  agent_.loop().post(next_step());
  co_await agent_.until_true(step_is_done_);
  agent_.replace_process();
}

}  // namespace sim
