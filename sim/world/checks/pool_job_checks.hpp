// Replays the committed log of every group against the models of pools and of jobs.
#pragma once

#include <map>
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
  // A recovery or restore has replaced the cluster. The models continue from the state of the new one.
  void on_new_cluster();

 private:
  void follow(host::GroupId id, const node::Node& node);
  void check_step(const check::Transition& step, raft::Index index);

  RunContext& run_;
  const Deployment& deployment_;
  bool has_begun_ = false;
  bool has_had_rows_ = false;
  bool has_gap_ = false;  // An entry was compacted before it could be replayed.
  std::map<host::GroupId, LogReplay> groups_;
  check::PoolModel pools_;
  check::JobModel jobs_;
};

}  // namespace sim
