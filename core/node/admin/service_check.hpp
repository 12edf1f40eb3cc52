// Decides whether a server can grant locks, can only renew and release them, or can do neither, and why.
#pragma once

#include <optional>
#include <string>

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
  void set_other_groups(const lock::ServiceState& state) { other_groups_ = state; }

  // Requires the first group.
  lock::ServiceState of_server() const;
  // Returns what this replica of another group contributes to of_server(). A group without a leader does not
  // count, because it would affect all its servers alike.
  lock::ServiceState of_other_group() const;
  // Returns true for a follower that knows a leader, but does not learn of its commits.
  bool misses_changes() const;

 private:
  lock::Cause cause() const;
  std::string reason_for(lock::Cause cause) const;
  bool is_commit_stalled() const;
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
};

}  // namespace node
