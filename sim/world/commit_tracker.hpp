// Follows the log of the first group as it is committed, and updates the membership from it.
#pragma once

#include "sim/world/checks/safety_checks.hpp"
#include "sim/world/cluster/deployment.hpp"

namespace sim {

class CommitTracker {
 public:
  CommitTracker(RunContext& run, Membership& membership, SafetyChecks& checks)
      : run_(run), membership_(membership), checks_(checks), random_(run.streams.stream("membership")) {}

  // Processes the entries that `server` is the first to commit. RaftChecks verifies that the others agree.
  void follow(const Server& server);

 private:
  // Publishes the changes, and schedules EventKind::retire for each removed member.
  void commit_configuration(const Server& server, const raft::Configuration& configuration);

  RunContext& run_;
  Membership& membership_;
  SafetyChecks& checks_;
  RandomStream& random_;
};

}  // namespace sim
