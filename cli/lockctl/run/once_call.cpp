#include "cli/lockctl/run/once_call.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <unistd.h>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "core/schedule/periods.hpp"
#include "net/zone/zone_database.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kKeptBytes = 508 * 1024;  // the most output with which a request still fits a frame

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
  cluster.close();
  print_unescaped(std::string(ended.output.view()));
  const auto& name = once.lock.name;
  if (ended.state == "lost") {
    return fail(name + ": outcome unknown: attempt " + std::to_string(ended.attempt) + ", by " + runner +
                    ", was the last one allowed and recorded no result; to run the job again, use " +
                    (has_record ? "`" + status_command(global, name) + " --clear`" : "--again"),
                cli::kUnknownOutcome);
  }
  print_notice(global.quiet, name + " was run by " + runner + age + " (attempt " +
                                 std::to_string(ended.attempt) + ", exit code " + std::to_string(ended.code) +
                                 ")" + (has_record ? "" : "; its output is not stored"));
  if (ended.cut && has_record)
    print_error("the replayed output is truncated: the servers did not store all of it");
  return static_cast<int>(std::clamp<std::int64_t>(ended.code, 0, 255));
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
  auto waited = wait_in_queue(cluster, signals, global, once.lock, request);
  const auto* refused = holder::reply_as<lock::Refused>(waited.outcome);
  if (!request.period || !refused || refused->code != lock::Code::once_option_differs) return waited;
  const auto status = cluster.ask(lock::Query(lock::GetStatus{request.name}), global.timeout);
  const auto stored = client::recorded_period(holder::reply_as<lock::NameView>(status.outcome));
  if (!stored || stored->schedule == request.period->schedule ||
      !once.schedule->explains(*stored, net::find_zone))
    return waited;
  request.period->schedule = stored->schedule;
  return wait_in_queue(cluster, signals, global, once.lock, request);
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
  const auto result = describe_wait(waited, cluster, global, once.lock);
  cluster.close();
  if (once.claim && client::lacks_period_state(refused)) return {.code = cli::kFailed, .unclaimed = *refused};
  if (refused == nullptr || refused->code != lock::Code::job_paused)
    return {exit_code_of(result, global, once.lock, /*runs_command=*/true)};
  print_notice(global.quiet, once.lock.name + " is paused, so it was skipped; see `" +
                                 command_for(global, "jobs", once.lock.name) + "`");
  return {cli::kYes};
}

}  // namespace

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
  const auto waited = request_run(cluster, signals, global, once);
  if (waited.verdict != holder::Verdict::granted) return end_without_run(waited, cluster, global, once);
  OnceRunner runner(global, once, cluster, waited);
  if (once.period && waited.grant.granted.waited &&
      client::is_skipped(*once.schedule, wall_millis() / 1000, *once.period, once.catch_up || once.again))
    return {runner.skip()};
  return runner.run(signals, guard, plan.value(), captures.value());
}

}  // namespace lockctl
