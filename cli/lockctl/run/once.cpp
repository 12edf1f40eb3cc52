// lockctl once: the first caller runs the command, and all callers get its outcome.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <sys/prctl.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "cli/lockctl/run/once_runner.hpp"
#include "cli/lockctl/run/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kOnceHelp = R"help(
  lockctl once build/$(git rev-parse HEAD) -- make     once for a name: the others get the outcome
  lockctl once --every '15 3 * * *' nightly -- ./job   once a period: the line of a crontab on ten machines
  lockctl once --every monday --zone UTC week -- ./w   by the clock of a time zone
  lockctl once --retries 5 --on-fail next job -- ./job a failure is tried again by the next who asks
  lockctl once --input-hash "$(sha256sum <in)" j -- ./j  refused where the same job has another input

The first caller runs the command. The others wait, then print what it printed on standard output (up
to value_bytes, see `lockctl limits`; a cut is said on standard error) and exit with its code. If the
runner dies, the next in line runs, once its lease is over, and sees LOCKD_ATTEMPT=2. The outcome is
kept for --keep; without it for a day, or until a call that comes more than 20 hours after the run
began. --keep, --retries, --on-fail and --input-hash of the first caller bind the job: who comes with
others is refused. `lockctl status NAME --clear` forgets an outcome.

With --every the outcome is that of a period: who calls in the next one runs the job anew. The command
sees when its period begins in LOCKD_PERIOD.

Exit codes: the command's, also where somebody else ran it; 124 no outcome in time, or with -n somebody
runs it now; 122 the hold was lost while the command ran: its result counts for nothing; 120 nobody
knows the outcome: all attempts ended without one, or the cluster was lost before it was recorded;
125 not started, or refused. The record names the program, and its arguments with --show-args only.)help";

using namespace std::chrono_literals;

constexpr std::size_t kKeptBytes = 508 * 1024;  // the most output with which a request still fits a frame
// A job that is requested daily at the same local time must run every day. The margin covers an hour of
// jitter, an hour of daylight saving time and an hour between the callers of one day.
constexpr lock::Millis kFresh = 20h;
// The outcome of a period is kept beyond the next period, so that `status` can show it.
constexpr lock::Millis kKeptLonger = 1h, kKeptLongest = lock::Limits().record_ttl_max;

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

bool is_current(const Once& once) {
  return once.schedule->period_at(wall_now()).begins <= once.period->begins;
}

// Returns the age of an outcome that existed before this request, as text.
std::string age_of(ClusterClient& cluster, const Global& global, const Once& once) {
  const auto finished = cluster.ask(lock::Query(lock::GetStatus{global.full_name(once.lock.name)}), 1s);
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
  return view && view->record ? ", " + format_rounded(view->record->age) + " ago" : "";
}

int replay(ClusterClient& cluster, const Global& global, const Once& once, const lock::OnceEnded& ended,
           bool waited) {
  const auto age = global.quiet || waited ? "" : age_of(cluster, global, once);
  cluster.close();
  print(std::string(ended.output.view()));
  const auto& name = once.lock.name;
  if (ended.state == "lost") {
    return fail(name + ": nobody knows its outcome: all of its " + std::to_string(ended.attempt) +
                    " attempts ended without telling one, the last by " + ended.runner +
                    "; `lockctl status " + name + " --clear` lets it run anew",
                cli::kUnknownOutcome);
  }
  print_notice(global.quiet, name + " was run by " + ended.runner + age + ", attempt " +
                                 std::to_string(ended.attempt) + ": code " + std::to_string(ended.code));
  if (ended.cut) print_error("the output above is not whole: the servers keep no more of it");
  return static_cast<int>(std::clamp<std::int64_t>(ended.code, 0, 255));
}

int run_once(const Global& global, const Once& once) {
  const auto plan = cli::kill_plan(once.lock.ttl, once.kill_after);
  if (!plan) return fail(plan.failure());
  if (const auto found = check_leftovers_found(once.lock); !found) return fail(found.failure());
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure());
  const auto output = OutputCapture::begin(kKeptBytes);
  if (!output) return fail(output.failure());
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const guard::GuardConfig guarded{once.command, plan->kill_after, plan->margin};
  auto guard = guard::start(guarded);
  output.value()->restore();
  if (!guard.started()) return fail(std::string("cannot start a process: ") + std::strerror(errno));

  ClusterClient cluster(endpoints.value(), once.lock.ttl, "once " + once.lock.public_command);
  Signals signals(cluster.io());
  const auto waited = wait_in_queue(cluster, signals, global, once.lock, request_of(global, once));
  const auto* reply = base::get_if<lock::Reply>(&waited.outcome);
  const auto* granted = reply ? base::get_if<lock::Granted>(reply) : nullptr;
  const auto* ended = reply ? base::get_if<lock::OnceEnded>(reply) : nullptr;
  if (granted && !waited.signal) {
    OnceRunner runner(global, once, cluster, {granted->token, granted->attempt, waited.sequence});
    if (once.period && !once.catch_up && !is_current(once)) return runner.decline();
    return runner.run(signals, guard, plan.value(), *output.value());
  }
  if (ended) return replay(cluster, global, once, *ended, waited.queued.has_value());
  const auto result = waited.signal ? AcquireResult(Interrupted{*waited.signal})
                                    : classify_wait(waited, cluster, global, once.lock, false);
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

