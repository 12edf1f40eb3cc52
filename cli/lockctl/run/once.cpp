// lockctl once: the first caller runs the command, and all callers get its outcome.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <sys/prctl.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/guesses.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "cli/lockctl/run/once_runner.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "core/holder/periods.hpp"

namespace lockctl {
namespace {

constexpr const char* kOnceHelp = R"help(
The first caller runs the command. Other callers with the same NAME wait for it, print its recorded
standard output and exit with its exit code. Output beyond value_bytes (see `lockctl limits`) is
truncated, with a warning. If the caller that runs the command dies, the next waiter runs it again
after the lease expires.

The result is kept for --keep. Without --keep it is kept for 24 hours, but a call more than 20 hours
after the run started runs the job again. `lockctl status NAME --clear` deletes the result.

With --every, the job runs once in each period. WHEN is a duration such as 1h; hour, day, week,
month, year or a weekday; or five crontab fields.

All callers must use the same --keep, --retries, --on-fail and --input-hash as the first one. The
status record shows the name of the program, but not its arguments unless --show-args is given.

Examples:
  # Build each commit once; other callers get the result
  lockctl once build/$(git rev-parse HEAD) -- make

  # Run a nightly job once, from the crontabs of several machines
  lockctl once --every '15 3 * * *' nightly -- ./job

  # Run once a week; the week starts on Monday at 00:00 UTC
  lockctl once --every monday --zone UTC weekly -- ./report

  # Let the next caller retry after a failure, at most five times
  lockctl once --retries 5 --on-fail next import -- ./import

  # Refuse a caller whose input differs from that of the first
  lockctl once --input-hash "$(sha256sum <data.csv)" import -- ./import

Exit codes:
  The exit code of the command, even if another caller ran it, or:
  120  Outcome unknown: no attempt recorded a result, or the cluster became unreachable
  121  Deadlock
  122  The lock was lost while the command ran, so its result was not accepted
  123  The endpoints belong to different clusters
  124  No result within -w, or with -n the job is running elsewhere; -E changes this code
  125  The command was not started: usage error, refused request or unreachable cluster
  126  The command is not executable
  127  The command was not found

Environment:
  The command gets the same variables as under `lockctl run`, and:
  LOCKD_ATTEMPT  The number of this attempt, starting at 1
  LOCKD_PERIOD   With --every: the start of the period, such as 2026-12-20T03:15:00+01:00)help";

using namespace std::chrono_literals;

constexpr std::size_t kKeptBytes = 508 * 1024;  // the most output with which a request still fits a frame
// A job that is requested daily at the same local time must run every day. The margin covers an hour of
// jitter, an hour of daylight saving time and an hour between the callers of one day.
constexpr lock::Millis kFresh = 20h;

lock::Once request_of(const Global& global, const Once& once) {
  return {global.full_name(once.lock.name),
          once.keep,
          once.attempts,
          once.on_fail,
          once.input,
          !once.lock.no_wait,
          once.lock.request.note,
          once.period,
          once.fresh};
}

client::WallSeconds wall_now() {
  return std::chrono::duration_cast<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

// Returns the age of an outcome that existed before this request, as text.
std::string age_of(ClusterClient& cluster, const Global& global, const Once& once) {
  const auto finished = cluster.ask(lock::Query(lock::GetStatus{global.full_name(once.lock.name)}), 1s);
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
  return view && view->record ? " " + format_rounded(view->record->age) + " ago" : "";
}

int replay(ClusterClient& cluster, const Global& global, const Once& once, const lock::OnceEnded& ended,
           bool waited) {
  const auto age = global.quiet || waited ? "" : age_of(cluster, global, once);
  cluster.close();
  print_unescaped(std::string(ended.output.view()));
  const auto& name = once.lock.name;
  if (ended.state == "lost") {
    return fail(name + ": outcome unknown: attempt " + std::to_string(ended.attempt) + ", by " +
                    ended.runner +
                    ", was the last one allowed and recorded no result; to run the job again, use `" +
                    status_command(global, name) + " --clear`",
                cli::kUnknownOutcome);
  }
  print_notice(global.quiet, name + " was run by " + ended.runner + age + " (attempt " +
                                 std::to_string(ended.attempt) + ", exit code " + std::to_string(ended.code) +
                                 ")");
  if (ended.cut) print_error("the replayed output is truncated: the servers did not store all of it");
  return static_cast<int>(std::clamp<std::int64_t>(ended.code, 0, 255));
}

int run_once(const Global& global, const Once& once) {
  const auto plan = holder::kill_plan(once.lock.ttl, once.kill_after);
  if (!plan) return fail(plan.failure());
  if (const auto found = check_leftovers_found(once.lock); !found) return fail(found.failure());
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure());
  const auto output = OutputCapture::begin(kKeptBytes);
  if (!output) return fail(output.failure());
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const guard::GuardConfig guarded{once.command, plan.value()};
  auto guard = guard::start(guarded);
  output.value()->restore();
  if (!guard.started()) return fail(std::string("cannot start the guard process: ") + std::strerror(errno));

  ClusterClient cluster(endpoints.value(), once.lock.ttl, "once " + once.lock.public_command);
  Signals signals(cluster.io());
  const auto waited = wait_in_queue(cluster, signals, global, once.lock, request_of(global, once));
  if (waited.verdict == holder::Verdict::granted) {
    OnceRunner runner(global, once, cluster, waited);
    if (once.period && holder::is_skipped(*once.schedule, wall_now(), *once.period, once.catch_up))
      return runner.decline();
    return runner.run(signals, guard, plan.value(), *output.value());
  }
  if (const auto* ended = holder::reply_as<lock::OnceEnded>(waited.outcome))
    return replay(cluster, global, once, *ended, waited.queued.has_value());
  const auto result = describe_wait(waited, cluster, global, once.lock);
  cluster.close();
  return exit_code_of(result, global, once.lock, /*runs_command=*/true);
}

// Returns the last period that is known to have run.
std::optional<lock::Period> last_period(const Global& global, const Once& once) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return std::nullopt;
  ClusterClient cluster(endpoints.value(), once.lock.ttl, "once");
  const auto finished =
      cluster.ask(lock::Query(lock::GetStatus{global.full_name(once.lock.name)}), global.timeout);
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
  return view && view->record && view->record->once ? view->record->once->period : std::nullopt;
}

