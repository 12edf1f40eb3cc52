// lockctl once: the first caller runs the command, and all callers get its outcome.
#include <algorithm>
#include <array>

#include "cli/common/join.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/command_options.hpp"
#include "cli/lockctl/run/local_process.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "cli/lockctl/run/once_again.hpp"
#include "cli/lockctl/run/once_preview.hpp"
#include "cli/lockctl/run/time_zone.hpp"
#include "cli/lockctl/run/verbs.hpp"
#include "core/holder/verbs/scheduled_call.hpp"
#include "core/schedule/named_period.hpp"

namespace lockctl {
namespace {

constexpr const char* kOnceHelp = R"help(
The first caller runs the command. Other callers with the same NAME wait for it, print its recorded
standard output and exit with its exit code. If that output exceeds value_bytes (see `lockctl
limits`), they print nothing and exit with 125, unless theirs is a terminal or /dev/null.

If the caller that runs the command dies, the next waiter runs it again after the lease expires. If
SIGKILL ends only the command, as the out-of-memory killer does, the next waiter runs it at once.
With --again or an explicit --on-fail, that is a failure with code 137. A run that --max-hold stops
is a failure with code 122. With --retry-delay, the cluster keeps the attempts that far apart, and
every caller stays until there is a final result.

The result is kept for --keep. Without --keep it is kept for 24 hours, but a call more than 20 hours
after the run started runs the job again. `lockctl status NAME --clear` deletes the result.

With --every, the job runs once in each period. WHEN is a duration such as 1h, counted in UTC;
hour, day, week, month, year or a weekday; a word such as @daily; or five crontab fields. For a
job with several crontab lines, give each line an --every for every line. A job keeps the time zone
of its first caller, and a caller with another --zone is refused. A new schedule replaces the job's,
and a caller with a former one is refused until the new one has missed a period.
Without -n or --timeout, such a call waits for an unreachable cluster as long as its -w, or else for
five minutes, but not beyond its period.

--again runs a period even if it has run already. TIME is a value of LOCKD_PERIOD, or a date or time
such as 2026-12-20 or 2026-12-20T03:15 in the job's time zone. The job keeps its options, and the
rerun has only the --max-hold and --keep-stderr that you give it.

--dry-run and --declare run nothing, and need no command. --dry-run also stores nothing. It exits
with 0, or with 125, 126 or 127 if the real call would. --declare lists a new job, which is late if
no machine calls it in the next period. With a former schedule, it lets the job change back at once.

While a job is paused (`lockctl jobs NAME --pause`), its callers skip it and exit with 0, unless
their period already has a result.

All callers must use the same --keep, --retries, --on-fail and --input-hash as the first one. The
status record shows the name of the program, but not its arguments unless --show-args is given.

Examples:
  # Build each commit once; other callers get the result
  lockctl once build/$(git rev-parse HEAD) -- make

  # Tell the caller that has uploaded (0) from those that got its result (10)
  lockctl once --not-run-code 10 upload -- ./upload

  # Run a nightly job once, from the crontabs of several machines
  lockctl once --every '15 3 * * *' nightly -- ./job

  # Check that line before it goes into a crontab
  lockctl once --every '15 3 * * *' --dry-run nightly -- ./job

  # Repeat the run of 20 December by hand
  lockctl once --every '15 3 * * *' --again --period 2026-12-20 nightly -- ./job

  # Run once a week; the week starts on Monday at 00:00 UTC
  lockctl once --every monday --zone UTC weekly -- ./report

  # Retry a failure after a minute, at most five times
  lockctl once --retries 5 --retry-delay 1m import -- ./import

