// The check `serializable`. It replays the committed log of every group against the reference model of keys.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "sim/world/checks/key_replies.hpp"
#include "sim/world/checks/log_replay.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// The replay begins when a server receives the first request for keys, so other runs do not pay for it.
class KeyChecks {
 public:
  KeyChecks(RunContext& run, const Deployment& deployment) : run_(run), deployment_(deployment) {}

  void on_request(const wire::Frame& frame);
  void after_step(const Server& server, const std::vector<host::GroupId>& stepped);
  // Checks the clients' replies since the current cluster began. Call it at the end of the run.
  void check_replies();

 private:
  bool is_active() const { return !run_.status.failed() && period_.until == Time::max(); }
  void begin_cluster(base::ClusterId cluster);
  void follow(host::GroupId id, const node::Node& node);
  void report(const LogReplay& group, const std::optional<std::string>& error);

  RunContext& run_;
  const Deployment& deployment_;
  std::optional<base::ClusterId> cluster_;  // nullopt before the first request for keys
  KeyPeriod period_;
  std::map<host::GroupId, LogReplay> groups_;
  check::KeyModel model_;
};

}  // namespace sim
