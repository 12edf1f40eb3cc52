#include "cli/lockctl/run/wait_reports.hpp"

#include <algorithm>
#include <string>

#include "cli/common/printable.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/endless_hold.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/run/blocker.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "core/base/duration.hpp"
#include "core/base/variant.hpp"
#include "core/client/acquire_result.hpp"
#include "core/holder/verbs/lock_request.hpp"

namespace lockctl {
namespace {

// Formats one line per link of the cycle. The first link is the caller's request.
std::vector<std::string> describe_deadlock(const Global& global, const LockOptions& options,
                                           const lock::Deadlock& refused) {
  const auto& cycle = refused.cycle;
  if (cycle.size() <= 1) {
    const auto held = cycle.empty() ? options.title() : global.short_name(cycle.front().waits_for);
    return {"deadlock: cannot acquire " + options.title() + " because the caller already holds " + held +
            "; a shared lock cannot be upgraded, so release it first"};
  }
  std::vector<std::string> lines{"deadlock: cannot acquire " + options.title() +
                                 " because these clients wait for each other:"};
  for (std::size_t i = 0; i < cycle.size(); ++i) {
    // The servers put a placeholder, which is not a valid name, in place of a name that the caller may not
    // see.
    const auto link = lock::check_name(cycle[i].waits_for)
                          ? cycle[i].who + (i == 0 ? " (this request)" : "") + " waits for " +
                                global.short_name(cycle[i].waits_for)
                          : "a client waits for a lock that this account has no permission to see";
    lines.push_back("  " + link + (i + 1 == cycle.size() ? ", which the first client holds" : ""));
  }
  return lines;
}

std::string see_also(const Global& global, const LockOptions& options, const std::string& name) {
  return "; see `" +
         (options.is_for_members() ? command_for(global, "pool ls", options.name)
                                   : status_command(global, name)) +
         "`";
}

std::string advice_on(ClusterClient& cluster, const Global& global, const Blocker& blocker) {
  const auto& endless = blocker.endless.value();
  const auto query = query_for_acquirer(blocker.full_name, endless);
  const auto acquirer =
      query ? describe_acquirer(cluster.ask(*query, std::chrono::milliseconds(500)).outcome) : "";
  return advice_on_endless_hold(global, blocker.full_name, endless, acquirer);
}

// Describes what blocked the request when it gave up, from the current status of the names if possible.
// `holder` is the blocker in the last reply, and `known` is the description that follows from that reply.
std::string blocker_suffix(ClusterClient& cluster, const Global& global, const LockOptions& options,
                           const std::string& holder, const std::string& known) {
  if (global.quiet) return "";
  const auto blocker = find_blocker(cluster, global, options, holder);
  const auto reason = blocker ? text_of(*blocker) : known;
  return (reason.empty() ? "" : ": " + reason) +
         (blocker && blocker->endless ? "; " + advice_on(cluster, global, *blocker)
                                      : see_also(global, options, blocker ? blocker->name : options.name));
}

std::string blocker_suffix(ClusterClient& cluster, const Global& global, const LockOptions& options,
                           const Acquired& waited) {
  if (!waited.queued) return "";
  const auto& holder = waited.queued->holder;
  return blocker_suffix(cluster, global, options, holder, holder.empty() ? "" : "held by " + holder);
}

// Returns the rest of the message for a request that did not wait any longer.
std::string why_not_in_time(const Acquired& waited, ClusterClient& cluster, const Global& global,
                            const LockOptions& options) {
  const auto result = client::interpret_acquire(waited.outcome, waited.queued);
  if (const auto* held = base::get_if<lock::Held>(&result)) {
    return blocker_suffix(cluster, global, options, held->holder,
                          "held for " + format_rounded(held->held_for) + " by " + held->holder);
  }
  if (base::holds_alternative<client::Blocked>(result))
    return blocker_suffix(cluster, global, options, "", client::Blocked::kMessage);
  if (const auto* superseded = base::get_if<lock::Superseded>(&result)) {
    const bool is_newest = options.request.queueing == lock::Queueing(lock::Newest{});
    return ": a newer request from " + superseded->by + " replaced this one (" +
           (is_newest ? "--queue newest" : "--preempt") + ")" + see_also(global, options, options.name);
  }
  const auto* limited = base::get_if<client::RateLimited>(&result);
  return (options.wait ? " within " + base::format_duration(*options.wait) : " in time") +
         blocker_suffix(cluster, global, options, waited) + (limited ? "; " + limited->quota.text() : "");
}

}  // namespace

std::string why_too_late(const LockOptions& options) {
  if (options.preempts)
    return options.not_acquired() + ": its hold ended before lockctl could use it; `lockctl audit` shows why";
  return options.not_acquired() +
         ": it was granted, but the hold ended before lockctl could use it; if the " +
         "servers or this machine are slow, use a longer lease (-t)";
}

std::vector<std::string> explain_wait(const Acquired& acquired, ClusterClient& cluster, const Global& global,
                                      const LockOptions& options) {
  using holder::Verdict;
  const auto* refused = holder::reply_as<lock::Refused>(acquired.outcome);
  const auto cannot = "cannot acquire " + options.title() + ": ";
  switch (acquired.verdict) {
    case Verdict::blocked:
    case Verdict::timed_out:
    case Verdict::rate_limited:
      return {options.not_acquired() + why_not_in_time(acquired, cluster, global, options)};
    case Verdict::too_late:
      return {why_too_late(options)};
    case Verdict::not_reached:
      return {why_not_reached(cluster.endpoints(),
                              std::min(global.timeout, options.wait.value_or(global.timeout)))};
    case Verdict::deadlock:
      if (refused) return {"deadlock: " + cannot + refused->text()};
      return describe_deadlock(global, options, *holder::reply_as<lock::Deadlock>(acquired.outcome));
    case Verdict::not_held:
      return {cannot + "not held with token " + std::to_string(options.shown->value) + "; see `" +
              status_command(global, options.name) + "`"};
    default:
      return {};
  }
}

void report_not_granted(const Acquired& acquired, const Global& global, const LockOptions& options,
                        int code) {
  using holder::Verdict;
  if (acquired.verdict == Verdict::interrupted) return;
  for (const auto& line : acquired.explanation)
    holder::is_not_in_time(acquired) ? print_notice(global.quiet, line) : print_error(line, code);
  if (!acquired.explanation.empty()) return;
  const auto cannot = "cannot acquire " + options.title() + ": ";
  if (acquired.verdict == Verdict::outcome_unknown) {
    print_error("outcome unknown: the cluster became unreachable while acquiring " + options.title() +
                    "; if the lock was granted, it expires with its lease",
                code);
  } else if (acquired.verdict == Verdict::session_lost) {
    print_error(cannot + "the session expired while waiting; try again", code);
  } else if (const auto* refused = holder::reply_as<lock::Refused>(acquired.outcome)) {
    fail(*refused, code, cannot);
  } else if (const auto* reply = base::get_if<lock::Reply>(&acquired.outcome)) {
    print_error(cannot + "unexpected reply from the server: " + lock::name_of(*reply), code);
  }
}

void report_key_held(ClusterClient& cluster, const Global& global, const LockOptions& options) {
  auto why = "key " + options.name + " was not acquired";
  if (options.wait) why += " within " + base::format_duration(*options.wait);
  why += ": another client has set it";
  const lock::Query query = lock::GetKeys{lock::only(global.full_name(options.name))};
  const auto read = cluster.ask(query, global.timeout);
  if (const auto* found = holder::reply_as<lock::Keys>(read.outcome); found && !found->keys.empty()) {
    const auto& view = found->keys.front();
    why += " to '" + cli::printable(view.value.view().substr(0, 100)) + "'";
    if (view.left) why += "; it expires in " + format_rounded(*view.left);
  }
  print_notice(global.quiet, why);
}

}  // namespace lockctl
