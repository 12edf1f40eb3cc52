// Checks everything that servers do for clients against the permissions of the clients' accounts.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/wire/frame.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/machine/connections.hpp"
#include "sim/world/checks/access_log.hpp"
#include "sim/world/cluster/servers.hpp"

namespace sim {

// A command is checked when its group's log is replayed. Any other reply is checked against the versions of
// the rules that the replica which produced it can have had.
class AccessChecker {
 public:
  explicit AccessChecker(const Servers& servers) : servers_(servers) {}

  void on_request(ConnectionNumber from, const wire::Frame& frame, const lock::Identity& by);
  void on_reply(Place server, ConnectionNumber to, const std::string& frame);
  // `stepped` lists the groups that the server has stepped. Returns the first error so far.
  std::optional<std::string> after_step(const Server& server, const std::vector<base::GroupId>& stepped);
  // A recovery or restore has replaced the cluster. The check continues from the state of the new one.
  void on_new_cluster();

  void count_into(Coverage& coverage) const;

 private:
  struct Call {
    lock::Identity by;
    lock::Request request;
    lock::Consistency consistency;
    AccessTick arrived_at;
    raft::Index first_group_at_arrival;  // its last applied index on any server
  };
  struct SentReply {
    Call call;
    lock::Reply reply;
    std::optional<lock::Location> location;
  };
  // The indexes that a replica went through in its last step.
  struct Progress {
    raft::Index before;
    raft::Index now;
  };

  void follow(const Server& server, base::GroupId group);
  void follow_first_group();
  void follow_other_groups();
  void check_sender(base::GroupId group, raft::Index index, const lock::Command& command,
                    const lock::Machine& machine);
  void check_reply(Place server, const Call& call, const lock::Reply& reply);
  // `check(version)` returns what is wrong under those rules.
  std::optional<std::string> check_with_local_rules(Place server, const auto& check) const;
  std::optional<std::string> check_remote_reply(const Call& call, const lock::Reply& reply) const;
  static bool is_confirmed(const Call& call);
  bool may_have_served(base::GroupId group, raft::Index index, const Call& call) const;
  void check_propagation(const Call& call, const lock::ChangePolicy& change);
  void fail(std::string what);

  const Servers& servers_;
  std::map<base::GroupId, AccessLog> logs_;
  std::map<std::pair<base::GroupId, Place>, Progress> replicas_;
  AccessTick tick_ = 0;
  // The commands that clients have sent, each signed with its sender, and the parts that a router keeps.
  std::set<std::string> submitted_;
  std::map<std::string, std::vector<raft::Index>> policy_changes_;  // where each is in the first group's log
  std::map<std::pair<ConnectionNumber, std::uint64_t>, Call> calls_;
  std::map<Place, std::vector<SentReply>> replies_;  // that each server has sent in its current step
  check::Permissions::Counts counts_;
  std::optional<std::string> error_;
};

}  // namespace sim
