// Replays the committed log of every group against the models of pools and of jobs, and checks backups.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/invariants/job_model.hpp"
#include "sim/invariants/pool_model.hpp"
#include "sim/world/checks/log_replay.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// The replay begins with the first request for a pool or a scheduled job, so other runs do not pay for it.
class PoolJobChecks {
 public:
  PoolJobChecks(RunContext& run, const Deployment& deployment) : run_(run), deployment_(deployment) {}

  void on_request(const wire::Frame& frame);
  void after_step(const Server& server, const std::vector<host::GroupId>& stepped);
  // A backup must have each member and job as it was at some time since begin_backup().
  void begin_backup();
  void check_backup(const lock::Machine& backup);
  // A recovery or restore has replaced the cluster. The models continue from the state of the new one.
  void on_new_cluster();
  // The new cluster must begin with the members and jobs of this backup.
  void on_restore(const lock::Machine& backup) { restored_ = durable_rows(backup); }

 private:
  // What no backup and no restore may change, by "member NAME" or "job NAME".
  using Rows = std::map<std::string, std::string>;
  static Rows durable_rows(const lock::Machine& machine);

  void follow(host::GroupId id, const node::Node& node);
  void check_step(const check::Transition& step, raft::Index index);
  void note_versions(const check::Transition& step);

  RunContext& run_;
  const Deployment& deployment_;
  bool has_begun_ = false;
  bool has_gap_ = false;  // An entry was compacted before it could be replayed.
  std::map<host::GroupId, LogReplay> groups_;
  check::PoolModel pools_;
  check::JobModel jobs_;
  Rows current_;
  // The versions of each row since the backup began. An empty text means that the row did not exist.
  std::map<std::string, std::set<std::string>> versions_;
  std::optional<Rows> restored_;
};

}  // namespace sim
