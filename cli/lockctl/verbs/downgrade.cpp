// lockctl downgrade: changes a hold from exclusive to shared.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/script/script.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kDowngradeHelp = R"(
Change an exclusive hold to a shared one without releasing the lock. There is no upgrade: to hold
the lock exclusively again, release it and acquire it again.

Examples:
  # Let readers in after writing
  lockctl downgrade deploy --token 41

Exit codes:
  0  The hold is shared now, or already was
  1  The lock is no longer held with this token, or the request was refused

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, held)";

struct Downgrade : Hold {};

int execute(const Global& global, const Downgrade& downgrade) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const lock::Downgrade operation{global.full_name(downgrade.name), downgrade.token};
  const OneShot request{.doing = "downgrade " + downgrade.name,
                        .question = lock::Operation(operation),
                        .refused_code = cli::kNo};
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  return conclude(
      global, request, cluster,
      ask_for_own_entry(cluster.for_entries(global.timeout), operation, downgrade.is_token_given),
      [&](const lock::Reply& reply) -> int {
        if (base::holds_alternative<lock::NotHeld>(reply)) {
          return print_not_held(global, downgrade, downgrade.title() + ": no longer held");
        }
        if (!base::holds_alternative<lock::Downgraded>(reply)) return unexpected(reply);
        if (global.output == Output::json) {
          print(json_object({{"name", downgrade.name}, {"token", downgrade.token.value}, {"held", true}}));
        }
        return cli::kYes;
      });
}

struct DowngradeFlags : HoldFlags {
  Action read(const Global& global) const { return action_for(global, Downgrade{HoldFlags::read(global)}); }
};

}  // namespace

Verb downgrade_verb() {
  return {.name = "downgrade",
          .about = "Change an exclusive hold to a shared one",
          .help = kDowngradeHelp,
          .declare = declare<DowngradeFlags>,
          .names_lock = true};
}

}  // namespace lockctl
