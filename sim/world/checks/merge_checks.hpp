// Checks that a recovery and a backup keep the records and keys that they promise to keep.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "core/recovery/recovery.hpp"
#include "sim/world/checks/transition_checks.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

class MergeChecks {
 public:
  MergeChecks(RunContext& run, const TransitionChecks& transitions) : run_(run), transitions_(transitions) {}

  void after_step(const Server& server, const std::vector<host::GroupId>& stepped);
  void on_new_cluster();

  // Each name must have the newest committed state that any directory has. Where the cluster had a newer one,
  // `remains` must list the name as at risk.
  void check_recovery(const std::vector<node::DataDirectory>& directories, const node::Remains& remains);

  void begin_backup() { before_backup_ = transitions_.newest_states(); }
  // The backup must have everything that was applied when it began.
  void check_backup(const lock::Machine& backup);

 private:
  // Returns the part of the log that is known to be committed.
  raft::Recovered committed_part(host::NodeId server, host::GroupId group, raft::Recovered log) const;

  RunContext& run_;
  const TransitionChecks& transitions_;
  std::map<std::pair<host::NodeId, host::GroupId>, raft::Position> applied_;
  std::vector<lock::Machine> before_backup_;
};

}  // namespace sim
