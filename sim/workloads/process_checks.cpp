#include "sim/workloads/process_checks.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "core/holder/verbs/lock_request.hpp"
#include "sim/workloads/holder_checks.hpp"
#include "sim/workloads/lease_harm.hpp"
#include "sim/workloads/outcome_checks.hpp"

namespace sim {

void ProcessChecks::fail(const char* promise, const std::string& what) const {
  agent_.fail(kCommandsCheck, promise + (": lockctl for " + name_ + " " + what));
}

void ProcessChecks::on_connect(const holder::Process::Purpose& purpose) {
  end_attempt();
  const auto* job = purpose.job;
  if (job != nullptr && job->schedule && !job->again && !job->declares &&
      (!periods_ || !periods_->has_schedule(*job->schedule)))
    periods_.emplace(*job, started_, calls_.status);
  if (std::exchange(must_retry_, false)) agent_.note("retries_awaited");
  calls_ = {};
  guarded_.clear();
  if (purpose.command == nullptr) return;
  name_ = settings_.full_name(purpose.command->lock.name);
  attempt_.emplace(purpose.command, job);
  if (campaign_ != Campaign::none && has_signal_) fail("stop_forgotten", "campaigns again after SIGTERM");
  if (campaign_ == Campaign::must_end)
    fail("stop_forgotten", "campaigns again, although its command has ended by itself");
}

void ProcessChecks::on_signal() {
  has_signal_ = true;
  if (attempt_) attempt_->has_signal = true;
  if (attempt_ && attempt_->processes && attempt_->processes->is_alive()) attempt_->is_interrupted = true;
}

void ProcessChecks::on_file_lock(const holder::FlockArguments& arguments) {
  file_lock_.emplace(arguments, agent_.loop().now());
}

void ProcessChecks::on_wait(const holder::Settings& settings, const holder::LockOptions& options,
                            const lock::Operation& request) {
  name_ = settings_.full_name(options.name);
  wait_.emplace(agent_, settings, options);
  if (file_lock_ && !file_lock_->may_wait(options)) {
    agent_.world().experience.on_harm({agent_.place(), agent_.world_now(), agent_.world_now(),
                                       " began a long wait for " + name_, "its -w would end first",
                                       Harm::Needs::nothing});
  }
  calls_.grants = 0;
  if (!attempt_) attempt_.emplace(nullptr, nullptr);
  attempt_->timeout_code = options.timeout_code;
  // From now on, it records the ends of holds.
  auto& holders = HolderChecks::of(agent_.world());
  if (const auto* acquire = base::get_if<lock::Acquire>(&request); acquire && acquire->detached)
    holders.expect_confirmations(name_, agent_.place());
  if (periods_ && !periods_->on_request(base::get<lock::Once>(request)))
    fail("wrong_periods", "does not request the periods that are due, oldest first");
}

void ProcessChecks::on_wait_end(const holder::LockOptions& options, const holder::Acquired& acquired,
                                std::int64_t wall_millis) {
  const auto* request = calls_.last_lock_request();
  const auto* once = calls_.request<lock::Once>();
  // A caller that is a little early belongs to the next period.
  const bool may_period_be_over =
      once && once->period && once->period->begins + once->period->ends <= 2 * wall_millis;
  const bool is_break_refused = options.preempts && calls_.reply<lock::Break, lock::Refused>();
  wait_->on_end(request, has_signal_ || may_period_be_over || is_break_refused);
  if (file_lock_) file_lock_->on_wait_end(calls_, agent_.loop().now());
  attempt_->acquired = acquired;
  attempt_->request.reset();
  if (request && !has_signal_ && !is_break_refused) attempt_->request = *request;
  if (request) check_unused_grant(*request, acquired);
  auto& holders = HolderChecks::of(agent_.world());
  const auto token = acquired.grant.granted.token;
  // Any client of an owner may release its grant. What expires afterwards is the entry of a `run --owner`.
  const bool is_released_by_owner = options.request.terms.owner.size() != 0 && holders.was_released(token);
  if (attempt_->is_granted() && !is_released_by_owner) holders.on_reported(agent_, name_, token);
  if (acquired.verdict == holder::Verdict::too_late || calls_.grants > 1) agent_.note("late_grants");
  if (periods_ && holder::reply_as<lock::OnceEnded>(acquired.outcome)) periods_->on_result(std::nullopt);
  // The wait may have released a late grant, which says nothing about the command.
  calls_.calls.clear();
}

// A detached hold outlives the process, so its caller must have got its token or the code 120.
void ProcessChecks::check_unused_grant(const CallLog::Call& request, const holder::Acquired& acquired) const {
  const auto* granted = request.reply<lock::Granted>();
  if (!granted || attempt_->runs_command || attempt_->is_granted() ||
      acquired.verdict == holder::Verdict::outcome_unknown)
    return;
  const bool has_ended = HolderChecks::of(agent_.world()).has_ended_before_close(granted->token);
  const bool has_tried = calls_.last<lock::Leave>() || calls_.last<lock::Release>();
  if (!has_ended && !has_tried)
    fail("hold_left", "reports no grant, but has not tried to release the one it got");
}

void ProcessChecks::check_cleanup(const Attempt& attempt) const {
  const auto& granted = attempt.acquired.value().grant.granted;
  const auto& end = attempt.end;
  // A hold at its maximum time is left to expire, and one of an expired session has gone with it.
  if (end && (end->session_expired || (end->over_max && granted.ends_by))) return;
  const bool has_ended = HolderChecks::of(agent_.world()).has_ended_before_close(granted.token);
  if (const auto broken = check_release(attempt.acquired->grant, calls_, has_ended))
    fail(broken->name, broken->what);
  check_time_given(calls_.last<lock::SetStatus>(), settings_.timeout);
  check_time_given(calls_.last<lock::FinishOnce>(), std::max(settings_.timeout, ttl_));
  if (!end || !end->lost) check_time_given(calls_.last<lock::Leave>(), promised::kReleaseTimeout);
}

// An outage fills any time that is short enough, so it excuses only a request that got the promised time.
void ProcessChecks::check_time_given(const CallLog::Call* call, Duration least) const {
  if (call == nullptr || !call->is_unanswered() || call->limit >= call->begun + least) return;
  agent_.world().experience.on_harm({agent_.place(), agent_.clock().when(call->begun), call->ended,
                                     std::string(" gave up its ") + lock::name_of(call->request),
                                     "it must try for " + base::format_duration(least),
                                     Harm::Needs::nothing});
}

void ProcessChecks::on_command_start(const holder::Work& work,
                                     const std::shared_ptr<SimulatedCommand>& processes,
                                     const CommandScript& script) {
  attempt_->processes = processes;
  attempt_->can_start = script.can_start;
  attempt_->is_key = work.lock == holder::Work::Lock::key;
  if (attempt_->is_key) agent_.note("key_locks");
  if (processes->was_started()) agent_.note("commands_run");
  guard(work, processes);
}

void ProcessChecks::guard(const holder::Work& work, const std::shared_ptr<SimulatedCommand>& processes) {
  const auto& held = work.held;
  const auto names = holder::full_names_of(settings_, held, work.granted);
  ttl_ = work.timing.ttl;
  token_ = work.granted.token;
  if (work.timing.warn_when_lost || !processes->was_started()) return;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const bool is_shared = !base::holds_alternative<lock::Exclusive>(held.locks.at(i).mode);
    GuardedCommand command{
        processes, names[i],       token_,        is_shared,         work.lock == holder::Work::Lock::key,
        ttl_,      agent_.place(), agent_.name(), agent_.world_now()};
    command.is_under_owner = !held.shown_owner.empty();
    // The end of an inner entry leaves the hold as it is.
    if (!command.is_under_owner) command.lock_delay = held.request.lock_delay;
    CommandChecks::of(agent_.world()).on_start(agent_, guarded_.emplace_back(std::move(command)));
  }
}

