#include "cli/lockctl/run/once_reports.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/job_text.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/time_zone.hpp"
#include "cli/lockctl/run/wait_reports.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "core/schedule/periods.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// Returns --every and --zone as the user has typed them, and what they mean. Requires a schedule.
std::string typed_schedule(const Once& once) {
  const auto& typed = once.typed;
  return "--every " + cli::shell_word(typed.every) +
         (typed.zone.empty() ? "" : " --zone " + cli::shell_word(typed.zone)) + " ('" +
         once.schedule->text() + "')";
}

// Returns the age of an outcome that existed before this request, as text.
std::string age_of(ClusterClient& cluster, const Global& global, const Once& once) {
  const auto finished = cluster.ask(lock::Query(lock::GetStatus{global.full_name(once.lock.name)}), 1s);
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
  return view && view->record ? " " + format_rounded(view->record->age) + " ago" : "";
}

void replay(ClusterClient& cluster, const Global& global, const Once& once, const lock::OnceEnded& ended,
            bool waited, bool may_cut_output) {
  // Without a revision, the status record is that of another period.
  const bool has_record = static_cast<bool>(ended.revision);
  const auto age = global.quiet || waited || !has_record ? "" : age_of(cluster, global, once);
  const auto runner = ended.runner.empty() ? "another caller" : ended.runner;
  if (!ended.cut || may_cut_output) print_unescaped(std::string(ended.output.view()));
  const auto& name = once.lock.name;
  if (ended.warning.size() != 0) {
    print_notice(/*quiet=*/false, "warning: when " + name + " was run by " + runner + ", " +
                                      std::string(ended.warning.view()));
  }
  const auto how_to_repeat =
      "; to run the job again, use " +
      (has_record && !once.schedule ? "`" + status_command(global, name) + " --clear`" : "--again");
  if (ended.state == "lost") {
    return print_error(name + ": outcome unknown: attempt " + std::to_string(ended.attempt) + ", by " +
                           runner + ", was the last one allowed and recorded no result" + how_to_repeat,
                       cli::kUnknownOutcome);
  }
  if (ended.cut && !may_cut_output) {
    return print_error(name + " was run by " + runner + " with exit code " + std::to_string(ended.code) +
                           ", but its output " +
                           (has_record ? "was too large to be stored (see value_bytes in `lockctl limits`)"
                                       : "is no longer stored") +
                           "; let the job write to a file, or add >/dev/null to get only its exit code",
                       cli::kFailed);
  }
  const bool has_failed = ended.code != 0;
  print_notice(global.quiet, name + " was run by " + runner + age + " (attempt " +
                                 std::to_string(ended.attempt) + ", exit code " + std::to_string(ended.code) +
                                 ")" + (has_record ? "" : "; its output is not stored") +
                                 (has_failed ? how_to_repeat : ""));
  if (ended.cut && has_record && ::isatty(STDOUT_FILENO) == 1)
    print_error("the replayed output is truncated: the servers did not store all of it");
}

// The servers name the fields of a request, and the user knows only the flags.
lock::Refused in_terms_of_flags(lock::Refused refused, const Once& once) {
  if (refused.arguments.size() != 4) return refused;
  std::string &option = refused.arguments[1], &stored = refused.arguments[2], &own = refused.arguments[3];
  const auto use = [&](const char* flag, const std::string& typed) {
    option = flag;
    own = typed.empty() ? "the default " + own : cli::shell_word(typed);
  };
  if (option == "attempts") {
    for (auto* count : {&stored, &own})
      *count = std::to_string(base::parse_integer<std::int64_t>(*count).value_or(1) - 1);
    use("--retries", once.typed.retries);
  } else if (option == "keep" && !once.schedule) {
    use("--keep", once.typed.keep);
  } else if (option == "on-fail") {
    use("--on-fail", once.typed.on_fail);
  } else if (option == "schedule") {
    stored = "'" + stored + "'";
    own = typed_schedule(once);
  }
  return refused;
}

const char* after_interruption(const Once& once, const lock::Granted& granted) {
  if (once.claim && once.claim->again) return "its period stays as it was before this rerun";
  return granted.attempt < once.attempts ? "the next caller will run it"
                                         : "that was its last attempt, so its outcome is lost";
}

// The other causes have been reported already.
void report_missing_result(const Global& global, const Once& once, const lock::Granted& granted,
                           const holder::CommandOutcome& outcome) {
  using Kind = holder::CommandOutcome::Kind;
  if (outcome.kind == Kind::output_unread) {
    print_error("interrupted before the output of the command was read; the result was not recorded",
                cli::kUnknownOutcome);
  } else if (outcome.kind == Kind::interrupted || outcome.kind == Kind::crashed) {
    const char* what = outcome.kind == Kind::crashed ? " was killed by SIGKILL; " : " was interrupted; ";
    print_notice(global.quiet, once.lock.name + what + after_interruption(once, granted));
  }
}

}  // namespace

bool is_output_dispensable() {
  struct stat output {
  }, null{};
  return ::isatty(STDOUT_FILENO) == 1 ||
         (::fstat(STDOUT_FILENO, &output) == 0 && ::stat("/dev/null", &null) == 0 &&
          S_ISCHR(output.st_mode) && output.st_rdev == null.st_rdev);
}

