// lockctl groups: shows and changes which Raft group has which names.
#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/groups/change_groups.hpp"
#include "cli/lockctl/groups/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/placement.hpp"

namespace lockctl {
namespace {

constexpr const char* kGroupsHelp = R"(
Sharding divides the names into ranges, each owned by one Raft group (shard) with its own log and
leader. One group is enough until its leader is CPU-bound; see docs/groups.md. Holds, wait queues
and status records move with their names while they are in use. Without a subcommand, this lists
the groups.

Examples:
  # List the groups with their leaders, servers and name ranges
  lockctl groups

  # Let the cluster split and merge automatically, up to 8 groups
  lockctl groups set --max 8

  # Spread the existing names evenly over 8 groups
  lockctl groups spread 8

JSON output:
  One object per group: group, leader (its address), servers, sessions, locks (held or waited for),
  records (including keys), names. The three counts are null if the group does not respond. Each
  range in names has first (inclusive) and end (exclusive); an empty string means unbounded.)";

constexpr const char* kGroupsListHelp = R"(
This is the same as `lockctl groups` without a subcommand, and has the same JSON output.

Examples:
  # List the groups with their leaders, servers and name ranges
  lockctl groups list)";

constexpr const char* kGroupsSpreadHelp = R"(
This adds groups as needed and gives each about the same number of the names that are in use.
With 1, it moves all names to the first group and removes the others.

Examples:
  # Shard the names over 8 groups
  lockctl groups spread 8

  # Go back to a single group
  lockctl groups spread 1)";

constexpr const char* kGroupsSplitHelp = R"(
The names from NAME on move from their group to an empty group, which is added if there is none.
After a split at a key, a transaction with keys on both sides of it is refused.

Examples:
  # Split the group that owns the name m
  lockctl groups split m

  # Split the keys at orders/
  lockctl groups split kv:orders/

JSON output:
  One object: group (the group that received the names).)";

constexpr const char* kGroupsMergeHelp = R"(
The emptied group stays idle until a split reuses it.

Examples:
  # Move all names of group 3 to group 2
  lockctl groups merge 3 2)";

constexpr const char* kGroupsAddHelp = R"(
A new group owns no names until `lockctl groups move` assigns some. Repeating this command adds more
groups unless you pass --total. The other subcommands are safe to repeat.

Examples:
  # Add one group
  lockctl groups add

  # Make sure that the cluster has 4 groups
  lockctl groups add --total 4

JSON output:
  One object per new group: group.)";

constexpr const char* kGroupsMoveHelp = R"(
The move also applies to names that are created later. It continues if this command ends;
see `lockctl groups moves`. A prefix among the keys splits them, as `lockctl groups split` does.

Examples:
  # Move the names that start with builds/ to group 2
  lockctl groups move builds/ 2

  # Move the key-value store to group 2
  lockctl groups move kv: 2)";

constexpr const char* kGroupsMovesHelp = R"(
A move waits for earlier moves of the same names. Its source then copies the records and keys while
it keeps serving them, switches the names to the destination, and cleans up.

Examples:
  # Show the moves in progress
  lockctl groups moves

JSON output:
  One object per move: move (its id), names (first, end), from (null while it waits for an earlier
  move), to, phase (waiting, copying, switching, cleaning or aborting), copied (records and keys).)";

constexpr const char* kGroupsAbortHelp = R"(
The names stay in their group, unless that has begun to switch them.

Examples:
  # Abort the move with id 7
  lockctl groups abort 7)";

constexpr const char* kGroupsPlaceHelp = R"(
By default every group is on all voting servers; change that with `lockctl groups set --replicas`.

Examples:
  # Put the replicas of group 2 on servers 4, 5 and 6
  lockctl groups place 2 4 5 6)";

constexpr const char* kGroupsLeadHelp = R"(
The cluster may rebalance leaders later, unless `lockctl groups set --manual` is in effect.

Examples:
  # Make server 5 the leader of group 2
  lockctl groups lead 2 5)";

std::vector<std::string> row_of(const lock::GroupView& group, const lock::Groups& all) {
  std::string names;
  for (const auto& range : group.names) names += (names.empty() ? "" : ", ") + lock::text_of(range);
  auto servers = lock::list_of(group.servers);
  if (const auto moving = all.moving.find(group.id); moving != all.moving.end())
    servers += " -> " + lock::list_of(moving->second);
  std::erase(servers, ' ');
  // For a group that does not reply, only the group map is known.
  const auto count = [&](std::uint64_t number) {
    return group.leader.empty() && number == 0 ? "-" : std::to_string(number);
  };
  return {std::to_string(group.id.value),
          group.leader.empty() ? "-" : group.leader,
          servers,
          count(group.sessions),
          count(group.locks),
          count(group.records),
          names.empty() ? "-" : names};
}

