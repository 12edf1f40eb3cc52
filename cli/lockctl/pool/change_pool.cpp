// lockctl pool add, rm, drain and enable: change the members of a pool.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "cli/common/environment.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/pool_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/output/wait_progress.hpp"
#include "cli/lockctl/pool/verbs.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr base::Duration kHolderPollInterval = std::chrono::milliseconds(200);

// The holder of a hold that still blocks the name may still be working.
std::set<lock::Token> unfinished_holds(const lock::NameView& view) {
  std::set<lock::Token> tokens;
  for (const auto& holder : view.holders) tokens.insert(holder.token);
  for (const auto& block : view.blocks) tokens.insert(block.token);
  return tokens;
}

class HolderWait {
 public:
  HolderWait(const Global& global, std::optional<base::Duration> limit)
      : global_(global), progress_(global), limit_(limit) {}

  // Records the current holds of the name, which await() then waits for.
  int record_holds(const std::string& full_name) {
    const int code = read(full_name);
    awaited_[full_name] = unfinished_holds(view_);
    return code;
  }

  int await(const std::string& full_name) {
    const auto name = global_.short_name(full_name);
    const auto own = cli::token_held(cli::environment("LOCKD_HELD"), name);
    auto& awaited = awaited_.at(full_name);
    if (awaited.empty()) return cli::kYes;
    for (;; std::this_thread::sleep_for(kHolderPollInterval)) {
      if (const int code = read(full_name); code != cli::kYes) return code;
      const auto current = unfinished_holds(view_);
      std::erase_if(awaited,
                    [&](lock::Token token) { return !current.contains(token) || token.value == own; });
      if (awaited.empty()) return cli::kYes;
      const auto state = view_.holders.empty() ? "blocked by a hold that did not end cleanly"
                                               : "held by " + view_.holders.front().who;
      if (limit_ && net::now() - begun_ >= *limit_) {
        print_notice(global_.quiet, name + " is drained, but still " + state);
        return cli::kNotInTime;
      }
      progress_.report("waiting for " + name + ": " + state, name + state);
    }
  }

 private:
  int read(const std::string& full_name) {
    const OneShot request{"pool drain", lock::Query(lock::GetStatus{full_name})};
    return request_once(global_, request, [&](const lock::Reply& reply) -> int {
      const auto* view = base::get_if<lock::NameView>(&reply);
      if (!view) return unexpected(reply);
      view_ = *view;
      return cli::kYes;
    });
  }

  const Global& global_;
  WaitProgress progress_;
  std::optional<base::Duration> limit_;
  base::Instant begun_ = net::now();
  lock::NameView view_;
  std::map<std::string, std::set<lock::Token>> awaited_;
};

// Waits until the current holds of these names have ended, and returns the exit code. A later hold, such as
// one for maintenance, is not awaited, and neither is a hold that this process runs under.
int await_holders(const Global& global, const std::vector<std::string>& full_names,
                  std::optional<base::Duration> limit) {
  if (!limit) hint_if_timeout_mistaken(global);
  HolderWait wait(global, limit);
  for (const auto& name : full_names) {
    if (const int code = wait.record_holds(name); code != cli::kYes) return code;
  }
  for (const auto& name : full_names) {
    if (const int code = wait.await(name); code != cli::kYes) return code;
  }
  return cli::kYes;
}

constexpr const char* kPoolAddHelp = R"(
A member is an ordinary lock name. It belongs to at most one pool, and stays until it is removed.
The first member creates the pool. Requests that already wait for the pool can get a new member.

For an existing member, --label replaces all labels, and without it nothing changes.

Examples:
  # Create a pool of two rigs
  lockctl pool add rigs rig1 rig2

  # Add a member with labels, or replace its labels
  lockctl pool add rigs rig3 --label gpu=a100 --label linux

Exit codes:
  0  The names are members
  2  Usage error, or a name belongs to another pool)";

constexpr const char* kPoolRemoveHelp = R"(
The current holder of a member keeps its lock. The pool ends with its last member, but requests that
already wait for it continue to wait.

Examples:
  # Remove a member after its holder has finished
  lockctl pool drain rigs rig1 --reason retired --wait
  lockctl pool rm rigs rig1

Exit codes:
  0  The members were removed
  1  At least one name was not a member of the pool; the others were removed)";

constexpr const char* kPoolDrainHelp = R"(
Requests for the pool no longer get these members. The current holders finish undisturbed. A request
for the member's own name, as in `lockctl run rig2 -- ./repair`, and --any still get it.

Examples:
  # Take a rig out of service
  lockctl pool drain rigs rig2 --reason "fan is broken"

  # The same, and wait up to an hour until its holder has finished
  lockctl pool drain rigs rig2 --reason "kernel update" --wait -w 1h

Exit codes:
  0    The members are drained; --wait: their holders have finished
  2    Usage error, or a name is not a member of the pool
  124  Timeout; after that of -w, the members stay drained)";

constexpr const char* kPoolEnableHelp = R"(
Requests for the pool can get these members again, also those that already wait.

Examples:
  # Return a drained rig to service
  lockctl pool enable rigs rig2

Exit codes:
  0  The members are enabled
  2  Usage error, or a name is not a member of the pool)";

constexpr const char* kPoolChangeJson = R"(

JSON output:
  pool, changed (the number of members that the command has changed))";

