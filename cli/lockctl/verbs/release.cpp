// lockctl release: ends a hold.
#include <cerrno>
#include <cstring>
#include <utility>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/call_action.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/renewer/deferred_release.hpp"
#include "cli/lockctl/script/script.hpp"
#include "cli/lockctl/verbs/hold.hpp"
#include "cli/lockctl/verbs/release_all.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/verbs/single_request.hpp"

namespace lockctl {
namespace {

constexpr const char* kReleaseHelp = R"(
Release a lock that `lockctl acquire` took. The script that has acquired it needs no token. For a
hold of several names, give any one of them; all are released. In a trap, the release takes effect
when the script's foreground command has ended.

If the lock was re-acquired, this ends the calling shell's own entry. Another caller can end only a
hold's single entry, or one of several whose shells have all exited. To end the hold of `run` or
`flock`, use `lockctl break`.

Examples:
  # Acquire a lock, work, and release it
  lockctl acquire deploy || exit
  trap 'lockctl release deploy' EXIT
  ./deploy.sh

  # Release what `lockctl acquire --owner pipeline-17` took, on any machine
  lockctl release deploy --owner pipeline-17

  # Release every lock of that owner
  lockctl release --owner pipeline-17

Exit codes:
  0    The lock was released
  1    The lock is not held by this script, token or owner: released, expired, broken or never
       acquired; without NAME: the owner holds no lock
  2    The hold belongs to a running command or to several shells, or the usage is invalid
  125  The hold belongs to another account

Environment:
  LOCKD_TOKEN  The token, if --token is not given and no enclosing `lockctl run` holds NAME

JSON output:
  name, token, released (true); if the hold had ended: name, any token or owner, held (false))";

struct Release : Hold {};

lock::Release release_request(const Global& global, const Hold& release) {
  return {global.full_name(release.name), release.token};
}

struct Attempt {
  client::Outcome outcome;
  lock::Token token;
  std::optional<lock::ListedEntry> deferred = {};  // It is to be released when `commands` have ended.
  std::vector<cli::Process> commands = {};
};

// The servers' reply gives the reason, or ends the only entry of an account that may not list it.
Attempt release_unlisted(const EntryClient& servers, const std::string& name, lock::Token token) {
  return {servers.ask(lock::Operation(lock::Release{.name = name, .token = token, .refuses_nested = true})),
          token};
}

Attempt release_unless_interrupted(const EntryClient& servers, const std::string& name, lock::Token token,
                                   const lock::ListedEntry& entry) {
  auto commands = interrupted_commands(entry);
  if (commands.empty()) return {release_entry(servers, name, token, entry), token};
  return {lock::Reply(lock::Released{}), token, entry, std::move(commands)};
}

// If another client ends the chosen entry first, the choice is made again.
Attempt release_chosen(const Global& global, Hold hold, const EntryClient& servers) {
  const auto name = global.full_name(hold.name);
  for (std::optional<lock::ListedEntry> missed;; hold.is_token_given = true) {
    const auto listed = find_entries(global, hold, servers, /*of_ancestors=*/false);
    const auto* list = holder::reply_as<lock::EntryList>(listed);
    if (list != nullptr) hold.token = list->token;
    if (!hold.token || !holder::has_reply(listed)) return {listed, hold.token};
    if (list == nullptr) return release_unlisted(servers, name, hold.token);
    const auto choice = choose_entry(*list);
    if (const auto* code = base::get_if<lock::Code>(&choice)) {
      if (*code == lock::Code::release_of_attached) return release_unlisted(servers, name, hold.token);
      return {lock::Reply(lock::refusal(*code, name)), hold.token};
    }
    const auto& entry = base::get<lock::ListedEntry>(choice);
    auto attempt = release_unless_interrupted(servers, name, hold.token, entry);
    if (!holder::reply_as<lock::NotHeld>(attempt.outcome) || std::exchange(missed, entry) == entry)
      return attempt;
  }
}

void print_released(const Global& global, const Hold& hold) {
  if (global.output == Output::json)
    print(json_object({{"name", hold.name}, {"token", hold.token.value}, {"released", true}}));
}

int report(const Global& global, const Hold& hold, ClusterClient& cluster, const client::Outcome& outcome) {
  OneShot request{"release", lock::Operation(release_request(global, hold))};
  const auto* refused = holder::reply_as<lock::Refused>(outcome);
  if (refused && refused->code == lock::Code::inner_entry_has_ended) request.refused_code = cli::kNo;
  return conclude(global, request, cluster, outcome, [&](const lock::Reply& reply) -> int {
    if (base::holds_alternative<lock::NotHeld>(reply) && !hold.token) return print_not_own(global, hold);
    if (base::holds_alternative<lock::NotHeld>(reply)) {
      return print_not_held(
          global, hold, hold.title() + " is not held: already released, expired, broken or never acquired");
    }
    if (!base::holds_alternative<lock::Released>(reply)) return unexpected(reply);
    print_released(global, hold);
    return cli::kYes;
  });
}

// A session that runs under none cannot end the entry of an enclosing `run`.
ClusterClient open_client(const std::vector<std::string>& endpoints) {
  return {endpoints, kSessionTtl, "release", {.is_nested = false}};
}

int defer_release(const Global& global, const Hold& hold, const std::vector<std::string>& endpoints,
                  const Attempt& attempt) {
  print_notice(/*quiet=*/false, hold.name + " will be released when these processes have ended: " +
                                    describe_processes(attempt.commands));
  finish_messages();
  const bool is_started = release_after(attempt.commands, [&] {
    auto cluster = open_client(endpoints);
    release_entry(cluster.for_entries(global.timeout), global.full_name(hold.name), hold.token,
                  *attempt.deferred);
    cluster.dismiss();
  });
  if (!is_started)
    return fail(std::string("cannot start the process of the release: ") + std::strerror(errno));
  print_released(global, hold);
  return cli::kYes;
}

// `of_owner` is the owner's entry, if the hold has an owner. `tells_name`: the user has not named the lock.
int release_found(const Global& global, Hold hold, const lock::EntryList& of_owner, bool tells_name = false) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  Attempt attempt;
  {
    auto cluster = open_client(endpoints.value());
    const auto servers = cluster.for_entries(global.timeout);
    attempt = of_owner.entries.empty() ? release_chosen(global, hold, servers)
                                       : release_unless_interrupted(servers, global.full_name(hold.name),
                                                                    hold.token, of_owner.entries.front());
    hold.token = attempt.token;
    if (tells_name && !attempt.deferred && holder::reply_as<lock::Released>(attempt.outcome))
      print_notice(global.quiet, "released " + hold.name);
    if (!attempt.deferred) return report(global, hold, cluster, attempt.outcome);
  }
  return defer_release(global, hold, endpoints.value(), attempt);
}

