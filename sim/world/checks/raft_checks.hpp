// Applies the invariants and rules of Raft (sim/invariants) to all groups of a run.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/invariants/raft_invariants.hpp"
#include "sim/invariants/raft_rules.hpp"
#include "sim/world/checks/group_checks.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

// Returns whether the servers' clocks stay within the drift that leases depend on.
bool clock_drift_is_bounded(const Scenario& scenario);

// Reports violations to the run's status. Unless a comment says otherwise, a check runs only if the scenario
// has "raft_invariants".
class RaftChecks {
 public:
  RaftChecks(RunContext& run, const Deployment& deployment);

  // Returns true for a server's first start in this cluster. A later start is compared with what the server
  // promised before it stopped.
  bool on_start(const Server& server);
  // A step is checked in two parts, because the checks of newly committed entries run between them.
  void check_invariants(const Server& server);
  void check_rules(const Server& server, const std::vector<host::GroupId>& stepped);
  // Checks that an entry that `server` has just committed is on the disks of a quorum.
  void check_durability(const Server& server, raft::Position position);
  // Checks the snapshot on the server's disk, if it is a new one.
  void check_snapshot(const Server& server);
  // Checks that every member has had a program that knows the level that a leader begins. It always runs.
  void check_level(const Server& server, base::Level level);
  // Checks that no member has run only with --hold-level, unless the operator raises the level. It always
  // runs.
  void check_raise(const raft::Configuration& raised);
  // Checks the final state of every running server.
  void check_final_states();

  void on_send(const Server& from, host::NodeId to, const raft::Message& message);
  void on_group_send(const Server& from, const std::string& frame);
  void on_receive(const Server& at, host::NodeId from, const wire::Frame& frame);
  void on_erase(const Server& server, host::GroupId group, host::NodeId replica);
  void on_install(Place place, const InstalledProgram& program);
  void on_new_disk(Place place) { checked_snapshots_[place] = raft::Index(0); }

  // A restored or recovered cluster begins with this snapshot, at an index that no server ever had.
  void begin_with(const raft::SnapshotMeta& first);

 private:
  bool is_active() const { return run_.scenario.checks.raft_invariants && !run_.status.failed(); }
  void report(const std::optional<check::Violation>& found);
  void report(std::optional<Violation> found);
  void check_other_group(const Server& server, host::GroupId group);

  RunContext& run_;
  const Deployment& deployment_;
  check::RaftInvariants invariants_;
  check::RaftRules rules_;
  GroupChecks other_groups_;
  std::set<host::NodeId> started_;
  std::vector<raft::Index> checked_snapshots_;  // by place
  std::vector<base::Level> newest_levels_;      // by place: the newest that any of its programs has known
  std::vector<base::Level> allowed_levels_;     // the same, of its programs without --hold-level
};

}  // namespace sim
