#include "core/holder/verbs/once.hpp"

#include <algorithm>

#include "core/holder/verbs/lock_request.hpp"
#include "core/schedule/periods.hpp"

namespace holder {
namespace {

constexpr Duration kOutageTimeout = std::chrono::minutes(5);
constexpr Duration kSignalCheckEvery = std::chrono::milliseconds(200);

int code_of_replay(const lock::OnceEnded& ended, bool may_cut_output) {
  if (ended.state == "lost") return kUnknownOutcome;
  if (ended.cut && !may_cut_output) return kFailed;
  // A client of the HTTP API can store any number.
  return ended.code != 0 ? static_cast<int>(std::clamp<std::int64_t>(ended.code, 1, 255)) : 0;
}

class OnceCall {
 public:
  OnceCall(Process& process, const Settings& settings, const Once& once)
      : process_(process), settings_(settings), once_(once), name_(settings.full_name(once.lock.name)) {}

  Task<CallEnd> run(const KillPlan& plan) {
    if (once_.replaces) {
      const bool is_cleared = co_await clear_outcome();
      if (!is_cleared) co_return CallEnd{kFailed};
    }
    const auto patient = with_outage_timeout(settings_, once_, process_.wall_millis());
    const auto waited = co_await request_run(patient);
    if (waited.verdict != Verdict::granted) co_return co_await end_without_run(waited, patient.timeout);
    co_return co_await use_grant(waited.grant, plan, patient.timeout);
  }

 private:
  bool is_period_over(bool runs_late) const {
    return once_.period &&
           client::is_skipped(*once_.schedule, process_.wall_millis() / 1000, *once_.period, runs_late);
  }

  // Deletes the outcome that `--again` replaces. Reports a failure, and returns false then.
  Task<bool> clear_outcome() {
    const client::Question request = lock::Operation(lock::ClearStatus{name_, once_.replaces});
    const auto outcome = co_await process_.ask(request, settings_.timeout);
    if (reply_as<lock::StatusCleared>(outcome)) co_return true;
    co_await process_.close();
    const auto context = "cannot run " + once_.lock.name + " again: ";
    if (const auto* refused = reply_as<lock::Refused>(outcome)) {
      process_.reports().on_refusal(*refused, kFailed, context);
    } else if (!has_reply(outcome)) {
      process_.fail(context + process_.why_not_reached(settings_.timeout));
    } else {
      process_.reports().on_result_changed(once_);
    }
    co_return false;
  }

  lock::Once once_request() const {
    return {name_,
            once_.keep,
            once_.attempts,
            once_.on_fail,
            once_.input,
            !once_.lock.no_wait,
            once_.lock.request.note,
            once_.period,
            once_.fresh,
            once_.period ? process_.wall_millis() : 0,
            once_.claim,
            once_.lock.request.max_hold,
            once_.retry_delay};
  }

  // The servers compare schedules as text. If the first caller of the period spells the same schedule
  // differently, this repeats the request with that caller's text.
  Task<Acquired> request_run(const Settings& patient) {
    lock::Operation request = once_request();
    std::function<bool()> has_period_ended;
    if (once_.period && !once_.catch_up && !once_.again)
      has_period_ended = [this] { return is_period_over(false); };
    const auto waited = co_await process_.wait_in_queue(patient, once_.lock, request, has_period_ended);
    const auto* refused = reply_as<lock::Refused>(waited.outcome);
    if (!once_.period || !refused || refused->code != lock::Code::once_option_differs) co_return waited;
    const client::Question query = lock::Query(lock::GetStatus{name_});
    const auto status = co_await process_.ask(query, patient.timeout);
    const auto stored = client::recorded_period(reply_as<lock::NameView>(status));
    const client::FindZone zones = [this](const std::string& zone) { return process_.find_zone(zone); };
    if (!stored || stored->schedule == once_.period->schedule || !once_.schedule->explains(*stored, zones))
      co_return waited;
    base::get<lock::Once>(request).period->schedule = stored->schedule;
    co_return co_await process_.wait_in_queue(patient, once_.lock, request, has_period_ended);
  }

  Task<CallEnd> end_without_run(const Acquired& waited, Duration timeout) {
    CallEnd end;
    const auto* ended = reply_as<lock::OnceEnded>(waited.outcome);
    const auto* refused = reply_as<lock::Refused>(waited.outcome);
    const auto is_refused = [&](lock::Code code) { return refused != nullptr && refused->code == code; };
    if (ended != nullptr) {
      end = {code_of_replay(*ended, process_.may_cut_output()), true};
    } else if (is_refused(lock::Code::once_input_differs) || is_refused(lock::Code::once_had_no_input)) {
      end.code = kFailed;
    } else if (once_.claim && client::lacks_period_state(refused)) {
      end.code = kFailed;
      end.unclaimed = *refused;
    } else if (once_.may_change_zone && lock::is_refused_for(lock::kZoneOption, refused)) {
      co_await process_.close();
      co_return CallEnd{.code = kFailed, .has_other_zone = true};
    } else if (once_.declares && is_refused(lock::Code::period_is_running)) {
      // Another machine has listed the job meanwhile.
      co_await process_.close();
      co_return end;
    } else if (!is_refused(lock::Code::job_paused)) {
      end.code = exit_code_of(process_, waited, once_.lock, /*runs_command=*/true);
    }
    end.is_skipped = waited.verdict == Verdict::period_ended || is_refused(lock::Code::job_paused);
    if (!end.unclaimed) process_.reports().on_job_not_run(once_, waited, timeout, end.code);
    auto closing = ended != nullptr ? process_.dismiss() : process_.close();
    co_await closing;
    co_return end;
  }