void report_job_not_run(ClusterClient& cluster, const Global& global, const Once& once,
                        const holder::Acquired& waited, int code) {
  if (const auto* ended = holder::reply_as<lock::OnceEnded>(waited.outcome))
    return replay(cluster, global, once, *ended, waited.queued.has_value(), is_output_dispensable());
  const auto* refused = holder::reply_as<lock::Refused>(waited.outcome);
  const auto is_refused = [&](lock::Code reason) { return refused != nullptr && refused->code == reason; };
  if (waited.verdict == holder::Verdict::period_ended) {
    print_error(once.lock.name + ": skipped because its period ended while it waited for an earlier run; " +
                    "use --catch-up to run it anyway",
                cli::kNotInTime);
  } else if (is_refused(lock::Code::once_input_differs) || is_refused(lock::Code::once_had_no_input)) {
    fail(*refused, code, "--input-hash " + cli::shell_word(once.input) + ": ");
  } else if (lock::is_refused_for(lock::kZoneOption, refused)) {
    print_error(once.lock.name + " runs in the time zone " + refused->arguments[2] + ", not " +
                    refused->arguments[3] + "; use that zone, or change it after `" +
                    command_for(global, "jobs", once.lock.name) + " --remove`",
                code);
  } else if (lock::is_refused_for(lock::kNewerScheduleOption, refused)) {
    print_error(once.lock.name + " has changed to the schedule '" + refused->arguments[2] +
                    "', and this machine still has the former one, " + typed_schedule(once) +
                    "; update this machine's line, or change the job back by calling it once with --declare; "
                    "if the job has several lines, give each line every --every",
                code);
  } else if (is_refused(lock::Code::once_option_differs)) {
    fail(in_terms_of_flags(*refused, once), code, "cannot acquire " + once.lock.title() + ": ");
  } else if (is_refused(lock::Code::bad_lock_delay)) {
    fail(*refused, code, "--retry-delay: ");
  } else if (is_refused(lock::Code::job_paused)) {
    print_notice(global.quiet, once.lock.name + " is paused, so it was skipped; see `" +
                                   command_for(global, "jobs", once.lock.name) + "`");
  } else {
    report_not_granted(waited, global, once.lock, code);
  }
}

void report_job_result(ClusterClient& cluster, const Global& global, const Once& once,
                       const lock::Granted& granted, const holder::JobResult& result,
                       const holder::CommandOutcome& outcome) {
  using Kind = holder::JobResult::Kind;
  const auto& name = once.lock.name;
  const auto exited = name + " exited with code " + std::to_string(outcome.code);
  if (result.cut_at) {
    print_notice(global.quiet, "only the first " + std::to_string(*result.cut_at) +
                                   " bytes of the output are stored for other callers");
  }
  if (const auto* stored = holder::reply_as<lock::OnceFinished>(result.outcome);
      stored && stored->is_unlisted) {
    print_error(name +
                " is not in the list of jobs, so no alert covers it; the limit of jobs or a quota of " +
                "records may have been reached, or the job was removed while it ran");
  }
  switch (result.kind) {
    case Kind::no_result:
      return report_missing_result(global, once, granted, outcome);
    case Kind::too_late:
      return print_error(
          name + " was lost before the result was recorded; another caller may run the job again",
          cli::kLost);
    case Kind::refused:
      if (const auto* why = holder::reply_as<lock::Refused>(result.outcome)) {
        fail(*why, cli::kUnknownOutcome, exited + ", but the result was not recorded: ");
        return;
      }
      return print_error(std::string("unexpected reply from the server: ") +
                             lock::name_of(base::get<lock::Reply>(result.outcome)),
                         cli::kUnknownOutcome);
    case Kind::unknown:
      return print_error(exited + ", but it is unknown whether the result was recorded: " +
                             why_not_reached(cluster.endpoints(), global.timeout),
                         cli::kUnknownOutcome);
    case Kind::left_for_retry:
      return print_notice(global.quiet, once.retry_delay > 0ms
                                            ? exited + "; the next attempt follows in " +
                                                  base::format_duration(once.retry_delay)
                                            : name + " failed; the next caller will retry it");
    case Kind::stored:
      break;
  }
}

void report_other_schedule(const Once& once, const lock::Period& last) {
  print_error(once.lock.name + " last ran for " + iso_time(last.begins / 1000, once.schedule->zone()) +
              " by the schedule '" + last.schedule + "', which differs from this machine's " +
              typed_schedule(once) +
              "; a run by this schedule changes the job, which then refuses the former one");
}

// Cron reads the five fields of its line in the machine's zone, whatever the job's zone is.
void report_call_in_other_zone(const Once& once, bool is_next_call_meant) {
  const auto& schedule = *once.schedule;
  if (!schedule.declares_time() || once.again || once.declares) return;
  const auto zone = find_zone("");
  if (!zone.ok()) return;
  const auto now = wall_millis() / 1000;
  const auto of_cron = schedule.in_zone(zone.value());
  const auto call = is_next_call_meant ? of_cron.next(now) : now;
  if (client::is_scheduled_call(schedule, call) || !client::is_scheduled_call(of_cron, call)) return;
  print_notice(/*quiet=*/false, "a call by '" + once.typed.every + "' in this machine's time zone comes " +
                                    format_rounded(std::chrono::seconds(call - schedule.last(call))) +
                                    " after that time in the job's zone, " + schedule.zone().name +
                                    "; see \"Time zones\" in docs/once.md");
}

void report_future_period(const Once& once, const lock::Period& last) {
  print_error(once.lock.name + " has run for the future period " +
              iso_time(last.begins / 1000, once.schedule->zone()) +
              "; either this machine's clock is slow, or that of another one was fast");
}

}  // namespace lockctl
