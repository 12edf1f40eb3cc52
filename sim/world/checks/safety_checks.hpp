// The checks that must hold after every step of a run, whatever faults are active.
#pragma once

#include <optional>

#include "sim/world/checks/access_checker.hpp"
#include "sim/world/checks/backup_checks.hpp"
#include "sim/world/checks/key_checks.hpp"
#include "sim/world/checks/lock_checks.hpp"
#include "sim/world/checks/merge_checks.hpp"
#include "sim/world/checks/pool_job_checks.hpp"
#include "sim/world/checks/raft_checks.hpp"
#include "sim/world/checks/transition_checks.hpp"

namespace sim {

struct SafetyChecks {
  SafetyChecks(RunContext& run, const Deployment& deployment)
      : raft(run, deployment),
        locks(run, deployment),
        keys(run, deployment),
        pools_and_jobs(run, deployment),
        backups(run, deployment),
        transitions(run),
        merges(run, transitions) {
    if (run.scenario.has_accounts()) access.emplace(deployment.servers);
  }

  RaftChecks raft;
  LockChecks locks;
  KeyChecks keys;
  PoolJobChecks pools_and_jobs;
  BackupChecks backups;
  TransitionChecks transitions;
  MergeChecks merges;
  std::optional<AccessChecker> access;  // exists if clients have accounts
};

}  // namespace sim
