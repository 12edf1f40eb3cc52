#include "cli/lockctl/run/acquire_lock.hpp"

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/pool.hpp"
#include "core/api/refusal_class.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/client/acquire_result.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

lock::Acquire request_of(const Global& global, const LockOptions& options,
                         std::optional<lock::Millis> detached) {
  lock::Acquire request = options.request;
  for (const auto& wanted : options.locks)
    request.locks.push_back({global.full_name(wanted.name), wanted.mode});
  request.wait = !options.no_wait;
  request.detached = detached;
  request.any = options.any;
  return request;
}

// Formats one line per link of the cycle. The first link is the caller's request.
Deadlock deadlock(const Global& global, const LockOptions& options, const lock::Deadlock& refused) {
  const auto& cycle = refused.cycle;
  if (cycle.size() <= 1) {
    const auto held = cycle.empty() ? options.title() : global.short_name(cycle.front().waits_for);
    return {{"deadlock: cannot acquire " + options.title() + " because the caller already holds " + held +
             "; a shared lock cannot be upgraded, so release it first"}};
  }
  Deadlock out{
      {"deadlock: cannot acquire " + options.title() + " because these clients wait for each other:"}};
  for (std::size_t i = 0; i < cycle.size(); ++i) {
    // The servers put a placeholder, which is not a valid name, in place of a name that the caller may not
    // see.
    const auto link = lock::check_name(cycle[i].waits_for)
                          ? cycle[i].who + (i == 0 ? " (this request)" : "") + " waits for " +
                                global.short_name(cycle[i].waits_for)
                          : "a client waits for a lock that this account has no permission to see";
    out.lines.push_back("  " + link + (i + 1 == cycle.size() ? ", which the first client holds" : ""));
  }
  return out;
}

// Returns true if only the end of the owner's own hold could free the name.
bool waits_for_itself(const lock::Refused& refused) {
  return refused.code == lock::Code::holds_as_lock || refused.code == lock::Code::holds_as_once;
}

bool is_reachable(ClusterClient& cluster, const Global& global) {
  const auto within = std::min<base::Duration>(global.timeout, 1s);
  const auto health = cluster.ask(lock::Query(lock::GetHealth{}), within);
  return base::holds_alternative<lock::Reply>(health.outcome);
}

// Describes what blocked the request when it gave up, from the current status of the names if possible.
// `holder` is the blocker in the last reply, and `known` is the description that follows from that reply.
std::string blocker_suffix(ClusterClient& cluster, const Global& global, const LockOptions& options,
                           const QueueWait& waited, const std::string& holder, const std::string& known) {
  if (global.quiet || waited.signal) return "";
  const auto blocker = find_blocker(cluster, global, options, holder);
  const auto reason = blocker ? text_of(*blocker) : known;
  return (reason.empty() ? "" : ": " + reason) + "; see `" +
         status_command(global, blocker ? blocker->name : options.name) + "`";
}

std::string blocker_suffix(ClusterClient& cluster, const Global& global, const LockOptions& options,
                           const QueueWait& waited) {
  if (!waited.queued) return "";
  const auto& holder = waited.queued->holder;
  return blocker_suffix(cluster, global, options, waited, holder, holder.empty() ? "" : "held by " + holder);
}

}  // namespace

AcquireResult classify_wait(const QueueWait& waited, ClusterClient& cluster, const Global& global,
                            const LockOptions& options, bool leaves_something) {
  const auto not_reached = [&]() -> AcquireResult {
    return NotReached{why_not_reached(cluster.endpoints(),
                                      std::min(global.timeout, options.wait.value_or(global.timeout)))};
  };
  const auto not_acquired = [&](const std::string& how) -> AcquireResult {
    return NotInTime{options.not_acquired() + how};
  };
  const auto late = [&](bool reached) {
    return not_acquired(
        (options.wait ? " within " + base::format_duration(*options.wait) : " in time") +
        (reached ? blocker_suffix(cluster, global, options, waited) : ": no server has replied yet"));
  };
  // The wait has ended, perhaps after a very short time, so one more request checks whether the cluster is
  // reachable.
  const bool wait_expired =
      options.wait && !waited.silent && (waited.reached || is_reachable(cluster, global));
  const auto timed_out = [&] {
    return (waited.reached && !waited.silent) || wait_expired ? late(waited.reached) : not_reached();
  };
  using Result = AcquireResult;
  return base::visit(
      base::Overload{
          [](const lock::Granted& g) -> Result {
            return Granted{g.token, g.ends_by, g.entries, {}, g.names, g.slots};
          },
          [&](const lock::Held& held) {
            return not_acquired(
                blocker_suffix(cluster, global, options, waited, held.holder,
                               "held for " + format_rounded(held.held_for) + " by " + held.holder));
          },
          [&](client::Blocked) {
            return not_acquired(
                blocker_suffix(cluster, global, options, waited, "", client::Blocked::kMessage));
          },
          [&](const client::WaitExpired& wait) { return wait.is_confirmed ? late(true) : timed_out(); },
          [&](const client::RateLimited& limited) {
            Result result = timed_out();
            if (auto* timeout = base::get_if<NotInTime>(&result)) timeout->why += "; " + limited.quota.text();
            return result;
          },
          [&](const lock::Superseded& s) {
            return not_acquired(": a newer request from " + s.by +
                                " replaced this one (--queue newest); see `" +
                                status_command(global, options.name) + "`");
          },
          [&](const lock::Deadlock& cycle) -> Result { return deadlock(global, options, cycle); },
          [&](const lock::Refused& refused) -> Result {
            if (!waits_for_itself(refused)) return refused;
            return Deadlock{{"deadlock: cannot acquire " + options.title() + ": " + refused.text()}};
          },
          [](const lock::SessionExpired&) -> Result { return SessionLost{}; },
          // A hold that is bound to the session ends with it, so nothing remains.
          [&](client::Unknown) -> Result {
            if (wait_expired && (!waited.reached || !leaves_something)) return late(waited.reached);
            const bool nothing = !waited.reached || (waited.silent && !leaves_something);
            return nothing ? not_reached() : OutcomeUnknown{};
          },
          [](client::UnexpectedReply reply) -> Result {
            return Refused{std::string("unexpected reply from the server: ") + reply.kind};
          }},
      client::interpret_acquire(waited.outcome, waited.queued));
}

