#include "cli/lockctl/run/once_call.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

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
          once.period ? wall_millis() : 0};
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

// The servers compare schedules as text. If the first caller of the period has another name for the same
// zone, this repeats the request with that caller's text.
QueueWait request_run(ClusterClient& cluster, Signals& signals, const Global& global, const Once& once) {
  auto request = request_of(global, once);
  auto waited = wait_in_queue(cluster, signals, global, once.lock, request);
  if (!request.period || !holder::reply_as<lock::Refused>(waited.outcome)) return waited;
  const auto status = cluster.ask(lock::Query(lock::GetStatus{request.name}), global.timeout);
  const auto stored = stored_period(holder::reply_as<lock::NameView>(status.outcome));
  if (!stored || stored->schedule == request.period->schedule ||
      !once.schedule->explains(*stored, net::find_zone))
    return waited;
  request.period->schedule = stored->schedule;
  return wait_in_queue(cluster, signals, global, once.lock, request);
}

}  // namespace

std::optional<lock::Period> stored_period(const lock::NameView* view) {
  return view && view->record && view->record->once ? view->record->once->period : std::nullopt;
}

int run_once(const Global& global, const Once& once) {
  const auto plan = holder::kill_plan(once.lock.ttl, once.kill_after);
  if (!plan) return fail(plan.failure());
  if (const auto found = check_leftovers_found(once.lock); !found) return fail(found.failure());
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure());
  const auto output = OutputCapture::begin(kKeptBytes);
  if (!output) return fail(output.failure());
  auto guard = start_guard(once, plan.value());
  output.value()->restore();
  if (!guard.started()) return fail(std::string("cannot start the guard process: ") + std::strerror(errno));

  ClusterClient cluster(endpoints.value(), once.lock.ttl, "once " + once.lock.public_command);
  if (const auto code = once.replaces ? clear_outcome(cluster, global, once) : std::nullopt) return *code;
  Signals signals(cluster.io());
  const auto waited = request_run(cluster, signals, global, once);
  if (waited.verdict == holder::Verdict::granted) {
    OnceRunner runner(global, once, cluster, waited);
    if (once.period &&
        client::is_skipped(*once.schedule, wall_millis() / 1000, *once.period, once.catch_up || once.again))
      return runner.decline();
    return runner.run(signals, guard, plan.value(), *output.value());
  }
  if (const auto* ended = holder::reply_as<lock::OnceEnded>(waited.outcome))
    return replay(cluster, global, once, *ended, waited.queued.has_value());
  const auto result = describe_wait(waited, cluster, global, once.lock);
  cluster.close();
  return exit_code_of(result, global, once.lock, /*runs_command=*/true);
}

}  // namespace lockctl
