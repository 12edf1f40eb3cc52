#include "sim/workloads/lockctl_process.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "core/holder/detached_hold.hpp"
#include "core/holder/verbs/options.hpp"
#include "sim/workloads/lease_harm.hpp"

namespace sim {

client::CallId ObservedDriver::start(client::Question request, std::optional<Duration> within,
                                     lock::Consistency consistency, Handlers handlers) {
  auto& call = calls_.emplace_back(Call{request});
  const auto on_finished = [this, &call,
                            finished = std::move(handlers.finished)](const client::Finished& its) {
    call.outcome = its.outcome;
    call.ended = agent_.world_now();
    if (holder::reply_as<lock::Granted>(its.outcome)) {
      ++grants_;
      HolderChecks::of(agent_.world()).on_received({its.session, its.sequence});
    }
    finished(its);
  };
  return driver_->begin(std::move(request), within, on_finished, std::move(handlers.progress), consistency,
                        std::move(handlers.noticed));
}

LockctlProcess::LockctlProcess(Agent& agent, std::string name)
    : agent_(agent),
      driver_(agent),
      timeout_(holder::Settings().timeout),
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
    has_stop_signal_ = true;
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
  const holder::Acquisition::Config config{
      .name = command_.name, .timeout = timeout_, .wait = wait, .has_period_ended = has_period_ended_};
  holder::Acquisition acquisition(driver_, driver_, agent_.loop(), config);
  on_signal_ = [&acquisition] { acquisition.interrupt(); };
  auto& checks = HolderChecks::of(agent_.world());
  const auto* detached = base::get_if<lock::Acquire>(&request);
  if (detached && detached->detached) checks.expect_confirmations(command_.name);
  const int earlier_grants = driver_.grants();
  const auto begun = agent_.loop().now();
  acquisition.start(std::move(request), next_step(acquired_));
  co_await agent_.until_true(step_is_done_);
  if (wait) check_wait(begun + *wait);
  on_signal_ = nullptr;
  if (is_granted()) checks.on_reported(agent_, command_.name, acquired_.grant.granted.token);
  if (acquired_.verdict == holder::Verdict::too_late || driver_.grants() > earlier_grants + 1)
    agent_.note("late_grants");
}

// A request may be sent just before the limit. It is then canceled, or its grant is confirmed or released.
void LockctlProcess::check_wait(Instant limit) const {
  const auto wind_down = 2 * (timeout_ + client::Config().cancel_grace);
  if (agent_.loop().now() <= limit + wind_down) return;
  agent_.world().experience.on_harm({agent_.place(), agent_.clock().when(limit), agent_.world_now(),
                                     " still waited for " + command_.name, "the limit of its -w had passed",
                                     Harm::Needs::own_machine, wind_down});
}

void LockctlProcess::report_harm(Time from, std::string what) const {
  agent_.world().experience.on_harm({agent_.place(), std::max(from, command_.started_at), agent_.world_now(),
                                     std::move(what), "its lease is " + base::format_duration(command_.ttl)});
}

Task LockctlProcess::close() {
  if (acquired_.verdict == holder::Verdict::outcome_unknown && base::get_if<lock::Acquire>(&request_) &&
      base::get<lock::Acquire>(request_).detached)
    co_return;
  holder::close_session(driver_, next_step());
  co_await agent_.until_true(step_is_done_);
}

Task LockctlProcess::write_running() {
  status_.emplace(driver_,
                  holder::RunStatus::Config{{command_.name}, acquired_.grant.granted.token, timeout_});
  std::optional<client::Outcome> failure;
  status_->write_start(next_step(failure));
  co_await agent_.until_true(step_is_done_);
  if (!failure) co_return;
  constexpr int kNotStarted = 125;
  end_ = holder::CommandEnd{.exit = {kNotStarted}};
  const auto outcome = holder::outcome_of(*end_);
  status_->write_outcome(outcome, next_step(failure));
  co_await agent_.until_true(step_is_done_);
  auto released = holder::Release::done;
  holder::release_hold(driver_, acquired_.grant, outcome, agent_.loop().now(), next_step(released));
  co_await agent_.until_true(step_is_done_);
}