// Returns the last non-zero exit code, or 0.
int run_periods(const Global& global, Once once) {
  const auto now = wall_now();
  const auto last = last_period(global, once);
  const auto wanted = holder::wanted_periods(*once.schedule, now, last, once.catch_up);
  if (wanted.ignores_last) {
    print_error(once.lock.name + ": ignoring a result for the future period " +
                iso_time(last->begins / 1000, once.zone) +
                "; check the clocks of the machines that run this job");
  }
  int code = 0;
  for (const auto& period : wanted.periods) {
    once.period = period;
    once.keep = holder::keep_of(period);
    if (const int ended = run_once(global, once); ended != 0) code = ended;
  }
  return code;
}

int run_job(const Global& global, const Once& once) {
  print_name_hints(global, once.lock);
  return once.schedule ? run_periods(global, once) : run_once(global, once);
}

struct OnceFlags {
  LockedCommandFlags run;
  std::string keep, retries, on_fail = "replay", input_hash, every, zone;
  bool catch_up = false;

  void declare(Flags& flags) {
    flags.value("--every", every, "WHEN", "Run once per period: 1h, day, monday or '15 3 * * *'");
    run.lock.declare_exclusive(flags, LockedCommandFlags::kTtlAbout);
    flags.section("Result options");
    flags.value("--keep", keep, "DURATION", "Keep the result for this long (default: 24h)");
    flags.value("--retries", retries, "N", "Allow this many attempts after the first (default: 3)");
    flags.value("--on-fail", on_fail, "next|replay",
                "Let the next caller retry a failure, or replay it (default: replay)");
    flags.value("--input-hash", input_hash, "HASH",
                "Hash of the job's input; callers with another are refused");
    flags.section("Schedule options");
    flags.value("--zone", zone, "ZONE", "Time zone of --every, such as Europe/Berlin (default: local)");
    flags.toggle("--catch-up", catch_up, "Also run the missed periods, oldest first (at most 100)");
    run.declare(flags);
  }

  Action read(const Global& global) const {
    const auto limits = lock::widest_limits(lock::Limits());
    read_one_of("--on-fail", on_fail, {"next", "replay"});
    if (input_hash.size() > limits.text_bytes)
      throw UsageError(
          "--input-hash: the value is longer than 256 bytes; use a hash, for example from sha256sum");
    const auto kept =
        read_millis("--keep", keep.empty() ? "24h" : keep, lock::Limits().ttl_min, limits.record_ttl_max);
    const auto again =
        retries.empty() ? 3 : read_number<std::uint32_t>("--retries", retries, 0, limits.attempts_max - 1);
    const auto after_failure = on_fail == "next" ? lock::OnFail::next : lock::OnFail::replay;
    Once once{{}, kept, again + 1, after_failure, input_hash};
    if (every.empty()) {
      if (catch_up || !zone.empty()) throw UsageError("--zone and --catch-up require --every");
      if (keep.empty()) once.fresh = kFresh;
    } else {
      read_schedule(once);
    }
    static_cast<LockedCommand&>(once) = run.read("once", global, "a job");
    return [global, once] { return run_job(global, once); };
  }

  void read_schedule(Once& once) const {
    if (!keep.empty())
      throw UsageError("--keep cannot be used with --every: the result is kept for its period");
    const auto local = find_zone(zone);
    if (!local.ok()) throw UsageError("--zone: " + local.error());
    auto schedule = client::Schedule::parse(every, local.value());
    if (!schedule.ok()) {
      const auto hint = hint_for_period(every);
      throw UsageError("--every: " + (hint ? "invalid period '" + every + "'; " + *hint : schedule.error()));
    }
    once.zone = local.value();
    once.schedule = std::move(schedule).value();
    once.catch_up = catch_up;
  }
};

}  // namespace

Verb once_verb() {
  return {.name = "once",
          .about = "Run a command once and share its result with all callers",
          .help = kOnceHelp,
          .declare = declare<OnceFlags>,
          .names_lock = true};
}

}  // namespace lockctl
