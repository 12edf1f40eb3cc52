// lockctl renew: extends the lease of a detached hold.
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kRenewHelp = R"(
Extend the lease of a lock that `lockctl acquire` took. A renewal never shortens the lease.

Examples:
  # Keep the lock for at least ten more minutes
  lockctl renew deploy --token 41 -t 10m

Exit codes:
  0  The lease was renewed
  1  The lock is no longer held with this token or owner

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, held, left_ms (if held))";

struct Renew : Hold {
  lock::Millis ttl{0};
};

int execute(const Global& global, const Renew& renew) {
  return with_token(global, renew, [&](const Hold& hold, const lock::EntryList&) {
    const lock::Operation operation = lock::Renew{global.full_name(hold.name), hold.token, renew.ttl};
    return report_lease(global, hold, {"renew " + hold.name, operation});
  });
}

struct RenewFlags : HoldFlags {
  std::string ttl;

  void declare(Flags& flags) {
    HoldFlags::declare(flags);
    declare_owner(flags);
    flags.value("-t,--ttl", ttl, "DURATION", "New lease, counted from now (default: 60s)");
  }
  Action read(const Global& global) const {
    const auto length = read_ttl(ttl, "60s", lock::widest_limits(lock::Limits()).ttl_max);
    return action_for(global, Renew{HoldFlags::read(global), length});
  }
};

}  // namespace

Verb renew_verb() {
  return {.name = "renew",
          .about = "Extend the lease of an acquired lock",
          .help = kRenewHelp,
          .declare = declare<RenewFlags>,
          .names_lock = true};
}

}  // namespace lockctl