  # Refuse a caller whose input differs from that of the first
  lockctl once --input-hash "$(sha256sum <data.csv)" import -- ./import

Exit codes:
  The exit code of the command, even if another caller ran it, or:
  120  Outcome unknown: no attempt recorded a result, or the cluster became unreachable
  121  Deadlock
  122  The lock was lost while the command ran, or the run has reached --max-hold
  123  The endpoints belong to different clusters
  124  No result within -w or within the period, or with -n the job is running elsewhere; -E changes
       this code
  125  The command was not started: usage error, refused request or unreachable cluster; or its
       output could not be written, or was not stored whole
  126  The command is not executable
  127  The command was not found
  130, 143  SIGINT or SIGTERM came first, so the run does not count, even if the command succeeded

Environment:
  The command gets the same variables as under `lockctl run`, and:
  LOCKD_ATTEMPT  The number of this attempt, starting at 1
  LOCKD_PERIOD   With --every: the start of the period, such as 2026-12-20T03:15:00+01:00

JSON output:
  With --dry-run: name, schedule, period_begins_ms, period_ends_ms, next_ms, would_run, reason)help";

// A job that is requested daily at the same local time must run every day. The margin covers an hour of
// jitter, an hour of daylight saving time and an hour between the callers of one day.
constexpr lock::Millis kFresh = std::chrono::hours(20);

int run_job(const Global& global, const Once& once, const std::string& period, bool is_dry_run,
            int not_run_code) {
  if (once.schedule && once.schedule->is_length() && !once.typed.zone.empty()) {
    print_hint(global.quiet,
               "--zone does not move the periods of `--every " + once.typed.every +
                   "`, which are counted in UTC; use hour, day, week or crontab fields instead");
  }
  print_name_hints(global, once.lock);
  if (is_dry_run) return preview_job(global, once);
  if (once.again) return run_again(global, once, period);
  LocalProcess process(global);
  if (once.retry_delay > lock::Millis(0) && !once.declares) {
    if (const auto begun = process.retry_streams().begin(!is_output_dispensable()); !begun)
      return fail(begun.failure());
  }
  const int code = once.schedule ? holder::ScheduledCall(process, global, once).run_periods().run()
                                 : holder::run_once(process, global, once).run().code;
  process.retry_streams().finish();
  return code == 0 && !process.has_run_command() ? not_run_code : code;
}

struct OnceFlags {
  LockedCommandFlags run;
  std::string keep, retries, retry_delay, on_fail, input_hash, zone, period, grace, not_run_code;
  std::vector<std::string> lines;
  bool catch_up = false, again = false, keep_stderr = false, dry_run = false, declares = false;

  void declare(Flags& flags) {
    flags.values("--every", lines, "WHEN",
                 "Run once per period: 1h, day, monday or '15 3 * * *'; repeatable");
    run.lock.declare_exclusive(flags, LockedCommandFlags::kTtlAbout);
    flags.value("--max-hold", run.lock.max_hold, "DURATION", "Stop a run so that it ends within this time");
    flags.section("Result options");
    flags.value("--keep", keep, "DURATION", "Keep the result for this long (default: 24h)");
    flags.value("--retries", retries, "N", "Allow this many attempts after the first (default: 3)");
    flags.value("--retry-delay", retry_delay, "DURATION",
                "Retry after this pause, and stay for the final result; implies --on-fail next");
    flags.value("--on-fail", on_fail, "next|replay",
                "Let the next caller retry a failure, or replay it (default: replay)");
    flags.value("--input-hash", input_hash, "HASH",
                "Hash of the job's input; callers with another are refused");
    flags.value("--not-run-code", not_run_code, "CODE",
                "Exit with CODE instead of 0 if this call has not run the command");
    flags.section("Schedule options");
    flags.value("--zone", zone, "ZONE",
                "Time zone of --every, such as Europe/Berlin (default: the job's, or local)");
    flags.toggle("--catch-up", catch_up, "Also run the missed periods, oldest first (at most 100)");
    flags.value("--grace", grace, "DURATION",
                "The job is late if a run has not begun this long into its period");
    flags.toggle("--keep-stderr", keep_stderr, "Keep the last lines of standard error with a failed run");
    flags.toggle("--again", again, "Run a period by hand, even if it has run already");
    flags.value("--period", period, "TIME", "Date or time of the period for --again (default: now)");
    flags.toggle("--dry-run", dry_run, "Show the period, the next starts and whether the job would run");
    flags.toggle("--declare", declares, "List the job without running it, so that it can be late");
    run.declare(flags);
  }

