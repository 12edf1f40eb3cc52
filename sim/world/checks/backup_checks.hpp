// Compares each backup of a single group with the state that the servers had at its entry.
#pragma once

#include <map>
#include <optional>

#include "sim/world/cluster/deployment.hpp"

namespace sim {

class BackupChecks {
 public:
  BackupChecks(RunContext& run, const Deployment& deployment) : run_(run), deployment_(deployment) {}

  void begin_backup();
  void after_step(const Server& server);
  void check_backup(raft::Index index, const lock::Machine& backup);

 private:
  RunContext& run_;
  const Deployment& deployment_;
  // The states of the first group since the backup was requested, or nullopt between backups.
  std::optional<std::map<raft::Index, lock::Machine>> states_;
};

}  // namespace sim
