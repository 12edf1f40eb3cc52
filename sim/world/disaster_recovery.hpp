// Replaces the cluster as a person would with `lockd recover` or `lockd restore`, and checks backups.
#pragma once

#include <optional>
#include <string>

#include "core/recovery/restore.hpp"
#include "sim/world/checks/safety_checks.hpp"
#include "sim/world/simulated_cluster.hpp"

namespace sim {

class DisasterRecovery {
 public:
  DisasterRecovery(RunContext& run, Deployment& deployment, SafetyChecks& checks, SimulatedCluster& cluster)
      : run_(run), deployment_(deployment), checks_(checks), cluster_(cluster) {}

  // Starts a new cluster from the readable disks. Returns false if there is none, or if each group has a
  // majority.
  bool recover();
  // Starts a new cluster from the newest backup, on a machine of the old one. Returns false if it cannot.
  bool restore();
  // The backup `file` must contain everything that was committed when begin_backup() was called.
  void begin_backup();
  void end_backup(std::string file);
  // No counter of a restored cluster may be above the epoch that another restore of its backup would choose.
  void check_counters();

 private:
  bool has_lost_a_group() const;
  lock::Token epoch_above(lock::Token highest) const;
  raft::Write recovery_write(const node::Remains& remains, std::string note) const;
  // Stops the survivor and reads all disks. Returns nullopt if the survivor's disk cannot be read.
  std::optional<node::Remains> read_disks(Server& survivor);
  // Stops all servers, and gives this one a new disk with the backup.
  void install(Server& server, const node::Backup& backup, node::Spool& spool, const node::Remains& remains,
               std::string note);
  // Makes `first` the only server of a new cluster. The operator adds the others again, with empty disks.
  void begin_cluster(const Server& first, const node::Remains& remains);

  RunContext& run_;
  Deployment& deployment_;
  SafetyChecks& checks_;
  SimulatedCluster& cluster_;
  std::string backup_;  // the newest file
  bool backup_was_restored_ = false;
  std::optional<lock::Token> restored_highest_;  // of the backup from which the cluster was restored
  raft::Index backup_must_cover_;
};

}  // namespace sim
