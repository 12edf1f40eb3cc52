// Creates and erases this server's replicas as the map requires (api/group_map.hpp), and passes each one the
// members that its group should have.
#pragma once

#include <optional>
#include <tuple>

#include "core/host/replicas/local_groups.hpp"

namespace host {

class Reconciler {
 public:
  explicit Reconciler(LocalGroups& groups)
      : groups_(groups), replay_end_(groups.first().raft().log().last()) {}

  // Call it between LocalGroups::step() and LocalGroups::flush().
  void run();

 private:
  bool has_current_map() const;
  bool erase_removed_groups();
  bool reconcile(GroupId group, const lock::Replicas& replicas);
  void bootstrap(GroupId group, NodeId id, const lock::Founding& founding);

  LocalGroups& groups_;
  std::optional<raft::Position> replay_end_;  // The first group's log ended here when the server started.
  // The replicas match this GroupMap::replicas_version, level, and LocalGroups::membership_changes().
  std::optional<std::tuple<std::uint64_t, base::Level, std::uint64_t>> reconciled_;
};

}  // namespace host
