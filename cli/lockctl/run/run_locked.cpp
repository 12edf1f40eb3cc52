#include "cli/lockctl/run/run_locked.hpp"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <sys/prctl.h>

#include "cli/common/exit_code.hpp"
#include "cli/common/kill_plan.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/guard.hpp"
#include "cli/lockctl/process/supervisor.hpp"
#include "cli/lockctl/run/acquire_lock.hpp"
#include "cli/lockctl/run/command_environment.hpp"
#include "core/api/refusal_class.hpp"
#include "core/base/duration.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

// At level 1 the end of a broken hold must be confirmed with its token, through a new session since the first
// is closed. From level 2 the Leave confirms it, and a Release would affect the enclosing hold.
void confirm_break(ClusterClient& cluster, const Global& global, const LockedCommand& held,
                   lock::Token token) {
  ClusterClient client(cluster.endpoints(), kSessionTtl, held.verb);
  const auto requested = client.ask(lock::Admin(lock::GetMembers{}), 2s);
  const auto* reply = base::get_if<lock::Reply>(&requested.outcome);
  const auto* members = reply ? base::get_if<lock::Members>(reply) : nullptr;
  if (!members || members->level > base::kLevelFirst) return;
  client.ask(lock::Operation(lock::Release{global.full_name(held.lock.name), token}), 2s);
  client.close();
}

// Returns whether the hold still existed. If the servers are unreachable, they expire the session themselves.
//
// CloseSession is pipelined after the release, so that both take one round trip. If an outer lockctl has the
// same hold, only this entry ends, together with the session.
bool release_hold(ClusterClient& cluster, const Global& global, const LockedCommand& held,
                  const Granted& granted, bool lost) {
  std::optional<client::Finished> released, closed;
  cluster.begin(lock::Operation(lock::Leave{granted.sequence}), 2s,
                [&](const client::Finished& finished) { released = finished; });
  cluster.begin(client::CloseSession{}, 2s, [&](const client::Finished& finished) { closed = finished; });
  while (!released || !closed) {
    if (cluster.io().stopped()) cluster.io().restart();
    cluster.io().run_one();
  }
  if (const auto* reply = base::get_if<lock::Reply>(&released->outcome)) {
    if (!base::holds_alternative<lock::NotHeld>(*reply)) return true;
    confirm_break(cluster, global, held, granted.token);
    return false;
  }
  const bool over = base::holds_alternative<lock::Reply>(closed->outcome);
  if (!over && !lost) {
    print_error("cannot release " + held.lock.title() +
                ": the cluster is unreachable; the lock expires with its " + format_rounded(held.lock.ttl) +
                " lease");
  }
  return true;
}

RunResult finish(const CommandEnd& end, ClusterClient& cluster, const Global& global,
                 const LockedCommand& held, const Granted& granted) {
  // A hold that reaches its maximum time is left to expire. A release would end it cleanly, without its lock
  // delay.
  const bool was_held =
      end.session_expired || end.over_max || release_hold(cluster, global, held, granted, end.lost);
  const int code = code_of(end, global, held);
  if (end.exec_error != 0) return {code};
  if (end.lost) return {code, RunEnd::lost};
  if (!was_held) {
    print_error(held.lock.title() + " was lost: the hold with token " + std::to_string(granted.token.value) +
                    " ended before the command did",
                cli::kLost);
    return {cli::kLost, RunEnd::lost};
  }
  return {code};
}

// An unreachable cluster, an expired session and a full cluster are temporary conditions.
RunEnd end_without(const AcquireResult& acquired) {
  const auto* refused = base::get_if<lock::Refused>(&acquired);
  if (refused && lock::class_of(*refused).is_temporary) return RunEnd::not_reached;
  const bool away = base::holds_alternative<NotReached>(acquired) ||
                    base::holds_alternative<OutcomeUnknown>(acquired) ||
                    base::holds_alternative<SessionLost>(acquired);
  return away ? RunEnd::not_reached : RunEnd::over;
}

}  // namespace

int code_of(const CommandEnd& end, const Global& global, const LockedCommand& held) {
  if (end.exec_error != 0) return code_of_exec_error(held.command.front(), end.exec_error);
  print_leftovers(global.quiet, end, held.lock.title());
  return end.lost ? cli::kLost : exit_code_of_status(end.status);
}

RunResult run_locked(const Global& global, const LockedCommand& requested) {
  const auto plan = cli::kill_plan(requested.lock.ttl, requested.kill_after, requested.lock.request.max_hold);
  if (!plan) return {fail(plan.failure())};
  if (const auto found = check_leftovers_found(requested.lock); !found) return {fail(found.failure())};
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return {fail(endpoints.failure())};
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  auto guard = guard::start({requested.command, plan->kill_after, plan->margin});
  if (!guard.started()) return {fail(std::string("cannot start the guard process: ") + std::strerror(errno))};

  ClusterClient cluster(endpoints.value(), requested.lock.ttl,
                        requested.verb + " " + requested.lock.public_command, requested.lock.shown);
  Signals signals(cluster.io());
  const auto acquired = acquire_lock(cluster, signals, global, requested.lock, std::nullopt);
  const auto* granted = base::get_if<Granted>(&acquired);
  if (!granted) {
    cluster.close();
    return {exit_code_of(acquired, global, requested.lock, /*runs_command=*/true), end_without(acquired)};
  }
  auto held = requested;
  held.lock = held_of(global, requested.lock, *granted);
  // An outer hold may end before this one's --max-hold, so the grace period must fit into the remaining time.
  auto last_plan = plan.value();
  const auto ends = cluster.driver().hold_deadline(granted->token, granted->ends_by);
  if (granted->ends_by && ends) {
    const auto left = std::max<base::Duration>(*ends - net::now(), 1ms);
    if (const auto shorter = cli::kill_plan(held.lock.ttl, std::nullopt, left))
      last_plan = std::min(last_plan, shorter.value(),
                           [](const auto& a, const auto& b) { return a.kill_after < b.kill_after; });
  }
  const SupervisorConfig config{held.lock.title(), held.lock.ttl,
                                last_plan,         held.warn_when_lost,
                                global.quiet,      held.lock.request.max_hold.value_or(lock::Millis(0))};
  const auto deadline = [&] { return cluster.driver().hold_deadline(granted->token, granted->ends_by); };
  const auto at_longest = [&] { return deadline() < cluster.driver().session_deadline(); };
  Supervisor supervisor({cluster.io(), deadline, at_longest}, signals, guard, config);
  cluster.driver().on_lost([&](lock::Token token, const std::string& why) {
    if (token == granted->token) supervisor.taken(why);
  });
  const auto end =
      supervisor.run(command_environment(global, cluster, held.lock, granted->token, granted->slots));
  cluster.driver().on_lost({});
  // A Ctrl-C or Ctrl-\ that arrives after the command has ended must still end the enclosing script or loop.
  std::optional<int> late;
  signals.handle([&](const Signal& signal) {
    if (signal.number == SIGINT || signal.number == SIGQUIT) late = signal.number;
  });
  auto held_end = finish(end, cluster, global, held, *granted);
  if (late) held_end = {ended_by(*late)};
  return held_end;
}

}  // namespace lockctl