int execute(const Global& global, const Release& release) {
  if (release.owner.empty()) return release_found(global, release, {});
  return with_token(global, release, [&](const Hold& hold, const lock::EntryList& found) {
    return release_found(global, hold, found);
  });
}

int release_all_of(const Global& global, const std::string& owner) {
  return release_all(global, owner, [&](const Hold& hold, const lock::EntryList& found) {
    return release_found(global, hold, found, /*tells_name=*/true);
  });
}

// No argument has this value. An empty NAME, as from an unset variable, must not release everything.
constexpr std::string_view kNoName{"\0", 1};

struct ReleaseFlags : HoldFlags {
  void declare(Flags& flags) {
    name = kNoName;
    declare_token(flags, token);
    declare_owner(flags);
    flags.operand_unless({"--owner"}, "NAME", name, "Lock name; without it, all locks of the --owner");
  }
  Action read(const Global& global) const {
    if (name == kNoName) {
      if (owner.empty() || !token.empty()) throw UsageError("without NAME, give only --owner ID");
      check_owner(owner);
      return [global, owner = owner] { return release_all_of(global, owner); };
    }
    const Release release{HoldFlags::read(global)};
    auto action = action_for(global, release);
    if (!release.owner.empty()) {
      const holder::SingleRequest call{.question = request_for_owner(global, release).question,
                                       .releases_entry = true};
      return action_with_call(call, action);
    }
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
