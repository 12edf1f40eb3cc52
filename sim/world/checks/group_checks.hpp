// What holds of the Raft groups behind the first: the rules of Raft for each, and what they owe one another
// when a run ends.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/violation.hpp"
#include "sim/invariants/raft_invariants.hpp"
#include "sim/invariants/raft_rules.hpp"
#include "sim/world/cluster/servers.hpp"

namespace sim {

class GroupChecks {
 public:
  // `knows_inputs`: what a server has received is taken in by the next step that is seen. Not where groups
  // step on several loops.
  GroupChecks(bool leases_hold, bool knows_inputs) : leases_hold_(leases_hold), knows_inputs_(knows_inputs) {}

  // `payload`: of a frame of a group.
  std::optional<Violation> sent(const Server& from, std::string_view payload, base::Level level);
  void received(const Server& at, const wire::Frame& frame);
  std::optional<Violation> stepped(const Server& server, host::GroupId group);
  std::optional<Violation> erased(const Server& server, host::GroupId group, host::NodeId replica);
  // Another cluster begins.
  void clear() { groups_.clear(); }

 private:
  struct Rules {
    check::RaftInvariants invariants;
    check::RaftRules rules;
    std::set<std::pair<host::NodeId, std::uint32_t>> begun = {};  // replicas, by the run of their server
    raft::Index committed = {};
    raft::Configuration members = {};  // as of there
  };
  Rules& rules_of(host::GroupId group);

  bool leases_hold_;
  bool knows_inputs_;
  std::map<host::GroupId, Rules> groups_;
};

// Of each group the replica that has applied the most, among the servers that are up.
std::map<host::GroupId, const node::Node*> newest_nodes(const Servers& servers);

// Once no fault is left, a line each: every group is where the map wants it and nowhere else, all letters
// have arrived, every name lives in one group, and the directory knows which. `members`: of the cluster.
std::vector<std::string> owed_by_groups(const Servers& servers, const raft::Configuration& members);

}  // namespace sim