LockOptions held_of(const Global& global, const LockOptions& requested, const Granted& granted) {
  LockOptions held = requested;
  if (granted.names.empty()) return held;
  held.locks.clear();
  for (const auto& name : granted.names)
    held.locks.push_back({global.short_name(name), requested.locks.front().mode});
  held.name = held.locks.front().name;
  held.any = 0;
  held.pattern.clear();
  return held;
}

AcquireResult acquire_lock(ClusterClient& cluster, Signals& signals, const Global& global,
                           const LockOptions& requested, std::optional<lock::Millis> detached) {
  LockOptions options = requested;
  if (!requested.pattern.empty()) {
    auto pool = find_pool(cluster, global, requested);
    if (const auto* refused = base::get_if<lock::Refused>(&pool)) return *refused;
    if (const auto* none = base::get_if<NoPool>(&pool))
      return none->reached ? AcquireResult(Refused{none->why}) : NotReached{none->why};
    options = base::get<LockOptions>(std::move(pool));
  }
  // A caller that gives a token wants exactly that hold, and not a later one.
  if (options.shown) {
    const lock::Query check = lock::CheckHold{global.full_name(options.name), *options.shown};
    const auto stands = cluster.ask(check, global.timeout);
    const auto* reply = base::get_if<lock::Reply>(&stands.outcome);
    if (reply && base::holds_alternative<lock::NotHeld>(*reply))
      return Refused{"not held with token " + std::to_string(options.shown->value) + "; see `" +
                     status_command(global, options.name) + "`"};
  }
  const auto waited = wait_in_queue(cluster, signals, global, options, request_of(global, options, detached));
  auto acquired = classify_wait(waited, cluster, global, options, detached.has_value());
  if (auto* granted = base::get_if<Granted>(&acquired)) {
    granted->sequence = waited.sequence;
    // The request was for all names that match the pattern.
    for (const auto& wanted : options.locks) {
      if (!requested.pattern.empty() && options.any == 0)
        granted->names.push_back(global.full_name(wanted.name));
    }
  }
  if (!waited.signal) return acquired;
  // An outer lockctl of the same owner keeps its hold.
  bool released = !base::holds_alternative<OutcomeUnknown>(acquired);
  if (base::holds_alternative<Granted>(acquired)) {
    const auto left = cluster.ask(lock::Operation(lock::Leave{waited.sequence}), 2s);
    released = base::holds_alternative<lock::Reply>(left.outcome);
  }
  // A detached hold outlives the session, so a signal must not hide that one may exist.
  if (detached && !released) return OutcomeUnknown{};
  return Interrupted{*waited.signal};
}

int exit_code_of(const AcquireResult& acquired, const Global& global, const LockOptions& options,
                 bool runs_command) {
  return base::visit(base::Overload{[](const Granted&) -> int { return cli::kYes; },
                                    [&](const NotInTime& late) {
                                      print_notice(global.quiet, late.why);
                                      return options.timeout_code;
                                    },
                                    [&](const NotReached& absent) {
                                      return fail(absent.why, runs_command ? cli::kFailed : cli::kNotInTime);
                                    },
                                    [&](const OutcomeUnknown&) -> int {
                                      return fail(
                                          "outcome unknown: the cluster became unreachable while acquiring " +
                                              options.title() +
                                              "; if the lock was granted, it expires with its lease",
                                          cli::kUnknownOutcome);
                                    },
                                    [&](const Refused& refused) {
                                      return fail("cannot acquire " + options.title() + ": " + refused.why,
                                                  runs_command ? cli::kFailed : cli::kUsage);
                                    },
                                    [&](const lock::Refused& refused) {
                                      const auto& its = lock::class_of(refused);
                                      return fail(refused, runs_command ? its.run_exit_code : its.exit_code,
                                                  "cannot acquire " + options.title() + ": ");
                                    },
                                    [&](const SessionLost&) {
                                      return fail("cannot acquire " + options.title() +
                                                  ": the session expired while waiting; try again");
                                    },
                                    [&](const Deadlock& refused) -> int {
                                      for (const auto& line : refused.lines)
                                        print_error(line, cli::kDeadlock);
                                      return cli::kDeadlock;
                                    },
                                    [](const Interrupted& by) -> int { return ended_by(by.signal); }},
                     acquired);
}

}  // namespace lockctl