void ProcessChecks::on_notice(const holder::Work& work, const holder::Notice& notice, Time started) {
  const auto deadline = work.lease.deadline();
  if (deadline && work.lock == holder::Work::Lock::hold) {
    HolderChecks::of(agent_.world())
        .on_notice(agent_, name_, work.granted.token, notice.kind, *deadline, work.timing.ttl);
  }
  report_lease_harm(agent_, notice, deadline, work.timing.ttl, attempt_ ? attempt_->kill_after : std::nullopt,
                    started);
}

void ProcessChecks::on_command_end(const holder::Work& work, const SimulatedCommand& processes,
                                   const holder::CommandEnd& end) {
  if (processes.was_leftover_hurried())
    fail("leftover_stopped", "signaled a background process before its time, although the lock was safe");
  const auto& told = agent_.world().told_taken;
  const auto taken = told.find({agent_.place(), work.granted.token});
  // Under an owner's hold, another process of this machine may have learned it.
  if (work.lock == holder::Work::Lock::hold && work.held.shown_owner.empty() && !end.lost &&
      taken != told.end() && taken->second < agent_.world_now())
    fail("loss_not_reported", "has learned that its hold was taken, but does not report the lock as lost");
  auto& checks = CommandChecks::of(agent_.world());
  for (const auto& command : guarded_) {
    checks.on_end(agent_, command);
    if (end.over_max) checks.on_max_hold(command);
  }
  if (!was_stopped_for_lock(processes, work.granted)) return;
  agent_.note("commands_stopped");
  if (!end.lost) fail("loss_not_reported", "stopped its command, but does not report the lock as lost");
}