void LockctlProcess::start_command(const CommandScript& script, bool warn_when_lost) {
  const auto& granted = acquired_.grant.granted;
  const auto* request = base::get_if<lock::Acquire>(&request_);
  command_.token = granted.token;
  command_.is_shared = request && base::holds_alternative<lock::Shared>(request->locks.front().mode);
  if (request) command_.lock_delay = request->lock_delay;
  const auto max_hold = request ? request->max_hold : base::get<lock::Once>(request_).max_hold;
  const auto plan = holder::kill_plan(command_.ttl, std::nullopt, max_hold);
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
    is_command_stopped_ = is_command_stopped_ || command_.processes->is_alive();
    if (supervisor_->on_signal(holder::Event::stop_signal)) command_.processes->interrupt();
  };
  const holder::OnNotice on_notice = [this, config, deadline = lease.deadline](const holder::Notice& notice) {
    check_notice(notice, deadline(), config);
  };
  supervisor_.emplace(agent_.loop(), *command_.processes, std::move(lease), config, on_notice);
  supervisor_->start([this](const holder::CommandEnd& end) {
    end_ = end;
    on_signal_ = nullptr;
    if (command_.processes->was_leftover_hurried())
      fail("leftover_stopped", "signaled a background process before its time, although the lock was safe");
    const auto& told = agent_.world().told_taken;
    const auto taken = told.find({agent_.place(), command_.token});
    if (!command_.is_key && !end.lost && taken != told.end() && taken->second < agent_.world_now())
      fail("loss_not_reported", "has learned that its hold was taken, but does not report the lock as lost");
    if (!is_guarded_ || !command_.processes->was_started()) return;
    auto& checks = CommandChecks::of(agent_.world());
    checks.on_end(agent_, command_);
    if (end.over_max) checks.on_max_hold(command_);
  });
  if (!command_.processes->was_started()) return;
  agent_.note("commands_run");
  if (is_guarded_) CommandChecks::of(agent_.world()).on_start(agent_, command_);
}

void LockctlProcess::check_notice(const holder::Notice& notice, std::optional<Instant> deadline,
                                  const holder::Supervisor::Config& config) const {
  if (deadline && !command_.is_key) {
    HolderChecks::of(agent_.world())
        .on_notice(agent_, command_.name, command_.token, notice.kind, *deadline, command_.ttl);
  }
  report_lease_harm(agent_, notice, deadline, config, command_.started_at);
}

Task LockctlProcess::await_command() {
  Agent::Until ended;
  ended.condition = [this] { return command_has_ended(); };
  co_await agent_.until(ended);
  // At the maximum hold time, a command that has finished keeps its result.
  const bool is_cut = command_.processes->was_leftover_cut() && !acquired_.grant.granted.ends_by;
  if (!command_.processes->was_stopped() && !is_cut) co_return;
  agent_.note("commands_stopped");
  agent_.world().history.log(agent_.name() + "  has killed its command");
  agent_.world().experience.on_command_killed({agent_.place(), agent_.world_now()});
  if (!end_->lost) fail("loss_not_reported", "stopped its command, but does not report the lock as lost");
}

bool LockctlProcess::command_ran_to_its_end() const {
  return command_.processes && command_.processes->was_started() && !command_.processes->was_stopped();
}

Task LockctlProcess::release(holder::RunEnd& end) {
  co_await await_command();
  const auto outcome = holder::outcome_of(*end_);
  if (status_ && !outcome.is_lock_lost()) {
    std::optional<client::Outcome> failure;
    status_->write_outcome(outcome, next_step(failure));
    co_await agent_.until_true(step_is_done_);
  }
  auto released = holder::Release::done;
  holder::release_hold(driver_, acquired_.grant, outcome, agent_.loop().now(), next_step(released));
  co_await agent_.until_true(step_is_done_);
  check_run_outcome();
  end = holder::run_end_of(outcome, released);
}

