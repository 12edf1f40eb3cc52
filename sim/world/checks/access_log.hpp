// Replays the log of one Raft group for the access checker, and remembers the rules after each entry.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/node/node.hpp"
#include "sim/invariants/permissions.hpp"

namespace sim {

// Orders the observations of the access checker.
using AccessTick = std::uint64_t;

class AccessLog {
 public:
  // What a replica that has applied one index knows.
  struct Version {
    lock::LogTime stamp;
    std::shared_ptr<const check::PermissionRules> rules;
    std::shared_ptr<const lock::ShardState> shards;
    AccessTick applied_at = 0;
    AccessTick seen_at = 0;  // when a replica was last at this index
  };
  struct Context {
    const std::map<base::GroupId, AccessLog>& logs;
    AccessTick now;
    // Called before a command of the entry at that index is applied.
    std::function<void(raft::Index, const lock::Command&, const lock::Machine&)> on_command;
    std::function<void(std::string)> fail;
    check::Permissions::Counts& counts;
  };

  // Begins with the state of this replica, which is not checked.
  explicit AccessLog(const node::Node& node) { begin_with(node); }
  // Replays the entries that the replica is the first to apply.
  void follow(const node::Node& node, const Context& context);
  void mark_seen(raft::Index from, raft::Index to, AccessTick now);

  const lock::Machine& machine() const { return machine_; }
  raft::Index first() const { return first_; }
  raft::Index last() const { return raft::Index(first_.value + versions_.size() - 1); }
  const Version& at(raft::Index index) const { return versions_.at(index.value - first_.value); }
  // Returns when a replica was last seen before first().
  AccessTick lagged_at() const { return lagged_at_; }
  // Returns the index in the first group's log that this group's rules are from, if that is known.
  std::optional<raft::Index> rules_index() const { return rules_index_; }

 private:
  struct SentRules {
    std::shared_ptr<const check::PermissionRules> rules;  // null if they are unknown
    raft::Index index;
  };

  void begin_with(const node::Node& node);
  void replay(const raft::Entry& entry, const Context& context);
  void apply(lock::LogTime stamp, const lock::Command* command, const Context& context);
  void prepare_for(const lock::ReceiveMessages& delivery, const Context& context);
  void note_sent_rules(const std::vector<base::GroupId>& groups, const SentRules& sent);

  lock::Machine machine_;
  check::Permissions permissions_;
  raft::Index first_;
  AccessTick lagged_at_ = 0;
  std::vector<Version> versions_;  // from index first_
  std::shared_ptr<const lock::ShardState> shards_;
  // In the first group: the rules at the time of its messages, by recipient and the number of the last
  // message.
  std::map<base::GroupId, std::map<std::uint64_t, SentRules>> sent_rules_;
  std::optional<raft::Index> rules_index_;
  bool has_found_deadlock_ = false;  // in the current entry
  raft::Index compared_;             // when machine_ was last compared with a replica
};

}  // namespace sim
