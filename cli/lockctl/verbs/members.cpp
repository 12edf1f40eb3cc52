// lockctl members: lists the members of the cluster and their replication progress.
#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/change_members.hpp"
#include "cli/lockctl/verbs/verbs.hpp"
#include "net/render/reply_json.hpp"

namespace lockctl {

const char* const kMembersHelp = R"(
  lockctl members                        who belongs to the cluster, who leads, who lags
  lockctl members remove 3               the others go on without server 3; its id is never given again
  lockctl members replace 3 6            6 votes in the place of 3, as one change
  lockctl members promote 6              let a learner vote
  lockctl members priority 2 5           2 stands for election sooner than those with 1
  lockctl members address 2 10.0.0.7:7101   2 has moved: the others find it there
  lockctl members raise-level            after an upgrade under lockd --hold-level: no way back from here

A server joins by itself: lockd --join HOST:PORT --data DIR --listen HOST:PORT (with --learner it waits
to be promoted). A change after which the servers that answer would be no majority is refused. Whoever is
to vote gets his vote once he answers and has caught up; where that isn't so in time, nothing is changed.

Exit codes: 0 done, or so already; 1 refused by the servers, who say why; 120 nobody knows whether it was
done (ask `lockctl members`); 124 not in time. As JSON, a line for each: id, address, role (leader, voter,
learner or leaving), priority, match (the log is on its disk up to there), lag (entries to the leader's
commit index), silent_for_ms, heard (false: it hasn't answered this leader yet, and silent_for_ms counts
from when that began to lead), promote (once it has caught up), installing (is being sent a snapshot),
version, newest_level (the highest that this version knows), and of all: term, commit, changing, level (what
the cluster runs, which every version knows that joins; 0: its leader can't say).)";

namespace {

std::string flags_of(const lock::MemberView& member) {
  std::string flags = member.promote ? "promote" : "";
  if (member.installing) flags += std::string(flags.empty() ? "" : ",") + "installing";
  return flags.empty() ? "-" : flags;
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

// Explains why the cluster does not run the newest level that a member supports. Returns "" if it does, or if
// the leader does not report levels.
std::string why_held(const lock::Members& members) {
  std::vector<std::uint64_t> old, silent, holding;
  bool is_behind = false;
  for (const auto& member : members.members) {
    is_behind |= member.newest > members.level;
    if (!member.newest) silent.push_back(member.id.value);
    if (member.newest && member.newest <= members.level) old.push_back(member.id.value);
  }
  if (!members.level || !is_behind) return {};
  const auto begin = "the cluster runs level " + std::to_string(members.level.value);
  if (!old.empty())
    return begin + " until " + listed(old) + (old.size() == 1 ? " is" : " are") + " upgraded, too";
  if (!silent.empty())
    return begin + " until " + listed(silent) + (silent.size() == 1 ? " is" : " are") + " reached";
  for (const auto id : members.level_held_by) holding.push_back(id.value);
  if (holding.empty()) return begin + ", and is about to rise";
  return begin + " while " + listed(holding) + (holding.size() == 1 ? " runs" : " run") +
         " with --hold-level: lockctl members raise-level ends it";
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
                    std::to_string(net::lag_of(members, member)), silence_of(member), flags_of(member),
                    member.version.empty() ? "-" : member.version,
                    member.newest ? std::to_string(member.newest.value) : "-"});
  }
  print(cli::table(
      {"ID", "ADDRESS", "ROLE", "PRIORITY", "MATCH", "LAG", "SILENT FOR", "FLAGS", "VERSION", "LEVEL"},
      rows));
  if (members.changing) print_notice(global.quiet, "a change of the members is under way");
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

}  // namespace

Verb members_verb() {
  return {.name = "members",
          .about = "The servers of the cluster, and changes of them",
          .help = kMembersHelp,
          .declare = declare<MembersFlags>,
          .below = {promote_verb(), remove_verb(), replace_verb(), priority_verb(), address_verb(),
                    raise_level_verb()}};
}

}  // namespace lockctl