// The transition checks show what the servers make of a failed release.
void LockctlProcess::check_run_outcome() const {
  const bool has_failed = !command_ran_to_its_end() || command_code() != 0 || is_command_stopped_;
  const auto* write = driver_.last<lock::SetStatus>();
  if (write && has_failed &&
      base::get<lock::SetStatus>(base::get<lock::Operation>(write->request)).state == "done")
    return fail("wrong_outcome", "records a command as done that has not succeeded");
  const auto* leave = driver_.last<lock::Leave>();
  if (!leave || end_->over_max || end_->session_expired) return;
  if (has_failed && !base::get<lock::Leave>(base::get<lock::Operation>(leave->request)).has_failed)
    fail("wrong_outcome", "releases the lock of a failed command as that of a successful one");
}

holder::OnceRun::Config LockctlProcess::once_config() const {
  return {command_.name,
          acquired_.grant.granted.token,
          acquired_.grant.entry.acquire,
          command_.ttl,
          timeout_,
          acquired_.grant.granted.ends_by,
          stores_crash()};
}

// Some callers have an explicit --on-fail.
bool LockctlProcess::stores_crash() const {
  return acquired_.grant.granted.token.value % 4 == 0;
}

Task LockctlProcess::skip_job() {
  holder::OnceRun run(driver_, once_config());
  run.skip(next_step());
  co_await agent_.until_true(step_is_done_);
}

