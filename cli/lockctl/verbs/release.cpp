// lockctl release: ends a hold.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kReleaseHelp = R"(
  lockctl release deploy --token 41    exit 0; once more: "already released", exit 1

Of a hold of several names any one of them will do: all are given back. Within `lockctl run` of the same name
it gives back what the script itself took, or else the lock of that run. Somebody else's running hold is
refused (2): `lockctl break` ends it. Without --token: LOCKD_TOKEN.
As JSON: name, token, released: true, or held: false where it had ended.)";

struct Release : Hold {};

int execute(const Global& global, const Release& release) {
  const lock::Operation operation = lock::Release{global.full_name(release.name), release.token};
  return request_once(global, {"release " + release.name, operation}, [&](const lock::Reply& reply) -> int {
    if (base::holds_alternative<lock::NotHeld>(reply)) {
      return print_not_held(global, release, release.title() + ": already released, or never held with it");
    }
    if (!base::holds_alternative<lock::Released>(reply)) return unexpected(reply);
    if (global.output == Output::json) {
      print(json_object({{"name", release.name}, {"token", release.token.value}, {"released", true}}));
    }
    return cli::kYes;
  });
}

struct ReleaseFlags : HoldFlags {
  Action read(const Global& global) const { return action_for(global, Release{HoldFlags::read(global)}); }
};

}  // namespace

Verb release_verb() {
  return {.name = "release",
          .about = "End a hold",
          .help = kReleaseHelp,
          .declare = declare<ReleaseFlags>,
          .names_lock = true};
}

}  // namespace lockctl
