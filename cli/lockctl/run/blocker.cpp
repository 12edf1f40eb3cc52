#include "cli/lockctl/run/blocker.hpp"

#include <algorithm>

#include "cli/lockctl/output/diagnostics.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;

Blocker blocker_of(const lock::Holder& holder, const Global& global, const LockOptions& options,
                   const lock::NameView& view) {
  Blocker blocker;
  if (options.locks.size() > 1) blocker.name = global.short_name(view.name);
  blocker.holder = holder.who;
  blocker.note = holder.note;
  blocker.others = view.holder_count - 1;
  blocker.since = net::now() - holder.held_for;
  blocker.ahead = view.ahead;
  return blocker;
}

}  // namespace

Blocker blocker_in(const Global& global, const LockOptions& options, const lock::NameView& view) {
  if (!view.holders.empty()) return blocker_of(view.holders.front(), global, options, view);
  Blocker blocker;
  if (options.locks.size() > 1) blocker.name = global.short_name(view.name);
  if (view.blocked_for) blocker.blocked_until = net::now() + *view.blocked_for;
  blocker.ahead = view.ahead;
  return blocker;
}

std::string text_of(const Blocker& blocker) {
  const auto now = net::now();
  const auto name = blocker.name.empty() ? "" : blocker.name + " is ";
  if (blocker.holder.empty()) {
    if (!blocker.blocked_until) return name + "held by nobody";
    return name + "given to nobody for another " +
           format_rounded(std::max<base::Duration>(*blocker.blocked_until - now, 0ms)) +
           ", after an unclean end, a break or a recovery";
  }
  return name + "held for " + format_rounded(now - blocker.since) + " by " + blocker.holder +
         (blocker.others > 0 ? " and " + std::to_string(blocker.others) + " more" : "") +
         (blocker.note.empty() ? "" : " (note: " + blocker.note + ")");
}

std::string identity_of(const Blocker& blocker) {
  return blocker.name + '\n' + blocker.holder + '\n' + blocker.note + '\n' +
         (blocker.ahead ? std::to_string(*blocker.ahead) : "");
}

std::optional<Blocker> find_blocker(ClusterClient& cluster, const Global& global, const LockOptions& options,
                                    const std::string& holder) {
  std::optional<Blocker> found;
  const auto until = net::now() + std::min<base::Duration>(global.timeout, 500ms);
  for (const auto& wanted : options.locks) {
    const auto left = until - net::now();
    if (left <= 0ms) break;
    const auto finished = cluster.ask(lock::Query(lock::GetStatus{global.full_name(wanted.name)}), left);
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    const auto* view = reply ? base::get_if<lock::NameView>(reply) : nullptr;
    if (!view) break;
    const auto its = std::ranges::find(view->holders, holder, &lock::Holder::who);
    if (its != view->holders.end()) return blocker_of(*its, global, options, *view);
    if (!found && !view->holders.empty()) found = blocker_in(global, options, *view);
  }
  return found;
}

}  // namespace lockctl