// Returns the missed periods, oldest first, followed by the current one.
std::vector<lock::Period> wanted_periods(const Global& global, const Once& once) {
  constexpr std::size_t kMissedMax = 100;
  const auto now = wall_now();
  const auto current = once.schedule->period_at(now);
  const auto last = last_period(global, once);
  std::vector<lock::Period> wanted;
  if (last && last->begins > current.latest) {
    print_error(once.lock.name + " was run for a period that is still to come, at " +
                iso_time(last->begins / 1000, once.zone) +
                ", by somebody whose clock is wrong: that counts for nothing");
  } else if (last && once.catch_up) {
    for (auto edge = once.schedule->next(last->begins / 1000); edge && *edge * 1000 < current.begins;
         edge = once.schedule->next(*edge)) {
      if (wanted.size() == kMissedMax) wanted.erase(wanted.begin());
      wanted.push_back(once.schedule->period_from(*edge, now));
    }
  }
  wanted.push_back(current);
  return wanted;
}

// Returns the last non-zero exit code, or 0.
int run_periods(const Global& global, Once once) {
  int code = 0;
  for (const auto& period : wanted_periods(global, once)) {
    once.period = period;
    once.keep = std::min(lock::Millis(2 * (period.ends - period.begins)) + kKeptLonger, kKeptLongest);
    if (const int ended = run_once(global, once); ended != 0) code = ended;
  }
  return code;
}

struct OnceFlags {
  LockedCommandFlags run;
  std::string keep, retries, on_fail = "replay", input_hash, every, zone;
  bool catch_up = false;

  void declare(Flags& flags) {
    run.lock.declare_exclusive(flags, "The runner's lease, renewed while the command runs (15s)");
    run.declare(flags);
    flags.value("--keep", keep, "DUR", "How long the outcome is kept (24h)");
    flags.value("--retries", retries, "N", "How often it may be run again (3)");
    flags.value("--on-fail", on_fail, "next|replay",
                "After a failure: the next caller tries again, or the failure is the outcome (replay)");
    flags.value("--input-hash", input_hash, "H",
                "Of what the job works on: who comes with another is refused");
    flags.value("--every", every, "WHEN",
                "One run a period: a length, day, monday, or '15 3 * * *' as in a crontab");
    flags.value("--zone", zone, "ZONE", "The time zone of --every, such as Europe/Berlin (this machine's)");
    flags.toggle("--catch-up", catch_up, "Runs what was missed as well, the oldest first");
  }

  Action read(const Global& global) const {
    const auto limits = lock::widest_limits(lock::Limits());
    const auto command = run.read("once", global, "a job");
    read_one_of("--on-fail", on_fail, {"next", "replay"});
    if (input_hash.size() > limits.text_bytes)
      throw UsageError("--input-hash: at most 256 bytes: give a hash, such as that of sha256sum");
    const auto kept =
        read_millis("--keep", keep.empty() ? "24h" : keep, lock::Limits().ttl_min, limits.record_ttl_max);
    const auto again =
        retries.empty() ? 3 : read_number<std::uint32_t>("--retries", retries, 0, limits.attempts_max - 1);
    const auto after_failure = on_fail == "next" ? lock::OnFail::next : lock::OnFail::replay;
    Once once{command, kept, again + 1, after_failure, input_hash};
    if (every.empty()) {
      if (catch_up || !zone.empty()) throw UsageError("--zone and --catch-up go with --every");
      if (keep.empty()) once.fresh = kFresh;
      return [global, once] { return run_once(global, once); };
    }
    if (!keep.empty()) throw UsageError("--keep doesn't go with --every: the outcome is that of its period");
    const auto local = find_zone(zone);
    if (!local.ok()) throw UsageError("--zone: " + local.error());
    auto schedule = client::Schedule::parse(every, local.value());
    if (!schedule.ok()) throw UsageError("--every: " + schedule.error());
    once.zone = local.value();
    once.schedule = std::move(schedule).value();
    once.catch_up = catch_up;
    return [global, once] { return run_periods(global, once); };
  }
};

}  // namespace

Verb once_verb() {
  return {.name = "once",
          .about = "Run a command once for all who ask, and tell them its outcome",
          .help = kOnceHelp,
          .declare = declare<OnceFlags>,
          .names_lock = true};
}

}  // namespace lockctl
