// lockctl downgrade: changes a hold from exclusive to shared.
#include <algorithm>
#include <ranges>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/call_log.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/script/local_shell.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/holder/calls.hpp"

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

// Returns the caller's own entry, or that of an enclosing run if that is later, and so nearer.
base::Variant<lock::ListedEntry, lock::Code> choose_with_runs(const ClusterClient& cluster,
                                                              const LocalShell& shell,
                                                              const lock::EntryList& list) {
  auto choice = holder::choose_entry(shell, list);
  const auto* code = base::get_if<lock::Code>(&choice);
  if (code != nullptr && *code == lock::Code::inner_entry_has_ended) return choice;
  const auto enclosing = cluster.protocol().runs_under().sessions;
  for (const auto& entry : list.entries | std::views::reverse) {
    if (entry.is_detached ? code == nullptr && entry == base::get<lock::ListedEntry>(choice)
                          : std::ranges::count(enclosing, entry.session) > 0)
      return entry;
  }
  return choice;
}

// Most holds have one entry, and need only one request.
client::Outcome downgrade_own_entry(const Global& global, ClusterClient& cluster, lock::Downgrade request) {
  const auto servers = cluster.for_shell(global.timeout);
  request.refuses_nested = true;
  auto outcome = servers.ask(lock::Operation(request));
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  if (refused == nullptr || refused->code != lock::Code::entry_not_named) return outcome;
  LocalShell shell(servers);
  auto listed = holder::list_entries(shell, request.name, request.token).run();
  const auto* list = holder::reply_as<lock::EntryList>(listed);
  if (list == nullptr) return listed;
  const auto choice = choose_with_runs(cluster, shell, *list);
  if (const auto* entry = base::get_if<lock::ListedEntry>(&choice)) {
    request.entry = {entry->session, entry->acquire};
  } else if (const auto code = base::get<lock::Code>(choice); code != lock::Code::release_of_attached) {
    return lock::Reply(lock::refusal(code, request.name));
  }
  request.refuses_nested = false;
  return servers.ask(lock::Operation(request));
}

int downgrade_found(const Global& global, const Hold& downgrade, ClusterClient& cluster) {
  const lock::Downgrade operation{global.full_name(downgrade.name), downgrade.token};
  const OneShot request{.doing = "downgrade " + downgrade.name,
                        .question = lock::Operation(operation),
                        .refused_code = cli::kNo};
  return conclude(
      global, request, cluster, downgrade_own_entry(global, cluster, operation),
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

int execute(const Global& global, const Downgrade& downgrade) {
  const auto send = [&](const Hold& hold, const lock::EntryList&, ClusterClient& cluster) {
    log_downgrade(hold.token);
    return downgrade_found(global, hold, cluster);
  };
  return with_token(global, downgrade, "downgrade " + downgrade.name, send);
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
