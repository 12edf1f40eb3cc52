// lockctl pool, pool ls: lists the members of pools.
#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/pool_flags.hpp"
#include "cli/lockctl/cluster/partial_replies.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/pool/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kPoolHelp = R"(
A pool is a set of locks that stand for interchangeable resources, such as test rigs. `run`,
`acquire` and `elect` take any free member with --pool. A pool exists while it has members.
Without a subcommand, this lists the members of all pools.

Examples:
  # Create a pool, and run a command on any free member
  lockctl pool add rigs rig1 rig2 rig3
  lockctl run --pool rigs -- sh -c './test.sh $LOCKD_LOCK'

  # Take a member out of service, and return it later
  lockctl pool drain rigs rig2 --reason "fan is broken"
  lockctl pool enable rigs rig2)";

constexpr const char* kPoolListHelp = R"(
STATE is free, held, blocked (see `lockctl status MEMBER`), draining (drained, but still held or
blocked) or drained. GRANTS counts the grants to requests for the pool. WAITING is the number of
requests that wait for the pool, with any labels. NOTE is the reason for draining.

Examples:
  # List the members of all pools
  lockctl pool ls

  # List the members of one pool that have a label
  lockctl pool ls rigs --label gpu

Exit codes:
  0    Success
  1    POOL is given, and no member matches
  124  Timeout, or the list lacks the members of a Raft group that is unavailable

JSON output:
  One line for each member, with the fields of `lockctl status`)";

struct ListMembers {
  std::string pool;  // empty for all pools
  lock::Labels labels;
  lock::Consistency consistency = lock::Consistency::linearizable;
};

const char* member_state(const lock::NameView& view) {
  if (view.member->drained) return view.holders.empty() && view.blocks.empty() ? "drained" : "draining";
  return !view.holders.empty() ? "held" : view.blocked_for ? "blocked" : "free";
}

std::vector<std::string> member_cells(const Global& global, const lock::NameView& view) {
  const auto& member = *view.member;
  const auto* holder = view.holders.empty() ? nullptr : &view.holders.front();
  return {member.pool.empty() ? "-" : global.short_name(member.pool),
          global.short_name(view.name),
          member_state(view),
          member.labels.empty() ? "-" : labels_text(member.labels),
          std::to_string(member.grants),
          std::to_string(view.pool_waiters),
          holder ? format_rounded(holder->held_for) : "-",
          holder ? holder->who : "-",
          member.drained.value_or("-")};
}

int execute(const Global& global, const ListMembers& list) {
  // The members of a pool can be outside its namespace.
  lock::List query{list.pool.empty() ? global.full_name("") : "", "", true, lock::NameKind::members};
  if (!list.pool.empty()) query.pool = global.full_name(list.pool);
  std::vector<std::vector<std::string>> rows;
  PartialReplies replies;
  const int code = replies.list(global, query, list.consistency, [&](const lock::NameView& view) {
    if (!view.member || !lock::matches(list.labels, view.member->labels)) return;
    rows.push_back(member_cells(global, view));
    if (global.output == Output::json) print(json_of(global, view));
  });
  if (code != cli::kYes) return code;
  std::ranges::sort(rows);
  if (global.output != Output::json && !rows.empty()) {
    print(cli::table({"POOL", "MEMBER", "STATE", "LABELS", "GRANTS", "WAITING", "HELD FOR", "BY", "NOTE"},
                     rows));
  }
  // The members of one pool are in one group, so the other groups do not matter.
  if (!list.pool.empty() && !rows.empty()) return cli::kYes;
  const int result = replies.finish(list.pool.empty() ? cli::kYes : cli::kNo, "members");
  if (result == cli::kNo) {
    print_notice(global.quiet, "pool " + list.pool + " has no " + (list.labels.empty() ? "" : "matching ") +
                                   "members that this client may see; see `lockctl pool ls`");
  }
  return result;
}

struct PoolListFlags {
  std::string pool;
  std::vector<std::string> labels;
  ConsistencyFlags consistency;

  void declare(Flags& flags) {
    flags.optional_operand("POOL", pool, "List only the members of this pool");
    flags.values("--label", labels, "KEY[=VALUE]", "List only the members with this label; can be repeated");
    consistency.declare(flags);
  }
  Action read(const Global& global) const {
    if (!pool.empty()) read_pool_name(pool, global);
    const auto wanted = read_labels(labels);
    const auto read_consistency = consistency.read();
    return action_for(global, ListMembers{pool, wanted, read_consistency});
  }
};

struct AllPoolsFlags {
  void declare(Flags&) {}
  Action read(const Global& global) const { return action_for(global, ListMembers{}); }
};

Verb pool_ls_verb() {
  return {.name = "ls",
          .about = "List the members with their labels, states and holders",
          .help = std::string(kPoolListHelp) + "\n" + kConsistencyHelp,
          .declare = declare<PoolListFlags>,
          .aliases = {"list"}};
}

}  // namespace

Verb pool_verb() {
  return {.name = "pool",
          .about = "Manage pools of interchangeable locks",
          .help = kPoolHelp,
          .declare = declare<AllPoolsFlags>,
          .below = {pool_add_verb(), pool_rm_verb(), pool_ls_verb(), pool_drain_verb(), pool_enable_verb()},
          .aliases = {"pools"}};
}

}  // namespace lockctl