void ProcessChecks::on_work_end(const holder::WorkEnd& ended) {
  // What lockctl makes of the end shows in the calls from here on.
  calls_.calls.clear();
  attempt_->end = ended.end;
  attempt_->output = ended.output.bytes;
  command_ended_ = agent_.world_now();
  if (attempt_->is_job && holder::outcome_of(ended.end).kind == holder::CommandOutcome::Kind::crashed)
    agent_.note("commands_crashed");
}

void ProcessChecks::on_job_result(const lock::Granted& granted, const holder::JobResult& result) {
  if (attempt_->has_succeeded() && result.kind == holder::JobResult::Kind::unknown) {
    agent_.world().experience.on_harm({agent_.place(), command_ended_, agent_.world_now(),
                                       "'s job was left to be repeated",
                                       "its lease is " + base::format_duration(ttl_)});
  }
  if (const auto broken = check_job_outcome(*attempt_, calls_, result)) fail(broken->name, broken->what);
  must_retry_ = attempt_->stays_for_retry && result.kind == holder::JobResult::Kind::left_for_retry;
  if (periods_ && calls_.reply<lock::FinishOnce, lock::OnceFinished>()) periods_->on_result(granted.period);
}

void ProcessChecks::on_renewer_start(const holder::Work& work,
                                     const std::shared_ptr<SimulatedCommand>& processes) {
  name_ = settings_.full_name(work.held.name);
  if (file_lock_) file_lock_->on_command_start(processes);
  guard(work, processes);
}

void ProcessChecks::on_renewer_end() {
  for (const auto& command : guarded_) CommandChecks::of(agent_.world()).on_end(agent_, command);
}

void ProcessChecks::end_attempt() {
  if (!attempt_) return;
  const auto attempt = std::exchange(attempt_, std::nullopt).value();
  if (attempt.is_granted() && attempt.runs_command && !attempt.is_job) {
    if (const auto broken = check_run_outcome(attempt, calls_)) fail(broken->name, broken->what);
  }
  if (attempt.is_granted() && attempt.runs_command) check_cleanup(attempt);
  const auto* committed = calls_.reply<lock::Transaction, lock::Committed>();
  if (attempt.is_key && committed && committed->erased > 0)
    CommandChecks::of(agent_.world()).on_key_erased(agent_, name_, token_);
  if (periods_ && last_codes_) {
    std::ranges::copy(last_codes_->codes, std::back_inserter(earlier_codes_.codes));
    earlier_codes_.has_all_failures = earlier_codes_.has_all_failures || last_codes_->has_all_failures;
  }
  last_codes_ = exit_codes_of(attempt, calls_);
  if (attempt.is_election) campaign_ = campaign_after(attempt, *last_codes_);
}

ProcessChecks::Campaign ProcessChecks::campaign_after(const Attempt& attempt, const ExitCodes& codes) {
  if (attempt.is_granted()) {
    if (codes.is_only(holder::kLost)) return Campaign::must_continue;
    return codes.contains(holder::kLost) ? Campaign::may_end : Campaign::must_end;
  }
  const auto& outcome = attempt.acquired.value().outcome;
  const bool is_refused = holder::reply_as<lock::Refused>(outcome) ||
                          holder::reply_as<lock::Deadlock>(outcome) ||
                          holder::reply_as<lock::Superseded>(outcome);
  return is_refused || attempt.limits_wait ? Campaign::may_end : Campaign::must_continue;
}

void ProcessChecks::on_exit(int code) {
  end_attempt();
  if (campaign_ == Campaign::must_continue && !has_signal_)
    fail("election_abandoned", "exits, although its command was not done and no server refused it");
  if (must_retry_ && !has_signal_) fail("retry_abandoned", "exits before its job has a final result");
  if (periods_ && periods_->must_continue() && !has_signal_)
    fail("wrong_periods", "exits after a missed period, without requesting the next one");
  if (file_lock_) last_codes_ = file_lock_->exit_codes(agent_.loop().now());
  if (!last_codes_ || last_codes_->contains(code)) return;
  // A call that catches up reports the failure of any of its periods, and a signal between two of them.
  if (periods_ && code != 0 && (earlier_codes_.contains(code) || has_signal_)) return;
  fail("wrong_exit_code", "exits with " + std::to_string(code) + " instead of " + last_codes_->text());
}

bool was_stopped_for_lock(const SimulatedCommand& processes, const lock::Granted& granted) {
  // At the maximum hold time, a command that has finished keeps its result.
  return processes.was_stopped() || (processes.was_leftover_cut() && !granted.ends_by);
}

}  // namespace sim
