#include "cli/lockctl/run/once_again.hpp"

#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/time_zone.hpp"
#include "core/holder/verbs/run.hpp"
#include "core/holder/verbs/scheduled_call.hpp"
#include "core/schedule/named_period.hpp"
#include "core/schedule/periods.hpp"

namespace lockctl {
namespace {

// The status record belongs to a later period and must stay, so the command runs under a plain lock.
int run_earlier_period(LocalProcess& process, const Global& global, const Once& once, bool is_listed) {
  std::int64_t started = 0;
  holder::RunHooks hooks;
  hooks.on_start = [&] { started = wall_millis(); };
  hooks.on_end = [&](lock::Token token, const holder::CommandOutcome& outcome) {
    if (!is_listed || (!outcome.has_succeeded() && outcome.kind != holder::CommandOutcome::Kind::failed))
      return;
    const lock::ReportRun run{global.full_name(once.lock.name), token, *once.period, started, outcome.code};
    if (!holder::reply_as<lock::Updated>(process.ask(lock::Operation(run), global.timeout).run()))
      print_error("the run may be missing from the history of " + once.lock.name +
                  ": the cluster did not confirm it");
  };
  process.add_variables(job_variables(once, 1, once.period->begins));
  return holder::run_locked(process, global, once, hooks).run().code;
}

// The job's other callers are refused if the new record has other options than theirs.
int run_unclaimed_again(LocalProcess& process, const Global& global, holder::ScheduledCall& call,
                        const lock::Period& period) {
  call.set_period(period);
  auto& once = call.once();
  const auto& job = call.job();
  if (const auto& record = job.view.record; record && record->once) {
    once.attempts = record->once->attempts;
    once.on_fail = record->once->on_fail;
    if (once.input.empty() && job.last && job.last->begins == period.begins) once.input = record->once->input;
  }
  if (const auto& last = job.last; last && last->begins >= period.begins && last->begins <= period.latest) {
    if (last->begins >= period.ends)
      return run_earlier_period(process, global, once, job.view.job.has_value());
    if (client::recorded_period(&job.view)) once.replaces = job.view.record->revision;
  }
  return holder::run_once(process, global, once).run().code;
}

}  // namespace

int run_again(const Global& global, const Once& once, const std::string& time) {
  const auto now = wall_millis() / 1000;
  const auto context = "cannot run " + once.lock.name + " again: ";
  LocalProcess process(global);
  holder::ScheduledCall call(process, global, once);
  if (const auto read = call.read_job().run(); !read) return fail(context + read.error());
  const auto& schedule = *call.once().schedule;
  const auto current = schedule.period_at(now);
  const auto& job = call.job();
  // Only a scheduled call may be early. A repair just before the next period must not take its run.
  const bool has_begun = current.begins <= now * 1000 || (job.last && job.last->begins >= current.begins);
  const auto newest = has_begun ? current : schedule.period_from(schedule.last(now), now);
  auto period = newest;
  if (!time.empty()) {
    const auto named = client::named_period(schedule, time);
    if (!named) return fail("--period: " + named.error());
    if (!named->begins_then) {
      print_error("--period: the schedule has no period that begins at " + time + "; using the period of " +
                  iso_time(named->begins, schedule.zone()) + ", which contains it");
    }
    period = schedule.period_from(named->begins, now);
  }
  if (period.begins > newest.begins) {
    return fail(context + "the period " + iso_time(period.begins / 1000, schedule.zone()) +
                " has not begun; name an earlier one with --period");
  }
  // After a clock change, the last of several runs for one scheduled time begins some seconds later.
  if (job.has_same_schedule && job.last->begins > period.begins && job.last->begins < period.ends)
    period.begins = job.last->begins;
  auto claim = client::claim_of(schedule, newest, /*catch_up=*/false, once.grace);
  claim.again = lock::span_of(period);
  call.set_claim(newest, std::move(claim));
  const auto end = holder::run_once(process, global, call.once()).run();
  if (!end.unclaimed) return end.code;
  return run_unclaimed_again(process, global, call, period);
}

}  // namespace lockctl
