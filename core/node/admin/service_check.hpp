// Decides whether a server can grant locks, can only renew and release them, or can do neither, and why.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "core/api/service.hpp"
#include "core/node/admin/catch_up.hpp"
#include "core/node/admin/levels.hpp"
#include "core/node/disk/disk_monitor.hpp"

namespace node {

class ServiceCheck {
 public:
  ServiceCheck(const Context& context, const CatchUp& catch_up, const DiskMonitor& disk, const Levels& levels)
      : context_(context), catch_up_(catch_up), disk_(disk), levels_(levels) {}

  // A step calls this after it has taken its inputs.
  void update();
  // Another member has a leader, and therefore refuses to vote for this one.
  void on_leader_elsewhere();
  void set_other_groups(const lock::ServiceState& state) { other_groups_ = state; }

  // Requires the first group.
  lock::ServiceState of_server() const;
  // Returns what this replica of another group contributes to of_server(). A group that has no leader at
  // all does not count, because it affects all its servers alike.
  lock::ServiceState of_other_group() const;
  // Returns true for a follower that knows a leader, but does not learn of its commits.
  bool misses_changes() const;

 private:
  lock::Cause cause() const;
  std::string reason_for(lock::Cause cause) const;
  bool is_commit_stalled() const;
  bool is_cut_off() const;
  bool is_connected(NodeId member) const;
  std::string describe_stalled_commit() const;
  std::string describe_disconnected() const;

  const Context& context_;
  const CatchUp& catch_up_;
  const DiskMonitor& disk_;
  const Levels& levels_;
  lock::ServiceState other_groups_;
  // The commit index and the term have had these values, with later entries waiting, since that time.
  raft::Position committed_;
  std::optional<Instant> waiting_since_;
  // The first and the latest time since this replica lost its leader at which another member had one.
  std::optional<std::pair<Instant, Instant>> leader_elsewhere_;
};

}  // namespace node