  // The result is offered for `timeout`. Leases do not age in an outage, so the cluster may still accept it.
  Task<CallEnd> use_grant(const Grant& grant, const KillPlan& plan, Duration timeout) {
    const auto& granted = grant.granted;
    OnceRun run(process_.driver(), {name_, granted.token, grant.entry.acquire, once_.lock.ttl, timeout,
                                    granted.ends_by, once_.again || !once_.typed.on_fail.empty()});
    if (once_.declares) {
      co_await process_.end_of([&](const Done& done) { run.skip(done); });
      co_return CallEnd{};
    }
    if (granted.waited && is_period_over(once_.catch_up || once_.again)) {
      co_await process_.end_of([&](const Done& done) { run.skip(done); });
      Acquired skipped;
      skipped.verdict = Verdict::period_ended;
      process_.reports().on_job_not_run(once_, skipped, settings_.timeout, once_.lock.timeout_code);
      co_return CallEnd{.code = once_.lock.timeout_code, .is_skipped = true};
    }
    Work work{once_.lock, granted, run.lease(), {once_.lock.ttl, plan}};
    if (once_.period) work.period = granted.period.value_or(lock::span_of(*once_.period)).begins;
    auto ended = co_await process_.supervise(work);
    const auto outcome = outcome_of(ended.end);
    // A stop signal ends the offer, but only after the time that any call has.
    const auto timer = process_.loop().make_timer();
    const std::function<void()> check_signal = [&] {
      if (process_.stop_signal() != 0) return run.give_up();
      timer->start(kSignalCheckEvery, check_signal);
    };
    if (const auto usual = std::max<Duration>(settings_.timeout, once_.lock.ttl); timeout > usual)
      timer->start(usual, check_signal);
    const auto result = co_await process_.result_of<JobResult>(
        [&](const auto& done) { run.conclude(outcome, std::move(ended.output), done); });
    process_.reports().on_job_result(once_, granted, result, outcome);
    co_return CallEnd{.code = code_of(result, outcome),
                      .may_continue = result.lets_catch_up_continue,
                      .period = granted.period,
                      .may_retry = result.kind == JobResult::Kind::left_for_retry ||
                                   (granted.attempt < once_.attempts && is_left_for_retry(result, outcome))};
  }

  // Concerns a command that has crashed or reached its maximum hold time.
  bool is_left_for_retry(const JobResult& result, const CommandOutcome& outcome) const {
    return result.kind == JobResult::Kind::no_result && result.lets_catch_up_continue &&
           (outcome.kind == CommandOutcome::Kind::crashed || once_.on_fail == lock::OnFail::next);
  }

  int code_of(const JobResult& result, const CommandOutcome& outcome) const {
    using Kind = JobResult::Kind;
    if (result.kind == Kind::too_late) return kLost;
    if (result.kind == Kind::refused || result.kind == Kind::unknown) return kUnknownOutcome;
    if (result.kind != Kind::no_result || outcome.code != 0) return process_.exit_code_of(outcome);
    // The command has exited with 0 after a signal, and the job will run again.
    const int signal = process_.possible_stop_signal();
    return signal != 0 ? process_.ended_by(signal) : kUnknownOutcome;
  }

  Process& process_;
  const Settings& settings_;
  const Once& once_;
  const std::string name_;
};

Task<CallEnd> request_once(Process& process, const Settings& settings, const Once& once) {
  const auto plan = kill_plan(once.lock.ttl, once.kill_after, once.lock.request.max_hold);
  if (!plan) co_return CallEnd{process.fail(plan.failure())};
  Connection connection(process);
  const Process::Purpose purpose{once.lock.ttl, "once " + once.lock.public_command, {}, true, &once, &once,
                                 plan.value()};
  const auto opened = co_await connection.open(purpose);
  if (!opened) co_return CallEnd{process.fail(opened.failure())};
  OnceCall call(process, settings, once);
  co_return co_await call.run(plan.value());
}

}  // namespace

Settings with_outage_timeout(const Settings& settings, const Once& once, std::int64_t now) {
  Settings patient = settings;
  if (!once.schedule || once.lock.no_wait || settings.is_timeout_given) return patient;
  const lock::Millis left(once.period.value_or(once.schedule->period_at(now / 1000)).ends - now);
  const auto wanted = std::chrono::floor<lock::Millis>(once.lock.wait.value_or(kOutageTimeout));
  patient.timeout =
      std::max<Duration>(settings.timeout, std::chrono::floor<std::chrono::seconds>(std::min(wanted, left)));
  return patient;
}

Task<CallEnd> run_once(Process& process, const Settings& settings, const Once& once) {
  std::optional<int> failure;  // of this caller's last attempt
  for (Once next = once;;) {
    auto end = co_await request_once(process, settings, next);
    if (end.is_skipped && failure) end.code = *failure;
    if (!end.may_retry || once.retry_delay == lock::Millis(0) || once.again ||
        process.possible_stop_signal() != 0)
      co_return end;
    if (next.period) {
      const auto now = process.wall_millis() / 1000;
      if (client::is_skipped(*next.schedule, now, *next.period, next.catch_up)) co_return end;
      next.period->latest = next.schedule->period_at(now).latest;
    }
    failure = end.code;
    process.reports().on_retry();
    // -n and -w do not concern the delay.
    next.lock.no_wait = false;
    if (next.lock.wait) next.lock.wait = *once.lock.wait + once.retry_delay;
  }
}

}  // namespace holder
