// lockctl check: tests whether a hold still exists.
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kCheckHelp = R"(
Test whether a lock is still held with a token or by an owner, and print the time left on its lease.
The script that has acquired the lock, and its commands, need neither.

Examples:
  # Publish only if the lock is still held
  lockctl check deploy --token 41 && ./publish

Exit codes:
  0    The lock is held with this token or owner
  1    The lock is no longer held with this token or owner
  125  The lock is held by this owner in another account; `lockctl status --held` ignores accounts

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, held, left_ms (if held; null without expiry))";

struct Check : Hold {
  lock::Consistency consistency;
};

int execute(const Global& global, const Check& check) {
  const auto doing = "check " + check.name;
  const auto send = [&](const Hold& hold, const lock::EntryList&, ClusterClient& cluster) {
    const lock::Query query = lock::CheckHold{global.full_name(hold.name), hold.token};
    return report_lease(global, hold, {doing, query, {}, check.consistency}, cluster);
  };
  return with_token(global, check, doing, send);
}

struct CheckFlags : HoldFlags {
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    HoldFlags::declare(flags);
    declare_owner(flags);
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    const auto read_consistency = consistency.read();
    return action_for(global, Check{HoldFlags::read(global), read_consistency});
  }
};

}  // namespace

Verb check_verb() {
  return {.name = "check",
          .about = "Test whether a lock is still held",
          .help = std::string(kCheckHelp) + "\n" + kConsistencyHelp,
          .declare = declare<CheckFlags>,
          .names_lock = true};
}

}  // namespace lockctl
