#include "cli/lockctl/run/once_periods.hpp"

#include <map>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_timeout.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/once_call.hpp"
#include "cli/lockctl/run/run_locked.hpp"
#include "core/schedule/periods.hpp"
#include "net/os/clock.hpp"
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

// Reads the status of the job. After an outage, `once` has only the rest of its -w.
client::Outcome read_status(ClusterClient& cluster, const Global& global, Once& once) {
  const auto begun = net::now();
  const auto name = global.full_name(once.lock.name);
  holder::SilenceTimer notices(cluster.driver(), cluster.loop(),
                               {name, 2 * global.timeout, [] {}, silence_printer(cluster, global)});
  notices.probe_only_after_answer();
  const auto status = cluster.ask(lock::Query(lock::GetStatus{name}), global.timeout);
  const base::Duration took = std::chrono::floor<std::chrono::seconds>(net::now() - begun);
  if (auto& wait = once.lock.wait; wait && holder::has_reply(status.outcome))
    wait = std::max(*wait - took, std::min<base::Duration>(*wait, std::chrono::seconds(1)));
  return status.outcome;
}

// Warns if the job last ran by another schedule. The error of an unreachable cluster is a `system` error.
base::Result<KnownJob> read_known_job(const Global& global, Once& once) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return endpoints.failure();
  ClusterClient cluster(endpoints.value(), once.lock.ttl, "once");
  const auto status = read_status(cluster, global, once);
  if (const auto* refused = holder::reply_as<lock::Refused>(status)) return base::Error{refused->text()};
  const auto* view = holder::reply_as<lock::NameView>(status);
  if (view == nullptr)
    return base::Error{why_not_reached(cluster.endpoints(), global.timeout), base::ErrorCode::system};
  KnownJob job{*view, client::recorded_period(view)};
  // The job's history outlasts the status record.
  if (!job.last && view->job) job.last = view->job->period;
  if (!job.last) return job;
  const auto who = net::client_config({}, once.lock.ttl, "").who;
  job.ran_here = view->record && view->record->writer.starts_with(who.substr(0, who.rfind(':') + 1));
  job.has_same_schedule = once.schedule->explains(*job.last, net::find_zone);
  // The record of a job that was removed has no schedule.
  if (!job.has_same_schedule && !job.last->schedule.empty()) {
    print_error(once.lock.name + " last ran for " + iso_time(job.last->begins / 1000, once.schedule->zone()) +
                " by the schedule '" + job.last->schedule + "', which differs from this machine's " +
                once.typed_schedule() + "; if callers differ in --every or --zone, the job can run twice");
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
  RunHooks hooks{{"LOCKD_ATTEMPT=1", once.period_variable(once.period->begins)}, {}};
  std::int64_t started = 0;
  hooks.on_start = [&] { started = wall_millis(); };
  hooks.on_end = [&](ClusterClient& cluster, lock::Token token, const CommandOutcome& outcome) {
    if (!is_listed || (!outcome.has_succeeded() && outcome.kind != CommandOutcome::Kind::failed)) return;
    const lock::ReportRun run{global.full_name(once.lock.name), token, *once.period, started, outcome.code};
    if (!holder::reply_as<lock::Updated>(cluster.ask(lock::Operation(run), global.timeout).outcome))
      print_error("the run may be missing from the history of " + once.lock.name +
                  ": the cluster did not confirm it");
  };
  return run_locked(global, once, hooks).code;
}

void set_claim(Once& once, const lock::Period& current, lock::PeriodClaim claim, const KnownJob& job) {
  once.period = current;
  once.period->schedule = client::agreed_text(*once.schedule, &job.view, net::find_zone);
  once.keep = client::keep_of(*once.schedule, current);
  once.claim = std::move(claim);
}

// Returns the exit code if the caller cannot do without a claim.
std::optional<int> drop_claim(const Global& global, Once& once, const lock::Refused& refused) {
  once.claim.reset();
  if (refused.code == lock::Code::job_not_listed) return std::nullopt;
  if (once.lock.request.max_hold) return fail(refused, cli::kFailed, "cannot use --max-hold with once: ");
  if (once.grace || once.keeps_errors)
    print_hint(global.quiet, "--grace and --keep-stderr have no effect below feature level 4");
  return std::nullopt;
}