Task LockctlProcess::conclude_job(std::string output, holder::JobResult& result) {
  co_await await_command();
  holder::OnceRun run(driver_, once_config());
  // An interrupt may also end the wait for the output.
  end_->is_output_unread = is_interrupted_ && agent_.random().chance(300'000);
  const auto outcome = holder::outcome_of(*end_);
  if (outcome.kind == holder::CommandOutcome::Kind::crashed) agent_.note("commands_crashed");
  const auto& granted = acquired_.grant.granted;
  const auto& requested = base::get<lock::Once>(request_).period;
  const auto period = granted.period ? std::optional(granted.period->begins)
                      : requested    ? std::optional(requested->begins)
                                     : std::nullopt;
  // The client may crash before its result is stored.
  const bool has_succeeded = command_ran_to_its_end() && command_code() == 0;
  auto& experience = agent_.world().experience;
  if (has_succeeded)
    experience.on_job_done(acquired_.grant.name, period, granted.attempt > 1,
                           {agent_.place(), agent_.world_now()});
  const auto ended_at = agent_.world_now();
  run.conclude(outcome, holder::JobOutput{output}, next_step(result));
  co_await agent_.until_true(step_is_done_);
  if (has_succeeded && result.kind == holder::JobResult::Kind::unknown)
    report_harm(ended_at, "'s job was left to be repeated");
  check_job(output, result);
  if (has_succeeded && result.kind == holder::JobResult::Kind::stored)
    experience.on_job_stored(acquired_.grant.name, period);
}

void LockctlProcess::check_warning(const std::string& warning) const {
  if (command_.processes->was_leftover_cut() && warning.empty())
    fail("wrong_outcome", "records a result without a warning about the work that it has stopped");
  if (!command_.processes->has_leftover() && !warning.empty())
    fail("false_warning", "records a warning, although its command has left no process behind");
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
  if (is_command_stopped_) return fail("wrong_outcome", "sent the outcome of an interrupted command");
  if (command_.processes->was_killed() && !stores_crash())
    return fail("wrong_outcome", "sent the outcome of a command that has crashed");
  check_warning(sent.warning);
  if (sent.code != command_.processes->code() || !output.starts_with(sent.output.view()) ||
      sent.cut != (sent.output.size() < output.size()))
    fail("wrong_outcome", "sent another exit code or output than that of its command");
}

Task LockctlProcess::use_for(Duration work) {
  const auto& grant = acquired_.grant;
  auto belief =
      HolderChecks::of(agent_.world()).believe(agent_, command_.name, grant.granted.token, grant.deadline);
  co_await agent_.sleep(work);
  if (agent_.random().chance(300'000)) co_return;
  belief.reset();
  bool is_gone = false;
  holder::release_entry(driver_, grant, timeout_, next_step(is_gone));
  co_await agent_.until_true(step_is_done_);
}

// The watchdog of the renewer plays the part of the guard, and does not fail.
Task LockctlProcess::renew_for(Duration lifetime, bool kills) {
  using Kind = holder::Notice::Kind;
  const auto& grant = acquired_.grant;
  auto& loop = agent_.loop();
  const auto plan = holder::plan_for(grant, loop.now());
  auto work = script(lifetime);
  work.can_start = true;
  work.is_killed = false;
  work.fault = CommandScript::Fault::none;
  is_guarded_ = kills;
  command_.token = grant.granted.token;
  command_.ttl = *grant.ttl;
  command_.is_shared =
      base::holds_alternative<lock::Shared>(base::get<lock::Acquire>(request_).locks.front().mode);
  command_.processes = std::make_shared<SimulatedCommand>(agent_.clock(), *report_timer_, plan, work);
  command_.started_at = agent_.world_now();
  auto belief =
      HolderChecks::of(agent_.world()).believe(agent_, command_.name, command_.token, grant.deadline);
  bool is_lost = false;
  auto known_deadline = grant.deadline;
  const holder::OnNotice on_notice = [&](const holder::Notice& notice) {
    is_lost = is_lost || notice.kind == Kind::taken;
    if (!belief) return;
    check_notice(notice, known_deadline, {command_.ttl, plan, !kills});
    belief->warned_at = belief->warned_at.value_or(agent_.world_now());
    if (notice.kind == Kind::renewed) belief->warned_at.reset();
  };
  const std::function<void(Instant)> on_renewed = [&](Instant deadline) {
    known_deadline = deadline;
    if (belief) belief->safe_until = agent_.clock().when(deadline);
  };
  holder::LeaseRenewer renewer(driver_, loop, *command_.processes,
                               {grant, plan, kills, on_notice, on_renewed});
  driver_.forget_calls();
  renewer.start(next_step());
  if (kills) CommandChecks::of(agent_.world()).on_start(agent_, command_);
  const std::function<bool()> is_over = [this] { return step_is_done_ || !command_.processes->is_running(); };
  while (!is_over()) {
    co_await rely_on(*belief, plan, loop.now() + Duration(*grant.ttl) / 10, is_over);
    if (!is_over() && !is_lost) check_renewer_works(*belief, *grant.ttl);
  }
  belief.reset();
  if (command_.processes->is_running() && (kills || !is_lost))
    fail("renewer_failed", "gave up its hold while the script was running");
  co_await agent_.until_true(step_is_done_);
  if (kills) CommandChecks::of(agent_.world()).on_end(agent_, command_);
  if (driver_.last<lock::Release>()) co_return agent_.note("renewer_releases");
  if (!is_lost && !grant.granted.ends_by)
    fail("renewer_failed", "did not release its hold after the script exited");
}

// The `progress` check shows that a pending renewal gets its reply while a majority is reachable.
void LockctlProcess::check_renewer_works(const Belief& belief, lock::Millis ttl) const {
  if (driver_.last<lock::Release>())
    return fail("renewer_failed", "released its hold while the script was running");
  const auto* last = driver_.last<lock::Renew>();
  if (!last->outcome || holder::reply_as<lock::NotHeld>(*last->outcome)) return;
  const auto idle = agent_.world_now() - std::max(last->ended, belief.disturbed_at);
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
  driver_.forget_calls();
  key.release(*end_, next_step(was_held));
  co_await agent_.until_true(step_is_done_);
  const auto* erase = driver_.last<lock::Transaction>();
  const auto* committed =
      erase && erase->outcome ? holder::reply_as<lock::Committed>(*erase->outcome) : nullptr;
  if (committed && committed->erased > 0)
    CommandChecks::of(agent_.world()).on_key_erased(agent_, command_.name, command_.token);
}

Task LockctlProcess::exit() {
  // The client protocol must not be replaced from within one of its own steps.
  agent_.loop().post(next_step());
  co_await agent_.until_true(step_is_done_);
  agent_.replace_process();
}

}  // namespace sim