std::string table_of(const std::vector<lock::MoveView>& moves) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [id, names, from, to, phase, copied, progress] : moves) {
    rows.push_back({std::to_string(id), from ? std::to_string(from->value) : "-", std::to_string(to.value),
                    phase, std::to_string(copied), lock::text_of(names)});
  }
  return cli::table({"MOVE", "FROM", "TO", "PHASE", "COPIED", "NAMES"}, rows);
}

int list_moves(const Global& global) {
  lock::Groups all;
  if (const int code = list_groups(global, all); code != cli::kYes) return code;
  if (all.moves.empty()) {
    print_notice(global.quiet, "no move is in progress");
  } else if (global.output == Output::json) {
    for (const auto& move : all.moves) print(json_of(move));
  } else {
    print(table_of(all.moves));
  }
  return cli::kYes;
}

struct ListGroups {
  lock::Consistency consistency;
};

int execute(const Global& global, const ListGroups& list) {
  lock::Groups all;
  if (const int code = list_groups(global, all, list.consistency); code != cli::kYes) return code;
  std::vector<std::vector<std::string>> rows;
  for (const auto& group : all.groups) {
    rows.push_back(row_of(group, all));
    if (global.output == Output::json) print(json_of(group));
  }
  if (global.output != Output::json)
    print(cli::table({"GROUP", "LEADER", "SERVERS", "SESSIONS", "LOCKS", "RECORDS", "NAMES"}, rows));
  if (global.output != Output::json && !all.moves.empty()) print("\n" + table_of(all.moves));
  return cli::kYes;
}

constexpr auto kGroupsMax = static_cast<std::uint32_t>(lock::kGroups);

base::GroupId read_group(const std::string& text) {
  return base::GroupId(read_number<std::uint32_t>("GROUP", text, 0, kGroupsMax - 1));
}

// Parses a name or a prefix. The servers validate boundaries among keys.
std::string read_boundary(const Global& global, const std::string& text) {
  if (text == lock::kKeyScope) return text;
  auto whole = global.full_name(text);
  if (whole.empty() || lock::is_scoped(whole)) return whole;
  if (const auto name = lock::check_name(whole.ends_with('/') ? whole.substr(0, whole.size() - 1) : whole);
      !name)
    throw UsageError(name.error());
  return whole;
}

struct GroupsFlags {
  ConsistencyFlags consistency;

  void declare(Flags& flags) { consistency.declare(flags); }
  Action read(const Global& global) const { return action_for(global, ListGroups{consistency.read()}); }
};

struct WaitFlag {
  std::string wait;

  void declare_wait(Flags& flags) {
    flags.value("-w,--wait", wait, "DURATION", "Timeout for each step (default: the value of --timeout)");
  }
  std::optional<base::Duration> read_wait() const { return read_maybe_duration("-w", wait); }
};

struct AddFlags : WaitFlag {
  std::string count, total;

  void declare(Flags& flags) {
    flags.optional_operand("COUNT", count, "Number of groups to add (default: 1)");
    flags.value("--total", total, "N", "Add only as many as the cluster lacks to have N groups");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto timeout = read_wait();
    if (!total.empty()) {
      if (!count.empty()) throw UsageError("--total cannot be used with COUNT");
      const auto wanted = read_number<std::uint32_t>("--total", total, 1, kGroupsMax);
      return [global, wanted, timeout] { return add_groups_up_to(global, wanted, timeout); };
    }
    const auto number = count.empty() ? 1 : read_number<std::uint32_t>("COUNT", count, 1, kGroupsMax - 1);
    return [global, number, timeout] { return add_groups(global, number, timeout); };
  }
};

struct MoveFlags : WaitFlag {
  std::string prefix, group;

  void declare(Flags& flags) {
    flags.operand("PREFIX", prefix, "Name prefix; '' for all names, kv: for all keys");
    flags.operand("GROUP", group, "Group id, as listed by `lockctl groups`");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto timeout = read_wait();
    const auto to = read_group(group);
    const lock::MoveNames move{lock::beginning_with(read_boundary(global, prefix)), to};
    return [global, move, timeout] {
      const int code = move_names(global, move, timeout);
      if (code == cli::kYes)
        print_notice(global.quiet, "moved the names to group " + std::to_string(move.to.value));
      return code;
    };
  }
};

struct MovesFlags {
  void declare(Flags&) {}
  Action read(const Global& global) const {
    return [global] { return list_moves(global); };
  }
};

