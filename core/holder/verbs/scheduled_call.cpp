#include "core/holder/verbs/scheduled_call.hpp"

#include <algorithm>
#include <map>

#include "core/schedule/periods.hpp"

namespace holder {

client::FindZone ScheduledCall::zones() const {
  return [this](const std::string& name) { return process_.find_zone(name); };
}

// After an outage, the call has only the rest of its -w.
Task<client::Outcome> ScheduledCall::read_status(Duration timeout) {
  const auto begun = process_.now();
  const auto name = settings_.full_name(once_.lock.name);
  SilenceTimer notices(process_.probes(), process_.loop(),
                       {name, 2 * timeout, [] {}, process_.silence_notices()});
  notices.probe_only_after_answer();
  const client::Question query = lock::Query(lock::GetStatus{name});
  const auto status = co_await process_.ask(query, timeout);
  const Duration took = std::chrono::floor<std::chrono::seconds>(process_.now() - begun);
  if (auto& wait = once_.lock.wait; wait && has_reply(status))
    wait = std::max(*wait - took, std::min<Duration>(*wait, std::chrono::seconds(1)));
  co_return status;
}

Task<base::Status> ScheduledCall::read_job() {
  const auto timeout = with_outage_timeout(settings_, once_, process_.wall_millis()).timeout;
  Connection connection(process_);
  const Process::Purpose purpose{once_.lock.ttl, "once"};
  const auto opened = co_await connection.open(purpose);
  if (!opened) co_return opened;
  const auto status = co_await read_status(timeout);
  if (const auto* refused = reply_as<lock::Refused>(status)) co_return base::Error{refused->text()};
  const auto* view = reply_as<lock::NameView>(status);
  if (view == nullptr) co_return base::Error{process_.why_not_reached(timeout), base::ErrorCode::system};
  job_.view = *view;
  once_.schedule =
      client::in_zone_of_job(*once_.schedule, !once_.typed.zone.empty(), view, wall_seconds(), zones());
  process_.reports().on_job_zone(once_);
  job_.last = client::recorded_period(view);
  // The job's history outlasts the status record.
  if (!job_.last && view->job) job_.last = view->job->period;
  if (!job_.last) co_return base::Done{};
  job_.ran_here = view->record && process_.is_on_this_machine(view->record->writer);
  job_.has_same_schedule = once_.schedule->explains(*job_.last, zones());
  // The record of a job that was removed has no schedule, and the servers refuse another zone.
  if (!job_.has_same_schedule && !job_.last->schedule.empty() && !has_refused_schedule() &&
      !lock::have_other_zones(job_.last->schedule, once_.schedule->text()))
    process_.reports().on_other_schedule(once_, *job_.last);
  co_return base::Done{};
}

bool ScheduledCall::has_refused_schedule() const {
  const auto& job = job_.view.job;
  return job && job->refuses_schedule(client::agreed_text(*once_.schedule, &job_.view, zones()),
                                      process_.wall_millis());
}

// A machine that cannot look up the job's zone uses its text, because the servers compare the texts.
void ScheduledCall::set_period(const lock::Period& period) {
  once_.claim.reset();
  once_.period = period;
  once_.keep = client::keep_of(period);
  if (job_.has_same_schedule) once_.period->schedule = job_.last->schedule;
}

void ScheduledCall::set_claim(const lock::Period& current, lock::PeriodClaim claim) {
  once_.period = current;
  once_.period->schedule = client::agreed_text(*once_.schedule, &job_.view, zones());
  once_.keep = client::keep_of(current);
  once_.claim = std::move(claim);
}

// Repeats the claim until the current period has run. The code is the last non-zero one of the periods.
Task<CallEnd> ScheduledCall::run_claimed_periods() {
  std::map<std::int64_t, int> codes;
  for (bool is_done = false; !is_done;) {
    if (const int signal = process_.possible_stop_signal()) co_return CallEnd{process_.ended_by(signal)};
    once_.period->latest = once_.schedule->period_at(wall_seconds()).latest;
    const auto end = co_await run_once(process_, settings_, once_);
    if (end.unclaimed || end.has_other_zone) co_return end;
    const auto begins = end.period ? end.period->begins : once_.period->begins;
    codes[begins] = end.code;
    is_done = !end.may_continue || begins == once_.period->begins;
  }
  std::erase_if(codes, [](const auto& period) { return period.second == 0; });
  co_return CallEnd{codes.empty() ? 0 : codes.rbegin()->second};
}

// The servers know only the newest period, so a caller that went on without a result would skip one for good.
Task<CallEnd> ScheduledCall::run_unclaimed_periods(const std::vector<lock::Period>& periods) {
  int code = 0;
  for (const auto& period : periods) {
    if (const int signal = process_.possible_stop_signal()) co_return CallEnd{process_.ended_by(signal)};
    set_period(period);
    const auto end = co_await run_once(process_, settings_, once_);
    if (end.has_other_zone) co_return end;
    if (end.code != 0) code = end.code;
    if (!end.may_continue) break;
  }
  co_return CallEnd{code};
}

// The next call then changes the job's schedule, as it does after any edit of a crontab.
Task<int> ScheduledCall::allow_former_schedule(std::string context) {
  Connection connection(process_);
  const Process::Purpose purpose{once_.lock.ttl, "once"};
  const auto opened = co_await connection.open(purpose);
  if (!opened) co_return process_.fail(opened.failure());
  const auto text = client::agreed_text(*once_.schedule, &job_.view, zones());
  const client::Question request = lock::Operation(lock::RemoveJob{job_.view.name, text});
  const auto outcome = co_await process_.ask(request, settings_.timeout);
  co_await process_.close();
  if (reply_as<lock::Updated>(outcome)) {
    process_.reports().on_notice(once_.lock.name + " changes back to '" + text + "' with its next call");
    co_return 0;
  }
  const auto* refused = reply_as<lock::Refused>(outcome);
  if (refused == nullptr) co_return process_.fail(context + process_.why_not_reached(settings_.timeout));
  process_.reports().on_refusal(*refused, kFailed, context);
  co_return kFailed;
}

// A rerun that is skipped leaves the job in the list, but no run, no result and no status record.
Task<int> ScheduledCall::declare() {
  const auto context = "cannot declare " + once_.lock.name + ": ";
  const auto known = co_await read_job();
  if (!known) co_return process_.fail(context + known.error());
  if (has_refused_schedule()) co_return co_await allow_former_schedule(context);
  if (job_.view.job) {
    process_.reports().on_notice(
        once_.lock.name +
        " is a job already; nothing was changed. To declare it again, first use `lockctl jobs --remove`");
    co_return 0;
  }
  const auto current = once_.schedule->period_at(wall_seconds());
  auto claim = client::claim_of(*once_.schedule, current, /*catch_up=*/false, once_.grace);
  claim.again = lock::span_of(current);
  set_claim(current, std::move(claim));
  const auto end = co_await run_once(process_, settings_, once_);
  if (end.unclaimed) process_.reports().on_refusal(*end.unclaimed, kFailed, context);
  if (end.code == 0) process_.reports().on_notice("declared " + once_.lock.name + "; see `lockctl jobs`");
  co_return end.code;
}

Task<int> ScheduledCall::run_periods() {
  if (once_.declares) co_return co_await declare();
  // A caller in another zone can create the job between the read and the request.
  once_.may_change_zone = true;
  const auto first = co_await read_and_run();
  if (!first.has_other_zone) co_return first.code;
  once_.may_change_zone = false;
  const auto second = co_await read_and_run();
  co_return second.code;
}

Task<CallEnd> ScheduledCall::read_and_run() {
  const auto now = wall_seconds();
  const bool is_patient =
      with_outage_timeout(settings_, once_, process_.wall_millis()).timeout > settings_.timeout;
  const auto known = co_await read_job();
  // After any other failure of this read, the request itself reports why.
  if (!known && known.failure().code == base::ErrorCode::system && is_patient)
    co_return CallEnd{process_.fail(known.error())};
  const auto& job = job_.view.job;
  if (job && job->runs.empty() && job->options && job->options->grace && !once_.grace)
    process_.reports().on_notice(once_.lock.name + " was declared with --grace, which this call removes");
  const auto& schedule = *once_.schedule;
  const auto wanted = client::wanted_periods(schedule, now, job_.last, once_.catch_up, job_.ran_here);
  // The read may have taken several periods.
  if (wanted.ignores_last && job_.last->begins > schedule.period_at(wall_seconds()).latest)
    process_.reports().on_future_period(once_, *job_.last);
  const lock::Period& current = wanted.periods.back();
  set_claim(current, client::claim_of(schedule, current, once_.catch_up, once_.grace));
  const auto end = co_await run_claimed_periods();
  if (!end.unclaimed) co_return end;
  if (!known && once_.catch_up)
    co_return CallEnd{process_.fail("cannot find out which periods of " + once_.lock.name +
                                    " were missed: " + known.error())};
  co_return co_await run_unclaimed_periods(wanted.periods);
}

}  // namespace holder
