// Checks the Raft groups other than the first: the rules of Raft for each, and their consistency at the end
// of a run.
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
  // `sees_inputs` means that the next observed step of a server processes all that it has received. That is
  // false if groups run on several loops.
  GroupChecks(bool leases_hold, bool sees_inputs) : leases_hold_(leases_hold), sees_inputs_(sees_inputs) {}

  // `payload` is that of a group frame.
  std::optional<Violation> sent(const Server& from, std::string_view payload, base::Level level);
  void received(const Server& at, const wire::Frame& frame);
  std::optional<Violation> stepped(const Server& server, host::GroupId group);
  std::optional<Violation> erased(const Server& server, host::GroupId group, host::NodeId replica);
  // Forgets all groups when a new cluster begins.
  void clear() { groups_.clear(); }

 private:
  struct Rules {
    check::RaftInvariants invariants;
    check::RaftRules rules;
    std::set<std::pair<host::NodeId, std::uint32_t>> started = {};  // replica and server epoch
    raft::Index committed = {};
    raft::Configuration members = {};  // at `committed`
    // Servers erase the replicas of a removed group at any moment, so their last steps may go unobserved.
    bool is_removed = false;
  };
  Rules& rules_of(host::GroupId group);

  bool leases_hold_;
  bool sees_inputs_;
  std::map<host::GroupId, Rules> groups_;
};

// Returns, for each group, the running replica that has applied the most.
std::map<host::GroupId, const node::Node*> newest_nodes(const Servers& servers);

// Once all faults have ended, every group must be exactly where the map places it, all inter-group messages
// must be delivered, and every name must be in the one group that the directory lists. Returns a line for
// each exception. `members` are those of the cluster.
std::vector<std::string> owed_by_groups(const Servers& servers, const raft::Configuration& members);

}  // namespace sim