struct AbortFlags : WaitFlag {
  std::string move;

  void declare(Flags& flags) {
    flags.operand("MOVE", move, "Move id, as listed by `lockctl groups moves`");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto id = read_number<std::uint64_t>("MOVE", move);
    return [global, id, timeout = read_wait()] { return abort_move(global, id, timeout); };
  }
};

struct SpreadFlags : WaitFlag {
  std::string count;

  void declare(Flags& flags) {
    flags.operand("COUNT", count, "Number of groups");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto timeout = read_wait();
    const auto parts = read_number<std::uint32_t>("COUNT", count, 1, kGroupsMax);
    return [global, parts, timeout] { return spread_names(global, parts, timeout); };
  }
};

struct SplitFlags : WaitFlag {
  std::string name;

  void declare(Flags& flags) {
    flags.operand("NAME", name, "Split point: the first name or prefix to move");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto first = read_boundary(global, name);
    return [global, first, timeout = read_wait()] { return split_group(global, first, timeout); };
  }
};

struct MergeFlags : WaitFlag {
  std::string from, into;

  void declare(Flags& flags) {
    flags.operand("GROUP", from, "Source group");
    flags.operand("INTO", into, "Destination group");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto one = read_group(from), other = read_group(into);
    if (one == other) throw UsageError("cannot merge group " + from + " into itself");
    return [global, one, other, timeout = read_wait()] { return merge_groups(global, one, other, timeout); };
  }
};

struct PlaceFlags : WaitFlag {
  std::string group;
  std::vector<std::string> servers;

  void declare(Flags& flags) {
    flags.operand("GROUP", group, "Group id, as listed by `lockctl groups`");
    flags.operand("SERVER", servers, "Server ids, as listed by `lockctl members`");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    lock::PlaceReplicas place{read_group(group), {}};
    for (const auto& server : servers) place.servers.push_back(read_server_id(server));
    std::ranges::sort(place.servers);
    if (const auto twice = std::ranges::adjacent_find(place.servers); twice != place.servers.end())
      throw UsageError("server " + std::to_string(twice->value) + " is listed twice");
    return [global, place, timeout = read_wait()] { return place_group(global, place, timeout); };
  }
};

struct LeadFlags : WaitFlag {
  std::string group, server;

  void declare(Flags& flags) {
    flags.operand("GROUP", group, "Group id, as listed by `lockctl groups`");
    flags.operand("SERVER", server, "Id of a server that has a replica of the group");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const lock::TransferLeadership transfer{read_server_id(server), read_group(group)};
    return [global, transfer, timeout = read_wait()] { return lead_group(global, transfer, timeout); };
  }
};

template <class GivenFlags>
Verb change_verb(const char* name, const char* about, const char* help) {
  return {.name = name,
          .about = about,
          .help = std::string(help) + kGroupChangeExitCodes,
          .declare = declare<GivenFlags>};
}

Verb groups_list_verb() {
  return {.name = "list",
          .about = "List the groups with their leaders, servers and name ranges",
          .help = std::string(kGroupsListHelp) + "\n" + kConsistencyHelp,
          .declare = declare<GroupsFlags>,
          .aliases = {"ls"}};
}

}  // namespace

Verb groups_verb() {
  return {.name = "groups",
          .about = "List, split, merge and move Raft groups (sharding)",
          .help = std::string(kGroupsHelp) + "\n" + kConsistencyHelp,
          .declare = declare<GroupsFlags>,
          .below = {
              groups_list_verb(),
              groups_set_verb(),
              change_verb<SpreadFlags>("spread", "Spread the names evenly over a number of groups",
                                       kGroupsSpreadHelp),
              change_verb<SplitFlags>("split", "Split a group in two at a name", kGroupsSplitHelp),
              change_verb<MergeFlags>("merge", "Merge a group into another", kGroupsMergeHelp),
              change_verb<AddFlags>("add", "Add empty groups", kGroupsAddHelp),
              change_verb<MoveFlags>("move", "Move the names with a prefix to a group", kGroupsMoveHelp),
              {.name = "moves",
               .about = "List the moves in progress",
               .help = kGroupsMovesHelp,
               .declare = declare<MovesFlags>},
              change_verb<AbortFlags>("abort", "Abort a move", kGroupsAbortHelp),
              change_verb<PlaceFlags>("place", "Move a group's replicas to other servers", kGroupsPlaceHelp),
              change_verb<LeadFlags>("lead", "Transfer the leadership of a group", kGroupsLeadHelp)}};
}

}  // namespace lockctl
