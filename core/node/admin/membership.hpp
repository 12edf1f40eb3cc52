// Reports changes of this group's members. In a group other than the first, the leader also changes the
// members until they are those that the group map wants (core/api/group_map.hpp).
#pragma once

#include <optional>
#include <set>

#include "core/node/step/context.hpp"

namespace node {

class Membership {
 public:
  explicit Membership(Context& context) : context_(context) {}

  // Notes each new configuration and this server's removal once. Call it after Raft's flush.
  void report_changes();
  // Notes each peer that has lost acknowledged entries, once per term.
  void report_lost_entries();
  bool has_lost_entries(NodeId peer) const { return lost_entries_.contains(peer); }

  void set_wanted(const WantedMembers& wanted) { wanted_ = wanted; }
  // Starts the next change towards the wanted members, if this server leads.
  void reconcile();
  // Returns WantedMembers::version if this server leads and those members are committed, and otherwise 0.
  std::uint64_t placed_version() const;
  base::Level wanted_level() const { return wanted_ ? wanted_->level : base::Level(); }
  bool is_idle() const { return !context_.raft().is_leader() || !wanted_ || placed_version() != 0; }

 private:
  Context& context_;
  std::optional<raft::Configuration> reported_;
  bool is_removed_ = false;
  std::set<NodeId> lost_entries_;
  std::optional<WantedMembers> wanted_;
};

}  // namespace node