// Returns text such as `drained 1 member; 2 were already drained`.
std::string pool_change_summary(const lock::ChangePool& change, std::size_t changed) {
  struct Wording {
    const char* done;
    const char* unchanged;
  };
  const Wording wording = change.action == lock::PoolAction::remove   ? Wording{"removed", "not in the pool"}
                          : change.action == lock::PoolAction::drain  ? Wording{"drained", "already drained"}
                          : change.action == lock::PoolAction::enable ? Wording{"enabled", "already enabled"}
                          : change.labels ? Wording{"added or relabeled", "already in the pool"}
                                          : Wording{"added", "already in the pool"};
  const auto text = wording.done + (" " + std::to_string(changed)) + (changed == 1 ? " member" : " members");
  if (changed >= change.members.size()) return text;
  const auto rest = change.members.size() - changed;
  return text + "; " + std::to_string(rest) + (rest == 1 ? " was " : " were ") + wording.unchanged;
}

int execute(const Global& global, const lock::ChangePool& change) {
  return request_once(global, {"pool", lock::Operation(change)}, [&](const lock::Reply& reply) -> int {
    const auto* updated = base::get_if<lock::Updated>(&reply);
    if (!updated) return unexpected(reply);
    const auto pool = global.short_name(change.pool);
    if (global.output == Output::json)
      print(json_object({{"pool", pool}, {"changed", std::uint64_t{updated->count}}}));
    print_notice(global.quiet, "pool " + pool + ": " + pool_change_summary(change, updated->count));
    const bool is_missing =
        change.action == lock::PoolAction::remove && updated->count < change.members.size();
    return is_missing ? cli::kNo : cli::kYes;
  });
}

template <lock::PoolAction kAction>
struct PoolChangeFlags {
  std::string pool, reason;
  std::vector<std::string> members;

  void declare(Flags& flags) {
    flags.operand("POOL", pool, "Pool name, such as rigs");
    flags.operand("MEMBER", members, "Lock names, such as rig1 rig2");
    flags.value("--reason,--note", reason, "TEXT",
                kAction == lock::PoolAction::drain ? "Reason to show to waiters and in `pool ls` (required)"
                                                   : "Reason to record in the audit trail");
  }
  lock::ChangePool read_change(const Global& global) const {
    check_text("--reason", reason);
    lock::ChangePool change{global.full_name(read_pool_name(pool, global)), kAction};
    change.note = reason;
    for (const auto& list : members) {
      for (const auto& name : split_at_commas(list)) {
        check_name(name, global);
        if (kAction == lock::PoolAction::add && name.find('*') != std::string::npos)
          throw UsageError("'" + name + "': a member cannot be a pattern; list the names, as in rig1 rig2");
        change.members.push_back(global.full_name(name));
      }
    }
    std::ranges::sort(change.members);
    change.members.erase(std::ranges::unique(change.members).begin(), change.members.end());
    return change;
  }
  Action read(const Global& global) const {
    return [global, change = read_change(global)] { return execute(global, change); };
  }
};

struct PoolAddFlags : PoolChangeFlags<lock::PoolAction::add> {
  std::vector<std::string> labels;
  bool has_no_labels = false;

  void declare(Flags& flags) {
    flags.values("--label", labels, "KEY[=VALUE]", "Label by which requests can select; can be repeated");
    flags.toggle("--no-labels", has_no_labels, "Remove the labels of existing members");
    PoolChangeFlags::declare(flags);
  }
  Action read(const Global& global) const {
    if (has_no_labels && !labels.empty()) throw UsageError("--no-labels cannot be used with --label");
    auto change = read_change(global);
    if (has_no_labels || !labels.empty()) change.labels = read_labels(labels);
    return [global, change] { return execute(global, change); };
  }
};

struct PoolDrainFlags : PoolChangeFlags<lock::PoolAction::drain> {
  bool wait = false;
  std::string at_most;

  void declare(Flags& flags) {
    PoolChangeFlags::declare(flags);
    flags.toggle("--wait", wait, "Wait until the current holders have finished");
    flags.value("-w", at_most, "DURATION", "Time limit of --wait, which it implies (default: none)");
  }
  Action read(const Global& global) const {
    if (reason.find_first_not_of(' ') == std::string::npos)
      throw UsageError("--reason is required; waiters and `lockctl pool ls` show it");
    const auto limit = read_maybe_duration("-w", at_most);
    return [global, change = read_change(global), waits = wait || limit, limit] {
      const int code = execute(global, change);
      return code == cli::kYes && waits ? await_holders(global, change.members, limit) : code;
    };
  }
};

}  // namespace

Verb pool_add_verb() {
  return {.name = "add",
          .about = "Add members to a pool, or replace their labels",
          .help = std::string(kPoolAddHelp) + kPoolChangeJson,
          .declare = declare<PoolAddFlags>};
}

Verb pool_rm_verb() {
  return {.name = "rm",
          .about = "Remove members from a pool",
          .help = std::string(kPoolRemoveHelp) + kPoolChangeJson,
          .declare = declare<PoolChangeFlags<lock::PoolAction::remove>>,
          .aliases = {"remove"}};
}

Verb pool_drain_verb() {
  return {.name = "drain",
          .about = "Stop granting members, and let their holders finish",
          .help = std::string(kPoolDrainHelp) + kPoolChangeJson,
          .declare = declare<PoolDrainFlags>};
}

Verb pool_enable_verb() {
  return {.name = "enable",
          .about = "Grant drained members again",
          .help = std::string(kPoolEnableHelp) + kPoolChangeJson,
          .declare = declare<PoolChangeFlags<lock::PoolAction::enable>>};
}

}  // namespace lockctl
