#include "core/schedule/periods.hpp"

#include <algorithm>
#include <utility>

#include "core/api/job_health.hpp"
#include "core/api/limits.hpp"

namespace client {
namespace {

// When a clock change skips several scheduled times, each machine's cron makes up for them one after the
// other, ten seconds apart. Clocks cannot tell these calls apart. So the machine that has run one of them
// also runs the next, as a period that begins a second later, and the other machines get its results.
void count_repeated_call(const Schedule& schedule, WallSeconds now, const lock::Period& last,
                         lock::Period& current) {
  constexpr WallSeconds kCatchUpMax = 30 * 60;
  const auto edge = current.begins / 1000;
  if (last.begins < current.begins || now > edge + kCatchUpMax) return;
  if (last.begins / 1000 + 1 < edge + schedule.calls_at(edge))
    current.begins = std::min(last.begins + 1000, current.ends - 1000);
}

std::optional<lock::Period> newest_period(const lock::NameView* view) {
  return view && view->job ? view->job->period : recorded_period(view);
}

}  // namespace

std::optional<lock::Period> recorded_period(const lock::NameView* view) {
  return view && view->record && view->record->once ? view->record->once->period : std::nullopt;
}

Schedule in_zone_of_job(const Schedule& schedule, bool is_zone_stated, const lock::NameView* view,
                        WallSeconds now, const FindZone& find_zone) {
  const auto last = newest_period(view);
  const std::string name(last ? lock::zone_of_schedule(last->schedule) : "");
  if (schedule.is_length() || name.empty() || name == schedule.zone().name) return schedule;
  const auto zone = find_zone(name);
  if (!zone || (is_zone_stated && !zone->agrees_with(schedule.zone(), now))) return schedule;
  return schedule.in_zone(zone.value());
}

std::string agreed_text(const Schedule& schedule, const lock::NameView* view, const FindZone& find_zone) {
  const auto last = newest_period(view);
  if (last && schedule.explains(*last, find_zone)) return last->schedule;
  if (view == nullptr || !view->job) return schedule.text();
  const auto& former = view->job->former;
  const auto same =
      std::ranges::find_if(former, [&](const auto& one) { return schedule.explains(one, find_zone); });
  return same != former.end() ? same->schedule : schedule.text();
}

std::vector<lock::PeriodSpan> periods_before(const Schedule& schedule, const lock::Period& current) {
  std::vector<lock::PeriodSpan> periods;
  for (auto ends = schedule.last(current.begins / 1000);
       ends > 0 && periods.size() < lock::kMissedPeriodsMax;) {
    const auto begins = schedule.last(ends - 1);
    periods.push_back({begins * 1000, std::exchange(ends, begins) * 1000});
  }
  std::ranges::reverse(periods);
  return periods;
}

lock::PeriodClaim claim_of(const Schedule& schedule, const lock::Period& current, bool catch_up,
                           std::optional<lock::Millis> grace) {
  // The job is late at the end of the next period at the latest.
  const lock::Millis next_length(schedule.next(current.ends / 1000) * 1000 - current.ends);
  auto delay_max = next_length - lock::lateness_tolerance(lock::Millis(current.ends - current.begins));
  if (schedule.declares_time()) delay_max = std::min(delay_max, lock::kDeclaredDelayMax);
  lock::PeriodClaim claim{.grace = grace, .delay_max = std::max(delay_max, lock::Millis(0))};
  claim.next_ends = current.ends + next_length.count();
  if (catch_up) claim.missed = periods_before(schedule, current);
  return claim;
}

bool lacks_period_state(const lock::Refused* refused) {
  return refused != nullptr && refused->code == lock::Code::job_not_listed;
}

WantedPeriods wanted_periods(const Schedule& schedule, WallSeconds now,
                             const std::optional<lock::Period>& last, bool catch_up, bool last_ran_here) {
  auto current = schedule.period_at(now);
  WantedPeriods wanted{{}, last && last->begins > current.latest};
  if (last && !wanted.ignores_last) {
    if (last_ran_here) count_repeated_call(schedule, now, *last, current);
    for (const auto& missed :
         catch_up ? periods_before(schedule, current) : std::vector<lock::PeriodSpan>()) {
      if (last->schedule == current.schedule ? missed.begins > last->begins : missed.begins >= last->ends)
        wanted.periods.push_back({missed.begins, missed.ends, current.latest, current.schedule});
    }
  }
  wanted.periods.push_back(std::move(current));
  return wanted;
}

lock::Millis keep_of(const lock::Period& period) {
  const auto keep = lock::Millis(2 * (period.ends - period.begins)) + std::chrono::hours(1);
  return std::min<lock::Millis>(keep, lock::Limits().record_ttl_max);
}

bool is_skipped(const Schedule& schedule, WallSeconds now, const lock::Period& period, bool catch_up) {
  return !catch_up && schedule.period_at(now).begins > period.begins;
}

// Without the rules of the job's zone, any period after the job's last one may be the current one.
std::int64_t current_period_of(const lock::Job& job, std::int64_t now, const FindZone& find_zone) {
  const auto schedule = Schedule::from_text(job.period.schedule, find_zone);
  if (schedule.ok()) return schedule->period_at(now / 1000).begins;
  return now < job.period.ends ? job.period.begins : job.period.ends;
}

// Without the rules of the job's zone, the next period may begin at any time.
std::int64_t first_period_after(const lock::Job& job, std::int64_t time, const FindZone& find_zone) {
  const auto schedule = Schedule::from_text(job.period.schedule, find_zone);
  if (schedule.ok()) return schedule->next(time / 1000) * 1000;
  return time + lock::limited_time(job.period.ends) - lock::limited_time(job.period.begins);
}

// Cron starts a job within its minute, and the job may need a moment to reach this call.
bool is_scheduled_call(const Schedule& schedule, WallSeconds now) {
  return now - schedule.period_at(now).begins / 1000 < 120;
}

lock::PauseJob pause_request(const lock::NameView& job, std::int64_t now, std::optional<std::int64_t> until,
                             std::string reason, const FindZone& find_zone) {
  lock::PauseJob request{job.name, lock::JobPause{until, std::move(reason)}, std::nullopt};
  if (until) request.resumes = first_period_after(*job.job, *until, find_zone);
  if (const auto health = lock::health_of(*job.job, now); health.late) request.overdue = health.due;
  return request;
}

lock::PauseJob resume_request(const lock::NameView& job, std::int64_t now, const FindZone& find_zone) {
  return {job.name, std::nullopt, first_period_after(*job.job, now, find_zone)};
}

}  // namespace client