  Action read(const Global& global) const {
    const auto limits = lock::widest_limits(lock::Limits());
    if (!on_fail.empty()) read_one_of("--on-fail", on_fail, {"next", "replay"});
    if (input_hash.size() > limits.text_bytes)
      throw UsageError(
          "--input-hash: the value is longer than 256 bytes; use a hash, for example from sha256sum");
    const auto kept =
        read_millis("--keep", keep.empty() ? "24h" : keep, lock::Limits().ttl_min, limits.record_ttl_max);
    const auto retry_count =
        retries.empty() ? 3 : read_number<std::uint32_t>("--retries", retries, 0, limits.attempts_max - 1);
    const bool retries_failure = on_fail.empty() ? !retry_delay.empty() : on_fail == "next";
    const auto after_failure = retries_failure ? lock::OnFail::next : lock::OnFail::replay;
    Once once{{}, kept, retry_count + 1, after_failure, input_hash};
    once.typed = {keep, retries, on_fail, cli::join(lines, "; "), zone};
    if (!retry_delay.empty())
      once.retry_delay = read_millis("--retry-delay", retry_delay, lock::Millis(1), limits.lock_delay_max);
    if (!period.empty() && !again) throw UsageError("--period requires --again");
    if (again && catch_up) throw UsageError("--again runs one period and cannot be used with --catch-up");
    if (std::ranges::count(std::array{again, dry_run, declares}, true) > 1)
      throw UsageError("--again, --dry-run and --declare exclude each other");
    if (once.typed.every.empty()) {
      if (dry_run || declares) throw UsageError("--dry-run and --declare require --every");
      if (again)
        throw UsageError(
            "--again requires --every; to repeat another job, use `lockctl status NAME --clear`");
      if (catch_up || !zone.empty()) throw UsageError("--zone and --catch-up require --every");
      if (!grace.empty() || keep_stderr) throw UsageError("--grace and --keep-stderr require --every");
      if (keep.empty()) once.fresh = kFresh;
    } else {
      read_schedule(once);
    }
    static_cast<LockedCommand&>(once) = read_command(global);
    const int code = not_run_code.empty() ? 0 : read_number<int>("--not-run-code", not_run_code, 1, 255);
    if (code != 0 && (again || dry_run || declares))
      throw UsageError("--not-run-code cannot be used with --again, --dry-run or --declare");
    Action action = [global, once, period = period, is_dry_run = dry_run, code] {
      return run_job(global, once, period, is_dry_run, code);
    };
    return again || dry_run || declares || code != 0 ? action : action_with_call(once, action);
  }

  // A call that runs nothing needs no command.
  LockedCommand read_command(const Global& global) const {
    auto flags = run;
    const bool has_command = !flags.command.arguments.empty() || !flags.command.shell_line.empty();
    if (declares || (dry_run && !has_command)) flags.command = {{declares ? "--declare" : "/bin/sh"}, ""};
    return flags.read("once", global, "a job");
  }

  void read_schedule(Once& once) const {
    if (!keep.empty())
      throw UsageError("--keep cannot be used with --every: the result is kept for its period");
    const auto local = find_zone(zone);
    if (!local.ok()) throw UsageError("--zone: " + local.error());
    auto schedule = client::Schedule::parse(once.typed.every, local.value());
    if (!schedule.ok()) throw UsageError("--every: " + schedule.error());
    if (const auto unknown = unknown_zone_setting();
        !unknown.empty() && zone.empty() && !schedule->is_length())
      throw UsageError("TZ names the unknown time zone '" + unknown +
                       "'; install tzdata, correct TZ or use --zone");
    if (!period.empty()) {
      const auto named = client::named_period(schedule.value(), period);
      if (!named.ok()) throw UsageError("--period: " + named.error());
    }
    if (!grace.empty()) once.grace = read_millis("--grace", grace, lock::Millis(0), std::chrono::days(366));
    once.keeps_errors = keep_stderr;
    once.again = again;
    once.declares = declares;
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
