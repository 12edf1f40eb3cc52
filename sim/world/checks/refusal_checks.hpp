// Replays the committed log of every group, and checks that a refused request changes nothing.
#pragma once

#include <map>
#include <vector>

#include "sim/world/checks/log_replay.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// The replay begins when a client has received a refusal, so other runs do not pay for it.
class RefusalChecks {
 public:
  RefusalChecks(RunContext& run, const Deployment& deployment) : run_(run), deployment_(deployment) {}

  void after_step(const Server& server, const std::vector<host::GroupId>& stepped);
  void on_new_cluster() { groups_.clear(); }

 private:
  void apply(lock::Machine& machine, const raft::Entry& entry, const lock::Command* command);

  RunContext& run_;
  const Deployment& deployment_;
  std::map<host::GroupId, LogReplay> groups_;
};

}  // namespace sim
