// lockctl renew: extends the lease of a detached hold.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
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
  1  The lock is no longer held with this token

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, held, left_ms (if held))";

struct Renew : Hold {
  lock::Millis ttl{0};
};

int execute(const Global& global, const Renew& renew) {
  const lock::Operation operation = lock::Renew{global.full_name(renew.name), renew.token, renew.ttl};
  return request_once(global, {"renew " + renew.name, operation}, [&](const lock::Reply& reply) -> int {
    if (base::holds_alternative<lock::NotHeld>(reply)) {
      return print_not_held(global, renew, renew.title() + ": no longer held");
    }
    const auto* renewed = base::get_if<lock::Renewed>(&reply);
    if (!renewed) return unexpected(reply);
    print_time_left(global, renew, renewed->lease.end - renewed->lease.stamp, "");
    return cli::kYes;
  });
}

struct RenewFlags : HoldFlags {
  std::string ttl;

  void declare(Flags& flags) {
    HoldFlags::declare(flags);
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
