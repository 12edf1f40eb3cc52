#include "cli/lockctl/run/once_call.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "core/base/parse_integer.hpp"
#include "core/schedule/periods.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kKeptBytes = 508 * 1024;  // the most output with which a request still fits a frame
constexpr base::Duration kOutageTimeout = 5min;

lock::Once request_of(const Global& global, const Once& once) {
  return {global.full_name(once.lock.name),
          once.keep,
          once.attempts,
          once.on_fail,
          once.input,
          !once.lock.no_wait,
          once.lock.request.note,
          once.period,
          once.fresh,
          once.period ? wall_millis() : 0,
          once.claim,
          once.lock.request.max_hold};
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
  // Without a revision, the status record is that of another period.
  const bool has_record = static_cast<bool>(ended.revision);
  const auto age = global.quiet || waited || !has_record ? "" : age_of(cluster, global, once);
  const auto runner = ended.runner.empty() ? "another caller" : ended.runner;
  cluster.dismiss();
  print_unescaped(std::string(ended.output.view()));
  const auto& name = once.lock.name;
  if (ended.warning.size() != 0) {
    print_notice(/*quiet=*/false, "warning: when " + name + " was run by " + runner + ", " +
                                      std::string(ended.warning.view()));
  }
  const auto how_to_repeat =
      "; to run the job again, use " +
      (has_record && !once.schedule ? "`" + status_command(global, name) + " --clear`" : "--again");
  if (ended.state == "lost") {
    return fail(name + ": outcome unknown: attempt " + std::to_string(ended.attempt) + ", by " + runner +
                    ", was the last one allowed and recorded no result" + how_to_repeat,
                cli::kUnknownOutcome);
  }
  const bool has_failed = ended.code != 0;
  print_notice(global.quiet, name + " was run by " + runner + age + " (attempt " +
                                 std::to_string(ended.attempt) + ", exit code " + std::to_string(ended.code) +
                                 ")" + (has_record ? "" : "; its output is not stored") +
                                 (has_failed ? how_to_repeat : ""));
  if (ended.cut && has_record)
    print_error("the replayed output is truncated: the servers did not store all of it");
  // A client of the HTTP API can store any number.
  return has_failed ? static_cast<int>(std::clamp<std::int64_t>(ended.code, 1, 255)) : 0;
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
    own = once.typed_schedule();
  }
  return refused;
}

// Deletes the outcome that `--again` replaces. Returns the exit code if that fails.
std::optional<int> clear_outcome(ClusterClient& cluster, const Global& global, const Once& once) {
  const lock::ClearStatus request{global.full_name(once.lock.name), once.replaces};
  const auto outcome = cluster.ask(lock::Operation(request), global.timeout).outcome;
  if (holder::reply_as<lock::StatusCleared>(outcome)) return std::nullopt;
  cluster.close();
  const auto context = "cannot run " + once.lock.name + " again: ";
  if (const auto* refused = holder::reply_as<lock::Refused>(outcome))
    return fail(*refused, cli::kFailed, context);
  if (!holder::has_reply(outcome))
    return fail(context + why_not_reached(cluster.endpoints(), global.timeout));
  return fail(context + "its result has just changed; see `" + status_command(global, once.lock.name) + "`");
}

// The servers compare schedules as text. If the first caller of the period spells the same schedule
// differently, this repeats the request with that caller's text.
QueueWait request_run(ClusterClient& cluster, Signals& signals, const Global& global, const Once& once) {
  auto request = request_of(global, once);
  std::function<bool()> has_period_ended;
  if (once.period && !once.catch_up && !once.again)
    has_period_ended = [&] {
      return client::is_skipped(*once.schedule, wall_millis() / 1000, *once.period, false);
    };
  auto waited = wait_in_queue(cluster, signals, global, once.lock, request, has_period_ended);
  const auto* refused = holder::reply_as<lock::Refused>(waited.outcome);
  if (!request.period || !refused || refused->code != lock::Code::once_option_differs) return waited;
  const auto status = cluster.ask(lock::Query(lock::GetStatus{request.name}), global.timeout);
  const auto stored = client::recorded_period(holder::reply_as<lock::NameView>(status.outcome));
  if (!stored || stored->schedule == request.period->schedule ||
      !once.schedule->explains(*stored, net::find_zone))
    return waited;
  request.period->schedule = stored->schedule;
  return wait_in_queue(cluster, signals, global, once.lock, request, has_period_ended);
}

