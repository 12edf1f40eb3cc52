// What the planner knows about each group: its last report, and whether a decision about it is in progress.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/api/group_map.hpp"
#include "core/base/time.hpp"
#include "core/wire/peer/report.hpp"

namespace host {

using base::GroupId;
using base::Instant;
using base::NodeId;

struct Decision {
  using Action = base::Variant<lock::PlaceReplicas, lock::ReplicasPlaced, lock::TransferLeadership,
                               lock::MoveNames, lock::StartMove, lock::AddGroup, lock::ChangeMembers>;
  GroupId group;  // The action changes this group, or moves names out of it.
  Action action;
  std::string why;
  bool is_merge = false;
};

class GroupTracker {
 public:
  struct State {
    NodeId leader;
    Instant leader_since;
    std::optional<Instant> reported;
    wire::GroupReport report;
    std::optional<Instant> hot_since, cold_since;
    std::optional<Instant> busy_until;
    std::optional<Instant> last_placed;
    // After a failed move, the group is not split or merged until then. The pause doubles with each failure
    // in a row.
    std::optional<Instant> paused_until;
    base::Duration pause = {};
  };

  explicit GroupTracker(base::Duration decision_timeout) : decision_timeout_(decision_timeout) {}

  void on_report(Instant now, NodeId from, const wire::Report& report, const lock::PlacementPolicy& policy);
  void on_decided(Instant now, const Decision& decision);
  // Returns the pause that begins if the decision was a move and was refused.
  std::optional<base::Duration> on_finished(Instant now, const Decision& decision, bool is_refused);

  State& operator[](GroupId group) { return states_[group]; }
  const std::map<GroupId, State>& all() const { return states_; }
  bool is_busy(Instant now, GroupId group) { return states_[group].busy_until > now; }
  bool has_leader(Instant now, GroupId group);
  // Returns true if the group has a leader and is not busy.
  bool is_ready(Instant now, GroupId group);
  bool is_adding_group(Instant now) const { return adding_until_ > now; }

 private:
  base::Duration decision_timeout_;
  std::map<GroupId, State> states_;
  std::optional<Instant> adding_until_;
};

}  // namespace host
