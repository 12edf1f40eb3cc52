#include "cli/lockctl/run/once_periods.hpp"

#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/once_call.hpp"
#include "cli/lockctl/run/run_locked.hpp"
#include "core/schedule/periods.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

// What the cluster knows about a job before the request.
struct KnownJob {
  lock::NameView view;
  std::optional<lock::Period> last = {};  // the newest period that has run
  bool has_same_schedule = false;         // `last` follows from the caller's schedule.
  bool ran_here = false;                  // This machine wrote the status record.
};

// Warns if the job last ran by another schedule.
base::Result<KnownJob> read_known_job(const Global& global, const Once& once) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return endpoints.failure();
  ClusterClient cluster(endpoints.value(), once.lock.ttl, "once");
  const auto status =
      cluster.ask(lock::Query(lock::GetStatus{global.full_name(once.lock.name)}), global.timeout);
  if (const auto* refused = holder::reply_as<lock::Refused>(status.outcome))
    return base::Error{refused->text()};
  const auto* view = holder::reply_as<lock::NameView>(status.outcome);
  if (view == nullptr) return base::Error{why_not_reached(cluster.endpoints(), global.timeout)};
  KnownJob job{*view, stored_period(view)};
  // The job's history outlasts the status record.
  if (!job.last && view->job) job.last = view->job->period;
  if (!job.last) return job;
  const auto who = net::client_config({}, once.lock.ttl, "").who;
  job.ran_here = view->record && view->record->writer.starts_with(who.substr(0, who.rfind(':') + 1));
  job.has_same_schedule = once.schedule->explains(*job.last, net::find_zone);
  // The record of a job that was removed has no schedule.
  if (!job.has_same_schedule && !job.last->schedule.empty()) {
    print_error(once.lock.name + " last ran for " + iso_time(job.last->begins / 1000, once.schedule->zone()) +
                " by the schedule '" + job.last->schedule + "', which differs from this machine's '" +
                once.schedule->text() + "'; if callers differ in --every or --zone, the job can run twice");
  }
  return job;
}

// A machine that has no name for its zone uses the job's, because callers of 0.2.0 and of HTTP accept no
// other.
void set_period(Once& once, const lock::Period& period, const KnownJob& job) {
  once.period = period;
  once.keep = client::keep_of(*once.schedule, period);
  if (job.has_same_schedule && !once.schedule->zone().is_named) once.period->schedule = job.last->schedule;
}

// The status record belongs to a later period and must stay, so the command runs under a plain lock.
int run_earlier_period(const Global& global, const Once& once, bool is_listed) {
  RunHooks hooks{{"LOCKD_ATTEMPT=1", once.period_variable()}, {}};
  std::int64_t started = 0;
  hooks.on_start = [&] { started = wall_millis(); };
  hooks.on_end = [&](ClusterClient& cluster, lock::Token token, const CommandEnd& end) {
    if (!is_listed || end.is_cut_short()) return;
    const lock::ReportRun run{global.full_name(once.lock.name), token, *once.period, started, end.exit.code};
    if (!holder::reply_as<lock::Updated>(cluster.ask(lock::Operation(run), global.timeout).outcome))
      print_error("the run may be missing from the history of " + once.lock.name +
                  ": the cluster did not confirm it");
  };
  return run_locked(global, once, hooks).code;
}

}  // namespace

// Returns the last non-zero exit code, or 0.
int run_periods(const Global& global, Once once) {
  const auto now = wall_millis() / 1000;
  // If this read fails, the request itself reports why.
  const auto known = read_known_job(global, once);
  const auto job = known ? known.value() : KnownJob{};
  const auto wanted = client::wanted_periods(*once.schedule, now, job.last, once.catch_up, job.ran_here);
  if (wanted.ignores_last) {
    print_error(once.lock.name + ": ignoring a result for the future period " +
                iso_time(job.last->begins / 1000, once.schedule->zone()) +
                "; check the clocks of the machines that run this job");
  }
  int code = 0;
  for (const auto& period : wanted.periods) {
    if (const int signal = stop_signal()) return ended_by(signal);
    set_period(once, period, job);
    if (const int ended = run_once(global, once); ended != 0) code = ended;
  }
  return code;
}

int run_again(const Global& global, Once once) {
  const auto now = wall_millis() / 1000;
  const auto current = once.schedule->period_at(now);
  const auto period = once.named_period ? once.schedule->period_from(*once.named_period, now) : current;
  const auto context = "cannot run " + once.lock.name + " again: ";
  if (period.begins > current.begins) {
    return fail(context + "the period " + iso_time(period.begins / 1000, once.schedule->zone()) +
                " has not begun; name an earlier one with --period");
  }
  const auto job = read_known_job(global, once);
  if (!job) return fail(context + job.error());
  set_period(once, period, job.value());
  if (const auto& last = job->last; last && last->begins >= period.begins && last->begins <= period.latest) {
    if (last->begins >= period.ends) return run_earlier_period(global, once, job->view.job.has_value());
    if (job->has_same_schedule) once.period->begins = last->begins;
    if (stored_period(&job->view)) once.replaces = job->view.record->revision;
  }
  return run_once(global, once);
}

}  // namespace lockctl