base::Result<Captures> begin_captures(const Once& once) {
  auto output = OutputCapture::begin(STDOUT_FILENO, kKeptBytes);
  if (!output) return output.failure();
  if (!once.keeps_errors) return Captures{std::move(output).value(), nullptr};
  auto errors = OutputCapture::begin(STDERR_FILENO, lock::kErrorOutputBytes);
  if (errors) return Captures{std::move(output).value(), std::move(errors).value()};
  output.value()->restore();
  return errors.failure();
}

CallEnd end_without_run(const QueueWait& waited, ClusterClient& cluster, const Global& global,
                        const Once& once) {
  if (const auto* ended = holder::reply_as<lock::OnceEnded>(waited.outcome))
    return {replay(cluster, global, once, *ended, waited.queued.has_value()), true};
  const auto* refused = holder::reply_as<lock::Refused>(waited.outcome);
  auto result = describe_wait(waited, cluster, global, once.lock);
  cluster.close();
  if (waited.verdict == holder::Verdict::period_ended) return {report_skipped_period(once)};
  if (refused &&
      (refused->code == lock::Code::once_input_differs || refused->code == lock::Code::once_had_no_input))
    return {fail(*refused, cli::kFailed, "--input-hash " + cli::shell_word(once.input) + ": ")};
  if (refused && refused->code == lock::Code::once_option_differs) result = in_terms_of_flags(*refused, once);
  if (once.claim && client::lacks_period_state(refused)) return {.code = cli::kFailed, .unclaimed = *refused};
  if (refused == nullptr || refused->code != lock::Code::job_paused)
    return {exit_code_of(result, global, once.lock, /*runs_command=*/true)};
  print_notice(global.quiet, once.lock.name + " is paused, so it was skipped; see `" +
                                 command_for(global, "jobs", once.lock.name) + "`");
  return {cli::kYes};
}

}  // namespace

Global with_outage_timeout(const Global& global, const Once& once) {
  Global patient = global;
  if (!once.schedule || once.lock.no_wait || global.origins.contains("timeout")) return patient;
  const auto now = wall_millis();
  const lock::Millis left(once.period.value_or(once.schedule->period_at(now / 1000)).ends - now);
  const auto wanted = std::chrono::floor<lock::Millis>(once.lock.wait.value_or(kOutageTimeout));
  patient.timeout = std::max<base::Duration>(
      global.timeout, std::chrono::floor<std::chrono::seconds>(std::min(wanted, left)));
  return patient;
}

CallEnd run_once(const Global& global, const Once& once) {
  const auto plan = holder::kill_plan(once.lock.ttl, once.kill_after, once.lock.request.max_hold);
  if (!plan) return {fail(plan.failure())};
  if (const auto found = check_leftovers_found(once.lock); !found) return {fail(found.failure())};
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return {fail(endpoints.failure())};
  const auto captures = begin_captures(once);
  if (!captures) return {fail(captures.failure())};
  auto guard = start_guard(once, plan.value());
  captures->output->restore();
  if (captures->errors) captures->errors->restore();
  if (!guard.started()) return {fail(std::string("cannot start the guard process: ") + std::strerror(errno))};

  ClusterClient cluster(endpoints.value(), once.lock.ttl, "once " + once.lock.public_command);
  if (const auto code = once.replaces ? clear_outcome(cluster, global, once) : std::nullopt) return {*code};
  Signals signals(cluster.io());
  const Global patient = with_outage_timeout(global, once);
  const auto waited = request_run(cluster, signals, patient, once);
  if (waited.verdict != holder::Verdict::granted) return end_without_run(waited, cluster, patient, once);
  OnceRunner runner(global, once, cluster, waited);
  if (once.period && waited.grant.granted.waited &&
      client::is_skipped(*once.schedule, wall_millis() / 1000, *once.period, once.catch_up || once.again))
    return {runner.skip()};
  return runner.run(signals, guard, plan.value(), captures.value());
}

}  // namespace lockctl
