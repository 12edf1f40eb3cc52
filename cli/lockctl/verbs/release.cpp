// lockctl release: ends a hold.
#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/script/script.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/verbs/single_request.hpp"

namespace lockctl {
namespace {

constexpr const char* kReleaseHelp = R"(
Release a lock that `lockctl acquire` took. For a hold of several names, give any one of them; all
are released. Inside `lockctl run` of the same name, this releases what the script itself acquired,
or else the lock of that run. To end the hold of another running client, use `lockctl break`.

Examples:
  # Acquire a lock, work, and release it
  token=$(lockctl acquire -t 10m deploy)
  ./deploy.sh
  lockctl release deploy --token "$token"

  # Release what `lockctl acquire --owner pipeline-17` took, on any machine
  lockctl release deploy --owner pipeline-17

Exit codes:
  0  The lock was released
  1  The lock is not held with this token or owner: released, expired, broken or never acquired
  2  The hold belongs to another running client, or the usage is invalid

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, released (true); if the hold had ended: name, token or owner, held (false))";

struct Release : Hold {};

lock::Release release_request(const Global& global, const Hold& release) {
  return {global.full_name(release.name), release.token};
}

int release_found(const Global& global, const Hold& release, const lock::EntryList& found) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  const auto operation = release_request(global, release);
  OneShot request{"release", lock::Operation(operation)};
  ClusterClient cluster(endpoints.value(), kSessionTtl, request.doing);
  const auto outcome =
      found.entries.empty()
          ? ask_for_own_entry(cluster.for_entries(global.timeout), operation)
          : cluster.ask(lock::Operation(lock::release_of_owner(operation.name, found)), global.timeout)
                .outcome;
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  if (refused && refused->code == lock::Code::inner_entry_has_ended) request.refused_code = cli::kNo;
  return conclude(global, request, cluster, outcome, [&](const lock::Reply& reply) -> int {
    if (base::holds_alternative<lock::NotHeld>(reply)) {
      print_not_held(global, release,
                     release.title() + " is not held: already released, expired, broken or never acquired");
    } else if (!base::holds_alternative<lock::Released>(reply)) {
      return unexpected(reply);
    } else if (global.output == Output::json) {
      print(json_object({{"name", release.name}, {"token", release.token.value}, {"released", true}}));
    }
    return holder::answer_code_of(reply);
  });
}

int execute(const Global& global, const Release& release) {
  return with_token(global, release, [&](const Hold& hold, const lock::EntryList& found) {
    return release_found(global, hold, found);
  });
}

struct ReleaseFlags : HoldFlags {
  void declare(Flags& flags) {
    HoldFlags::declare(flags);
    declare_owner(flags);
  }
  Action read(const Global& global) const {
    const Release release{HoldFlags::read(global)};
    auto action = action_for(global, release);
    if (!release.owner.empty()) return action;
    return action_with_call(holder::SingleRequest{lock::Operation(release_request(global, release))}, action);
  }
};

}  // namespace

Verb release_verb() {
  return {.name = "release",
          .about = "Release a lock",
          .help = kReleaseHelp,
          .declare = declare<ReleaseFlags>,
          .names_lock = true};
}

}  // namespace lockctl
