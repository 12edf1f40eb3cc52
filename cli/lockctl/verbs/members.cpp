// lockctl members: lists the members of the cluster and their replication progress.
#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/change_members.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "core/render/reply_json.hpp"

namespace lockctl {

namespace {

constexpr const char* kMembersHelp = R"(
Without a subcommand, list the servers of the cluster with their roles and replication lag.

There is no `members add`: a new server joins by itself when it is started with `lockd --join`. With
`lockd --learner` it does not vote until it is promoted.

Examples:
  # List the servers
  lockctl members

  # Add a server (run this on the new machine)
  lockd --join 10.0.0.1:7101 --data /var/lib/lockd --listen 10.0.0.4:7101

  # Replace the dead server 3 with the new server 6
  lockctl members replace 3 6

JSON output:
  The same as `lockctl members list`)";

constexpr const char* kListMembersHelp = R"(
List the servers of the cluster as the leader sees them. The flag `lagging` marks a server that is
not caught up or does not reply. To wait for all servers in a script, use `lockctl health --wait`.

Examples:
  # Show which servers lag
  lockctl members list

JSON output:
  One line for each server: id, address, priority, version, and:
  role           leader, voter, learner or leaving
  match          Last log index on the server's disk
  lag            Entries between match and the leader's commit index
  silent_for_ms  Time since the server's last reply
  heard          False if it never replied to this leader; silent_for_ms counts from the election
  promote        The learner will vote once it has caught up
  installing     The server is receiving a snapshot
  caught_up      The server replies and is caught up
  lost_entries   The server lacks entries that it has acknowledged, and must be replaced
  newest_level   Highest feature level that the server's version supports
  Every line also describes the cluster: term, commit, changing, and level (the feature level in
  use, which a joining server must support; 0 if the leader does not report it).)";

std::string flags_of(const lock::MemberView& member) {
  std::vector<std::string> flags;
  if (member.promote) flags.emplace_back("promote");
  if (member.installing) flags.emplace_back("installing");
  if (member.caught_up == false) flags.emplace_back("lagging");
  if (member.lost_entries) flags.emplace_back("lost-entries");
  return flags.empty() ? "-" : cli::join(flags, ",");
}

// A new leader cannot know how long a member that has never replied to it has been silent.
std::string silence_of(const lock::MemberView& member) {
  if (member.role == "leader") return "-";
  return member.is_unheard ? "not heard yet" : format_rounded(member.silent_for);
}

std::string listed(const std::vector<std::uint64_t>& ids) {
  std::string list;
  for (const auto id : ids) list += (list.empty() ? "server " : ", ") + std::to_string(id);
  return list;
}

// Explains why the cluster does not run the newest level that a member supports. Returns "" if it does.
std::string why_held(const lock::Members& members) {
  std::vector<std::uint64_t> old, silent, holding;
  bool can_rise = false;
  for (const auto& member : members.members) {
    can_rise |= member.newest > members.level;
    if (!member.newest) silent.push_back(member.id.value);
    if (member.newest && member.newest <= members.level) old.push_back(member.id.value);
  }
  if (!can_rise) return {};
  const auto begin = "the cluster stays at feature level " + std::to_string(members.level.value);
  if (!old.empty()) return begin + " until " + listed(old) + (old.size() == 1 ? " is" : " are") + " upgraded";
  if (!silent.empty())
    return begin + " until " + listed(silent) + (silent.size() == 1 ? " is" : " are") + " reachable";
  for (const auto id : members.level_held_by) holding.push_back(id.value);
  if (holding.empty())
    return "the cluster is about to leave feature level " + std::to_string(members.level.value);
  return begin + " while " + listed(holding) + (holding.size() == 1 ? " runs" : " run") +
         " with --hold-level; to finish the upgrade, run `lockctl members raise-level`";
}

void print_members(const Global& global, const lock::Members& members) {
  if (global.output == Output::json) {
    print(json_of(members));
    return;
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto& member : members.members) {
    rows.push_back({std::to_string(member.id.value), member.address, member.role,
                    std::to_string(member.priority), std::to_string(member.match),
                    member.is_unheard ? "unknown" : std::to_string(render::lag_of(members, member)),
                    silence_of(member), flags_of(member), member.version.empty() ? "-" : member.version,
                    member.newest ? std::to_string(member.newest.value) : "-"});
  }
  print(cli::table(
      {"ID", "ADDRESS", "ROLE", "PRIORITY", "MATCH", "LAG", "SILENT FOR", "FLAGS", "VERSION", "LEVEL"},
      rows));
  if (members.changing) print_notice(global.quiet, "a membership change is in progress");
  if (const auto why = why_held(members); !why.empty()) print_notice(global.quiet, why);
}

int list_members(const Global& global) {
  const lock::Admin admin = lock::GetMembers{};
  return request_once(global, {"members", admin}, [&](const lock::Reply& reply) -> int {
    const auto* members = base::get_if<lock::Members>(&reply);
    if (!members) return unexpected(reply);
    print_members(global, *members);
    return cli::kYes;
  });
}

struct MembersFlags {
  void declare(Flags&) {}
  Action read(const Global& global) const {
    return [global] { return list_members(global); };
  }
};

Verb list_members_verb() {
  return {.name = "list",
          .about = "List the servers",
          .help = kListMembersHelp,
          .declare = declare<MembersFlags>,
          .aliases = {"ls"}};
}

}  // namespace

Verb members_verb() {
  return {.name = "members",
          .about = "List, remove and replace servers",
          .help = kMembersHelp,
          .declare = declare<MembersFlags>,
          .below = {list_members_verb(), promote_verb(), remove_verb(), replace_verb(), priority_verb(),
                    address_verb(), raise_level_verb()},
          .aliases = {"member"}};
}

}  // namespace lockctl
