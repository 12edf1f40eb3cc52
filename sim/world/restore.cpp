// A backup of the cluster as it runs, and what a person does with `lockd restore`.
#include "core/recovery/restore.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "sim/world/world.hpp"

namespace sim {

namespace {

base::Result<node::Backup> read_backup(const std::string& file) {
  node::BackupBuilder builder;
  if (const auto read = builder.feed(file); !read) return read.failure();
  return builder.finish();
}

}  // namespace

void World::begin_backup() {
  backup_covers_ = membership_.committed;
}

// What was acknowledged before somebody asked for the backup is in it.
void World::end_backup(std::string file) {
  const auto backup = read_backup(file);
  if (!backup.ok()) return violate({"core_check", "backup_unreadable: " + backup.error(), {}});
  // Its last piece was on the way when another cluster began.
  if (backup->head.source.cluster != servers_.at(0).config().cluster.value) return;
  const raft::Index at(backup->head.source.index);
  const auto entry = std::to_string(at.value);
  tell("a backup holds everything up to entry " + entry);
  if (at < backup_covers_)
    return violate({"core_check",
                    "backup_incomplete: a backup ends with entry " + entry +
                        "; when it was asked for, entry " + std::to_string(backup_covers_.value) +
                        " was committed",
                    {}});
  // What was made of several groups is a state that none of them has had.
  if (scenario_.checks.raft_invariants && backup->machine.placement() == nullptr &&
      invariants_.applied({}, at, backup->machine.digest()))
    return violate({"core_check",
                    "backup_state: a backup that ends with entry " + entry +
                        " holds another state than the servers had there",
                    {}});
  backup_ = std::move(file);
  is_restored_ = false;
}

// What lockctl backup has written becomes the first server of another cluster, on a machine of the old one's.
bool World::restore() {
  auto homes = membership_.inhabited();
  std::erase_if(homes, [this](Place place) { return pauses_.is_buried(place); });
  if (backup_.empty() || homes.empty()) return false;
  const auto backup = read_backup(backup_);
  CHECK(backup.ok());
  auto& home = servers_.at(homes[random_.below(homes.size())]);
  tell("server " + std::to_string(home.place() + 1) + " begins with the backup, as another cluster");
  count(coverage_, "restores");
  if (std::exchange(is_restored_, true)) count(coverage_, "restores_again");
  const auto remains = node::remains_of(backup.value(), network_.address_of(home.place()));
  end_cluster();
  raft::Recovered snapshot;
  snapshot.snapshot = {remains.last, remains.stamp, remains.members};
  if (backup->machine.placement() != nullptr) {
    invariants_ = check::RaftInvariants();
    invariants_.begin_behind(snapshot.snapshot);
  }
  invariants_.refounded(snapshot);
  begin_anew(home, remains);
  home.move_in(node::kFirstServer, remains.members,
               node::writes_of(backup.value(), remains, refounding(remains, "restored")));
  snapshots_seen_[home.place()] = raft::Index(0);
  look_at_snapshot(home);
  start_server(home);
  return true;
}

}  // namespace sim
