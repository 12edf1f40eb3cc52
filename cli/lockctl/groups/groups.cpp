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
  lockctl groups                    which groups there are, where each is, and which names it has
  lockctl groups set --max 8        the cluster may split into 8 by itself; see lockctl groups set --help
  lockctl groups spread 8           names live in 8 groups from now on, about as many in each
  lockctl groups spread 1           all names live in one group again
  lockctl groups split m            what its group has from m on goes to another
  lockctl groups merge 3 2          group 2 gets all names of group 3
  lockctl groups add [COUNT]        one more, or so many, without names yet
  lockctl groups move builds/ 2     names that begin with builds/ live in group 2 from now on
  lockctl groups place 2 4 5 6      group 2 is on servers 4, 5 and 6 from now on
  lockctl groups lead 2 5           server 5 leads group 2

One group is enough until its leader's processor is busy: docs/groups.md. Holds, queues and records go along
while they are in use. All keys of `lockctl kv` stay together: lockctl groups move kv: 2

Exit codes: 0 done, or so already; 1 refused by the servers, who say why; 120 nobody knows whether it was
done (ask again: but for `add`, nothing is done twice); 124 not in time. As JSON `groups` prints a line
for each: group, leader (its address), servers, sessions, locks (held or waited for), records (and keys; all
three null where it doesn't answer), names (a list of first and end: from the one on and before the other;
empty: from the beginning, to the end). `add` and `split` print group, the others nothing.)";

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
  return cli::kYes;
}

constexpr auto kGroupsMax = static_cast<std::uint32_t>(lock::kGroups);

base::GroupId read_group(const std::string& text) {
  return base::GroupId(read_number<std::uint32_t>("the group", text, 0, kGroupsMax - 1));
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
    flags.value("-w,--wait", wait, "DUR", "At most so long for each step (--timeout)");
  }
  std::optional<base::Duration> read_wait() const { return read_maybe_duration("-w", wait); }
};

struct AddFlags : WaitFlag {
  std::string count;

  void declare(Flags& flags) {
    flags.optional_operand("COUNT", count, "How many; 1 unless given");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto at_most = read_wait();
    const auto how_many =
        count.empty() ? 1 : read_number<std::uint32_t>("the count", count, 1, kGroupsMax - 1);
    return [global, how_many, at_most] { return add_groups(global, how_many, at_most); };
  }
};

struct MoveFlags : WaitFlag {
  std::string prefix, group;

  void declare(Flags& flags) {
    flags.operand("PREFIX", prefix, "Names that begin with it; '' for all");
    flags.operand("GROUP", group, "As `lockctl groups` shows it");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto at_most = read_wait();
    const auto to = read_group(group);
    const lock::MoveNames move{lock::beginning_with(read_boundary(global, prefix)), to};
    return [global, move, at_most] {
      const int code = move_names(global, move, at_most);
      if (code == cli::kYes)
        print_notice(global.quiet, "group " + std::to_string(move.to.value) + " has these names");
      return code;
    };
  }
};

struct SpreadFlags : WaitFlag {
  std::string count;

  void declare(Flags& flags) {
    flags.operand("COUNT", count, "In how many groups");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto at_most = read_wait();
    const auto parts = read_number<std::uint32_t>("the count", count, 1, kGroupsMax);
    return [global, parts, at_most] { return spread_names(global, parts, at_most); };
  }
};

struct SplitFlags : WaitFlag {
  std::string name;

  void declare(Flags& flags) {
    flags.operand("NAME", name, "The first that goes, or what it begins with");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto first = read_boundary(global, name);
    return [global, first, at_most = read_wait()] { return split_group(global, first, at_most); };
  }
};

struct MergeFlags : WaitFlag {
  std::string from, into;

  void declare(Flags& flags) {
    flags.operand("GROUP", from, "That gives its names away");
    flags.operand("INTO", into, "The group that gets them");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const auto one = read_group(from), other = read_group(into);
    if (one == other) throw UsageError("give two groups, not group " + from + " twice");
    return [global, one, other, at_most = read_wait()] { return merge_groups(global, one, other, at_most); };
  }
};

struct PlaceFlags : WaitFlag {
  std::string group;
  std::vector<std::string> servers;

  void declare(Flags& flags) {
    flags.operand("GROUP", group, "As `lockctl groups` shows it");
    flags.operand("SERVER", servers, "Each as `lockctl members` shows it");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    lock::PlaceReplicas place{read_group(group), {}};
    for (const auto& server : servers) place.servers.push_back(read_server_id(server));
    std::ranges::sort(place.servers);
    if (const auto twice = std::ranges::adjacent_find(place.servers); twice != place.servers.end())
      throw UsageError("server " + std::to_string(twice->value) + " is given twice");
    return [global, place, at_most = read_wait()] { return place_group(global, place, at_most); };
  }
};

struct LeadFlags : WaitFlag {
  std::string group, server;

  void declare(Flags& flags) {
    flags.operand("GROUP", group, "As `lockctl groups` shows it");
    flags.operand("SERVER", server, "One of its servers");
    declare_wait(flags);
  }
  Action read(const Global& global) const {
    const lock::TransferLeadership transfer{read_server_id(server), read_group(group)};
    return [global, transfer, at_most = read_wait()] { return lead_group(global, transfer, at_most); };
  }
};

template <class GivenFlags>
Verb below_groups(const char* name, const char* about) {
  return {.name = name, .about = about, .help = kGroupsHelp, .declare = declare<GivenFlags>};
}

}  // namespace

Verb groups_verb() {
  return {
      .name = "groups",
      .about = "Which Raft group has which names, and moving them",
      .help = std::string(kGroupsHelp) + "\n" + kConsistencyHelp,
      .declare = declare<GroupsFlags>,
      .below = {groups_set_verb(), below_groups<SpreadFlags>("spread", "Let names live in so many groups"),
                below_groups<SplitFlags>("split", "Cut a group in two"),
                below_groups<MergeFlags>("merge", "Give all names of a group to another"),
                below_groups<AddFlags>("add", "More groups, without names"),
                below_groups<MoveFlags>("move", "Let names live in another group"),
                below_groups<PlaceFlags>("place", "Put a group on other servers"),
                below_groups<LeadFlags>("lead", "Let another server lead a group")}};
}

}  // namespace lockctl