// Repeats the claim until the current period has run. The code is the last non-zero one of the periods.
CallEnd run_claimed_periods(const Global& global, Once once) {
  std::map<std::int64_t, int> codes;
  for (bool is_done = false; !is_done;) {
    if (const int signal = possible_stop_signal()) return {ended_by(signal)};
    once.period->latest = once.schedule->period_at(wall_millis() / 1000).latest;
    CallEnd end = run_once(global, once);
    if (end.unclaimed) return end;
    const auto begins = end.period ? end.period->begins : once.period->begins;
    codes[begins] = end.code;
    is_done = !end.may_continue || begins == once.period->begins;
  }
  std::erase_if(codes, [](const auto& period) { return period.second == 0; });
  return {codes.empty() ? 0 : codes.rbegin()->second};
}

// The servers know only the newest period, so a caller that went on without a result would skip one for good.
int run_unclaimed_periods(const Global& global, Once once, const std::vector<lock::Period>& periods,
                          const KnownJob& job) {
  int code = 0;
  for (const auto& period : periods) {
    if (const int signal = possible_stop_signal()) return ended_by(signal);
    set_period(once, period, job);
    const CallEnd end = run_once(global, once);
    if (end.code != 0) code = end.code;
    if (!end.may_continue) break;
  }
  return code;
}

// The job's other callers are refused if the new record has other options than theirs.
int run_unclaimed_again(const Global& global, Once once, const lock::Period& period, const KnownJob& job) {
  set_period(once, period, job);
  if (const auto& record = job.view.record; record && record->once) {
    once.attempts = record->once->attempts;
    once.on_fail = record->once->on_fail;
    if (once.input.empty() && job.last && job.last->begins == period.begins) once.input = record->once->input;
  }
  if (const auto& last = job.last; last && last->begins >= period.begins && last->begins <= period.latest) {
    if (last->begins >= period.ends) return run_earlier_period(global, once, job.view.job.has_value());
    if (client::recorded_period(&job.view)) once.replaces = job.view.record->revision;
  }
  return run_once(global, once).code;
}

}  // namespace

int run_periods(const Global& global, Once once) {
  const auto now = wall_millis() / 1000;
  const Global patient = with_outage_timeout(global, once);
  const auto known = read_known_job(patient, once);
  // After any other failure of this read, the request itself reports why.
  if (!known && known.failure().code == base::ErrorCode::system && patient.timeout > global.timeout)
    return fail(known.error());
  const auto job = known ? known.value() : KnownJob{};
  const auto wanted = client::wanted_periods(*once.schedule, now, job.last, once.catch_up, job.ran_here);
  // The read may have taken several periods.
  if (wanted.ignores_last && job.last->begins > once.schedule->period_at(wall_millis() / 1000).latest) {
    print_error(once.lock.name + " has run for the future period " +
                iso_time(job.last->begins / 1000, once.schedule->zone()) +
                "; either this machine's clock is slow, or that of another one was fast");
  }
  const lock::Period& current = wanted.periods.back();
  set_claim(once, current, client::claim_of(*once.schedule, current, once.catch_up, once.grace), job);
  const CallEnd end = run_claimed_periods(global, once);
  if (!end.unclaimed) return end.code;
  if (const auto code = drop_claim(global, once, *end.unclaimed)) return *code;
  if (!known && once.catch_up)
    return fail("cannot find out which periods of " + once.lock.name + " were missed: " + known.error());
  return run_unclaimed_periods(global, once, wanted.periods, job);
}

int run_again(const Global& global, Once once) {
  const auto now = wall_millis() / 1000;
  const auto current = once.schedule->period_at(now);
  auto period = once.named_period ? once.schedule->period_from(*once.named_period, now) : current;
  const auto context = "cannot run " + once.lock.name + " again: ";
  if (period.begins > current.begins) {
    return fail(context + "the period " + iso_time(period.begins / 1000, once.schedule->zone()) +
                " has not begun; name an earlier one with --period");
  }
  const auto job = read_known_job(with_outage_timeout(global, once), once);
  if (!job) return fail(context + job.error());
  // After a clock change, the last of several runs for one scheduled time begins some seconds later.
  if (job->has_same_schedule && job->last->begins > period.begins && job->last->begins < period.ends)
    period.begins = job->last->begins;
  auto claim = client::claim_of(*once.schedule, current, /*catch_up=*/false, once.grace);
  claim.again = lock::span_of(period);
  set_claim(once, current, std::move(claim), job.value());
  const CallEnd end = run_once(global, once);
  if (!end.unclaimed) return end.code;
  if (const auto code = drop_claim(global, once, *end.unclaimed)) return *code;
  return run_unclaimed_again(global, once, period, job.value());
}

}  // namespace lockctl
