#include "cli/lockctl/process/loss_messages.hpp"

#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/duration.hpp"

namespace lockctl {

std::string loss_message(const LossContext& context, const holder::Notice& notice) {
  using Kind = holder::Notice::Kind;
  const auto& lock = context.lock;
  const auto work = "the " + context.work;
  const auto lost = [&](const std::string& why) {
    return lock + " was lost: " + why +
           (context.continues ? "; " + work + " continues without the lock" : "");
  };
  const auto max_hold =
      "--max-hold" + (context.max_hold ? " " + base::format_duration(*context.max_hold) : "");
  switch (notice.kind) {
    case Kind::taken:
      return lost(notice.why);
    case Kind::session_expired:
      return lost("the session expired");
    case Kind::lease_ends_soon:
      return lock + " could not be renewed in time; the lease expires in " + format_rounded(notice.left) +
             " unless a server replies";
    case Kind::max_hold_ends_soon:
      return lock + " reaches its " + max_hold + " in " + format_rounded(notice.left);
    case Kind::lease_expired:
      return lost("the lease expired before it could be renewed");
    case Kind::max_hold_reached:
      return lost(max_hold + " reached");
    case Kind::renewed:
      return lock + " has been renewed after all, and no other client has held it";
    case Kind::terminating_for_lease:
      return lock + " could not be renewed in time; terminating " + work + " before the " +
             format_rounded(context.ttl) + " lease expires";
    case Kind::terminating_for_max_hold:
      return lock + ": " + max_hold + " is nearly reached; terminating " + work;
    case Kind::killed:
      return work + " did not exit after SIGTERM; sent SIGKILL";
    case Kind::stuck:
      return "cannot stop " + std::to_string(notice.processes) + " of the processes of " + work +
             " (another user's, or blocked on a device or a file server); " + lock +
             " stays taken until they end, as long as the servers can be reached";
    case Kind::guard_killed:
      break;
  }
  return "the guard process was killed, so " + work + " was terminated too";
}

}  // namespace lockctl
