#include "sim/world/checks/backup_checks.hpp"

#include <string>
#include <utility>

#include "sim/invariants/state_comparison.hpp"

namespace sim {

void BackupChecks::begin_backup() {
  states_.emplace();
  for (const auto& server : deployment_.servers) {
    if (server->is_up()) after_step(*server);
  }
}

void BackupChecks::after_step(const Server& server) {
  // The operator may abandon a backup.
  constexpr std::size_t kKeptStatesMax = 10'000;
  if (states_ && states_->size() < kKeptStatesMax)
    states_->try_emplace(server.node().applied(), server.node().machine());
}

void BackupChecks::check_backup(raft::Index index, const lock::Machine& backup) {
  const auto states = std::exchange(states_, std::nullopt);
  // A backup that was merged from several groups has a state that no server ever had.
  if (!states || !states->contains(index) || backup.placement() != nullptr) return;
  run_.count("backups_compared");
  const char* part = check::backup_difference(states->at(index), backup);
  if (part == nullptr) return;
  run_.status.fail({"core_check", "backup_state: a backup that ends with entry " +
                                      std::to_string(index.value) +
                                      " differs from the state of the servers in its " + part});
}

}  // namespace sim
