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
  lockctl renew deploy --token 41 -t 10m    ten minutes from now, or as it is where that is longer

Exit 1: the hold no longer stands. Without --token: LOCKD_TOKEN. As JSON: name, token, held, left_ms.)";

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
    flags.value("-t,--ttl", ttl, "TTL", "From now on (60s)");
  }
  Action read(const Global& global) const {
    const auto length = read_ttl(ttl, "60s", lock::widest_limits(lock::Limits()).ttl_max);
    return action_for(global, Renew{HoldFlags::read(global), length});
  }
};

}  // namespace

Verb renew_verb() {
  return {.name = "renew",
          .about = "Extend a hold of `acquire`",
          .help = kRenewHelp,
          .declare = declare<RenewFlags>,
          .names_lock = true};
}

}  // namespace lockctl
