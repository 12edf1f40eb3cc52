#include "core/state/locks/period_claims.hpp"

#include <algorithm>
#include <utility>

#include "core/state/auth/quota_checks.hpp"
#include "core/state/data/capacity.hpp"
#include "core/state/data/job_history.hpp"
#include "core/state/data/status_writes.hpp"
#include "core/state/locks/grants.hpp"
#include "core/state/locks/once_record.hpp"
#include "core/state/types/job_clock.hpp"
#include "core/state/types/job_periods.hpp"

namespace lock {
namespace {

const Period* period_of(const RecordState* record) {
  return record != nullptr && record->once && record->once->period ? &*record->once->period : nullptr;
}

// Reads the state for one request. It is invalid after a change of the job or of its record.
class Choice {
 public:
  Choice(const State& state, const std::string& name, const Waiting& request)
      : name_(name),
        claim_(*request.job()->claim),
        current_(*request.job()->terms->period),
        now_(state.head.stamp),
        rules_(state.head.rules()),
        job_(state.jobs.find(name)),
        record_(state.records.find(name)),
        periods_(periods_of(state, name, storage_)) {}

  // Returns the oldest candidate that has no result.
  std::optional<PeriodSpan> next_period() const {
    if (claim_.again) return claim_.again;
    for (const PeriodSpan& missed : claim_.missed) {
      if (!may_be_missed(missed)) continue;
      if (is_open(missed)) return missed;
    }
    return is_open(span_of(current_)) ? std::optional(span_of(current_)) : std::nullopt;
  }

  // Returns the result of the current period. Requires that it is not open.
  Outcome result() const {
    const PeriodEntry* entry = entry_of(span_of(current_));
    if (entry == nullptr) return refusal(Code::period_forgotten, name_);
    OnceEnded ended;
    ended.state = entry->state == PeriodState::done     ? "done"
                  : entry->state == PeriodState::failed ? "failed"
                                                        : "lost";
    const Period* recorded = period_of(record_);
    if (recorded != nullptr && recorded->begins == entry->begins && record_->state == ended.state)
      return outcome_of(name_, *record_);
    ended.code = entry->code;
    ended.attempt = entry->attempts;
    if (job_ != nullptr) {
      for (const JobRun& run : job_->runs) {
        if (run.period_begins != entry->begins || run.state != ended.state) continue;
        ended.runner = run.who;
        ended.warning = base::Bytes(run.warning);
      }
    }
    return OnceOutcome{name_, std::move(ended)};
  }

  bool is_open(const PeriodSpan& period) const {
    const PeriodEntry* entry = entry_of(period);
    if (entry != nullptr) return !entry->has_result();
    return !is_forgotten(periods_, period.begins) ||
           (has_new_schedule() && period.ends > job_->period.begins);
  }
  std::uint32_t attempts_used(const PeriodSpan& period) const {
    const PeriodEntry* entry = entry_of(period);
    return entry == nullptr || claim_.again ? 0 : entry->attempts;
  }
  // Returns whether a run of the period leaves the job's newest period as it is.
  bool is_earlier(const PeriodSpan& period) const {
    return (job_ != nullptr && is_after(job_->period, period)) || (claim_.again && has_new_schedule());
  }
  // Returns whether a period of the job's own schedule begins at the same time.
  bool is_of_another_schedule(const PeriodSpan& period) const {
    return has_new_schedule() && find_period(periods_, period.begins) != nullptr;
  }
  bool takes_record(const PeriodSpan& period) const {
    const Period* recorded = period_of(record_);
    return !claim_.again && !is_earlier(period) && (recorded == nullptr || !is_after(*recorded, period));
  }

 private:
  // A new schedule has missed nothing before the last run of the old one.
  bool may_be_missed(const PeriodSpan& period) const {
    if (period.begins < periods_.since || (has_new_schedule() && period.begins <= job_->period.begins))
      return false;
    if (job_ == nullptr || !rules_.catches_up_only_missed) return true;
    return !(has_new_schedule() && period.begins < job_->period.ends) &&
           !has_not_begun(*job_, period, now_, claim_.tenure);
  }
  bool has_new_schedule() const { return job_ != nullptr && job_->period.schedule != current_.schedule; }
  // The end is compared only between schedules, because stored entries of 0.2.0 can have another one.
  const PeriodEntry* entry_of(const PeriodSpan& period) const {
    const PeriodEntry* entry = find_period(periods_, period.begins);
    return entry != nullptr && (entry->ends == period.ends || !has_new_schedule()) ? entry : nullptr;
  }
  // A period beyond `latest` came from a fast clock, unless the caller's clock is known to be slow.
  bool is_after(const Period& known, const PeriodSpan& period) const {
    return known.begins >= period.ends &&
           (known.begins <= current_.latest || (job_ != nullptr && is_past(*job_, span_of(current_), now_)));
  }

  const std::string& name_;
  const PeriodClaim& claim_;
  const Period& current_;
  LogTime now_;
  const Rules& rules_;
  const Job* job_;
  const RecordState* record_;
  JobPeriods storage_;
  const JobPeriods& periods_;
};

// A recovery can drop a hold and keep the row of its job.
bool waits_for_rerun(const Context& ctx, const std::string& name, const Waiting& request) {
  const Job* job = ctx.head.rules().waits_for_reruns ? ctx.jobs.find(name) : nullptr;
  const JobRun* run = job != nullptr ? job->running() : nullptr;
  return run != nullptr && run->period_begins == request.job()->terms->period->begins &&
         ctx.locks.find_hold(name, run->token) != nullptr;
}

std::optional<Refused> refuse_by_record(const Context& ctx, const std::string& name, const Waiting& request) {
  const RecordState* record = ctx.records.find(name);
  if (record == nullptr) return std::nullopt;
  if (!record->once) return refusal(Code::record_not_of_once, name);
  if (request.job()->claim->again || !are_for_one_period(*record->once, *request.job()->terms))
    return std::nullopt;
  return refuse_other_terms(name, *record, *request.job()->terms, ctx.head);
}

// The periods of two zones overlap, so the job would run in both.
std::optional<Refused> refuse_other_zone(const Context& ctx, const Waiting& request) {
  const auto& terms = request.job()->terms;
  if (!ctx.head.rules().binds_zones || !terms || !terms->period) return std::nullopt;
  const std::string& name = request.locks.front().name;
  const Job* job = ctx.jobs.find(name);
  const Period* known = job != nullptr ? &job->period : period_of(ctx.records.find(name));
  const std::string& own = terms->period->schedule;
  if (known == nullptr || !have_other_zones(known->schedule, own)) return std::nullopt;
  return refusal(Code::once_option_differs, name, std::string(kZoneOption),
                 std::string(zone_of_schedule(known->schedule)), std::string(zone_of_schedule(own)));
}

// A rerun by hand leaves the job's schedule as it is.
std::optional<Refused> refuse_former_schedule(const Context& ctx, const Waiting& request) {
  const ForJob& call = *request.job();
  const Job* job = ctx.jobs.find(request.first_name());
  if (job == nullptr || !call.terms || !call.terms->period || (call.claim && call.claim->again))
    return std::nullopt;
  const Period& own = *call.terms->period;
  if (!job->refuses_schedule(own.schedule, call.called_at != 0 ? call.called_at : own.begins))
    return std::nullopt;
  return refusal(Code::once_option_differs, request.first_name(), std::string(kNewerScheduleOption),
                 job->period.schedule, own.schedule);
}

}  // namespace

std::optional<Outcome> answer_by_job(Context& ctx, const Waiting& request) {
  if (auto refused = refuse_other_zone(ctx, request)) return std::move(*refused);
  if (auto refused = refuse_former_schedule(ctx, request)) return std::move(*refused);
  if (!request.job()->claim) return skip_if_paused(ctx, request);
  const std::string& name = request.locks.front().name;
  if (auto refused = refuse_by_record(ctx, name, request)) return std::move(*refused);
  const Choice choice(ctx.state, name, request);
  const auto period = choice.next_period();
  if (!period) return waits_for_rerun(ctx, name, request) ? std::nullopt : std::optional(choice.result());
  if (!may_be_listed(ctx.state, name)) return refusal(Code::job_not_listed, name);
  const Job* job = ctx.jobs.find(name);
  if (request.job()->claim->again) {
    const JobRun* active = job != nullptr ? job->running() : nullptr;
    if (active != nullptr && active->period_begins == period->begins)
      return refusal(Code::period_is_running, name);
    const std::string& schedule = request.job()->terms->period->schedule;
    if (choice.is_of_another_schedule(*period))
      return refusal(Code::once_option_differs, name, "schedule", job->period.schedule, schedule);
  } else if (auto refused = skip_if_paused(ctx, request)) {
    const Choice paused(ctx.state, name, request);
    return paused.is_open(span_of(*request.job()->terms->period)) ? Outcome(std::move(*refused))
                                                                  : paused.result();
  }
  if (!choice.takes_record(*period)) return std::nullopt;
  if (auto refused = refuse_record_over_quota(ctx.state, name, 0)) return std::move(*refused);
  if (!plan_eviction(ctx.state, name, 0)) return store_is_full(ctx.state);
  return std::nullopt;
}

void begin_claimed_run(Context& ctx, const Caller& caller, const Waiting& request, Hold& hold,
                       Granted& granted) {
  const std::string& name = hold.locks.front().name;
  const Choice choice(ctx.state, name, request);
  granted.period = choice.next_period();
  CHECK(granted.period);
  const auto [begins, ends] = *granted.period;
  // An open period gets another attempt even if the caller allows fewer than it has used.
  granted.attempt = std::min(choice.attempts_used(*granted.period), request.job()->terms->attempts - 1) + 1;
  hold.once = choice.takes_record(*granted.period);
  hold.is_run_without_record = !hold.once;
  OnceTerms terms = *request.job()->terms;
  terms.period->begins = begins;
  terms.period->ends = ends;
  JobRun run{begins, ends, request.job()->called_at, {}, "running", {}, granted.attempt, granted.token};
  run.who = caller.session.who.view();
  record_start(
      ctx, name,
      {*terms.period, std::move(run), request, terms, granted.waited, choice.is_earlier(*granted.period)});
  if (!hold.once) return;
  RecordState record;
  if (const RecordState* old = ctx.records.find(name);
      old != nullptr && are_for_one_period(*old->once, terms)) {
    record.late = old->late;
    if (terms.input.empty()) terms.input = old->once->input;
  }
  record.once = std::move(terms);
  CHECK(make_space(ctx, name, 0));
  write_running(ctx, caller, name, std::move(record), granted.token, granted.attempt);
}

void answer_waiting_claims(Context& ctx, const std::string& name) {
  std::vector<std::pair<WaitQueue::Waiter, Outcome>> answered;
  for (const auto& waiter : ctx.locks.names().at(name).queue) {
    const Waiting& request = ctx.sessions.request_of(waiter);
    if (request.claim() == nullptr) continue;
    const Choice choice(ctx.state, name, request);
    if (choice.next_period()) continue;
    auto refused = refuse_by_record(ctx, name, request);
    answered.emplace_back(waiter, refused ? Outcome(std::move(*refused)) : choice.result());
  }
  for (auto& [waiter, outcome] : answered) {
    withdraw(ctx, ctx.sessions.edit(waiter.session).waiting.extract(waiter.sequence).mapped());
    ctx.reply_late(waiter.session, waiter.sequence, std::move(outcome));
  }
}

void give_up_claim(Context& ctx, const Waiting& request) {
  const std::string& name = request.locks.front().name;
  const Job* job = ctx.jobs.find(name);
  if (job != nullptr && job->running() != nullptr && !request.job()->claim->again)
    record_skip(ctx, name, *request.job()->terms->period, PeriodState::overlapped);
}

}  // namespace lock
