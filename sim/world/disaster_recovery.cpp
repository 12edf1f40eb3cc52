#include "sim/world/disaster_recovery.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "sim/world/checks/group_checks.hpp"

namespace sim {

namespace {

base::Result<node::Backup> read_backup(const std::string& file, node::Spool& spool) {
  node::BackupBuilder builder(&spool);
  if (const auto read = builder.feed(file); !read) return read.failure();
  return builder.finish();
}

}  // namespace

lock::Token DisasterRecovery::epoch_above(lock::Token highest) const {
  // This is the wall-clock time at which every run begins.
  constexpr std::chrono::hours kSince2020(24 * 365 * 7);
  const auto epoch = node::epoch_at(highest, kSince2020 + run_.queue.now());
  CHECK(epoch.ok());
  return epoch.value();
}

void DisasterRecovery::check_counters() {
  if (!restored_highest_) return;
  const auto epoch = epoch_above(*restored_highest_).value;
  for (const auto& [group, node] : newest_nodes(deployment_.servers)) {
    const auto& last = node->machine().counters();
    const auto highest = std::max(last.token.value, last.revision.value);
    if (highest <= epoch) continue;
    run_.status.fail({"core_check", "counter_ahead: group " + std::to_string(group.value) + " has issued " +
                                        std::to_string(highest) +
                                        ", but another restore would continue from " +
                                        std::to_string(epoch)});
  }
}

// Returns what `--yes --grant-after` writes, with the longest lease of the scenario as the grace period.
raft::Write DisasterRecovery::recovery_write(const node::Remains& remains, std::string note) const {
  auto longest = run_.scenario.longest_lease();
  for (const auto& workload : run_.scenario.workload)
    longest = std::max(longest, Duration(workload.ttl_ns.greatest()));
  return node::refounding(remains, epoch_above(remains.highest),
                          std::chrono::duration_cast<lock::Millis>(longest), std::move(note));
}

void DisasterRecovery::install(Server& server, const node::Backup& backup, node::Spool& spool,
                               const node::Remains& remains, std::string note) {
  for (const auto& each : deployment_.servers) cluster_.stop(each->place(), Disk::End::power_lost);
  const auto snapshot = node::first_snapshot(remains, epoch_above(remains.highest));
  checks_.raft.begin_with(snapshot);
  deployment_.membership.begin_behind(snapshot.at.index);
  begin_cluster(server, remains);
  std::vector<raft::Write> writes;
  const auto keep = [&](raft::Write write) {
    writes.push_back(std::move(write));
    return true;
  };
  CHECK(node::write_restored(backup, spool, snapshot, recovery_write(remains, std::move(note)), keep,
                             run_.scenario.node_tuning)
            .ok());
  server.provision(remains.self, remains.members, writes);
  checks_.raft.on_new_disk(server.place());
  checks_.raft.check_snapshot(server);
}

std::optional<node::Remains> DisasterRecovery::read_disks(Server& survivor) {
  auto& disk = survivor.disk();
  cluster_.stop(survivor.place(), Disk::End::killed);
  auto opened = disk.recover(survivor.epoch());
  if (const auto& error = disk.flaw()) run_.status.fail({"store_recovered", *error});
  auto* logs = base::get_if<Recovered>(&opened);
  if (!logs) return std::nullopt;
  std::vector<node::DataDirectory> directories;
  directories.push_back({survivor.id(), deployment_.network.address_of(survivor.place()), std::move(*logs)});
  for (const auto& other : deployment_.servers) {
    if (other.get() != &survivor && deployment_.membership.is_readable(*other))
      directories.push_back({other->id(), {}, other->disk().all_kept()});
  }
  const auto remains = node::look_at(directories, run_.scenario.cluster_limits);
  if (!remains.ok()) {
    run_.status.fail({"core_check", "lockd recover: " + remains.error()});
    return std::nullopt;
  }
  checks_.merges.check_recovery(directories, remains.value());
  disk.end(Disk::End::killed);
  return remains.value();
}

void DisasterRecovery::begin_cluster(const Server& first, const node::Remains& remains) {
  checks_.locks.on_new_cluster(remains.token);
  checks_.pools_and_jobs.on_new_cluster();
  checks_.transitions.on_new_cluster();
  checks_.merges.on_new_cluster();
  if (checks_.access) checks_.access->on_new_cluster();
  deployment_.surroundings.was_replaced = true;
  backup_must_cover_ = raft::Index(0);
  restored_highest_.reset();
  deployment_.store.stop_believing_records();
  const base::ClusterId cluster(first.config().cluster.value + 1);
  for (const auto& server : deployment_.servers) {
    server->set_cluster(cluster);
    if (server.get() != &first && server->id()) server->decommission();
  }
  deployment_.membership.replace_cluster(run_.queue.now(), remains);
  // The newest version has written the log, and an older one would not open it.
  for (const auto& server : deployment_.servers) {
    if (server->config().newest_level < base::kLevelNewest) cluster_.install(server->place(), {});
  }
  cluster_.cancel_repairs();
  deployment_.orders.clear();
  if (run_.scenario.safe_start) {
    deployment_.safe_start.keep_only_volume_of(first.place());
    for (const auto& server : deployment_.servers) {
      if (server.get() != &first) cluster_.restart(server->place());
    }
    return;
  }
  for (std::uint32_t added = 1; added < run_.scenario.servers; ++added)
    enqueue(deployment_.orders, {.kind = Order::Kind::add, .target = std::nullopt});
}

bool DisasterRecovery::has_lost_a_group() const {
  const auto is_left = [&](host::NodeId id) {
    return std::ranges::any_of(deployment_.servers, [&](const auto& server) {
      return server->id() == id && deployment_.membership.is_readable(*server);
    });
  };
  const auto states = checks_.transitions.newest_states();
  return !states.empty() && std::ranges::any_of(states.front().map().groups, [&](const auto& entry) {
    const auto servers = entry.second.servers();
    return 2 * std::ranges::count_if(servers, is_left) <= std::ssize(servers);
  });
}

bool DisasterRecovery::recover() {
  const auto& membership = deployment_.membership;
  auto* survivor = membership.can_decide() && !has_lost_a_group() ? nullptr : membership.newest_readable();
  if (!survivor) return false;
  const auto remains = read_disks(*survivor);
  if (!remains) {
    cluster_.schedule_repair(survivor->place());
    return false;
  }
  run_.log(server_name(survivor->place()) + " recovers alone as a new cluster");
  run_.count("recoveries");
  node::MemorySpool spool;
  install(*survivor, node::backup_of(*remains->state, spool), spool, *remains, "recovered");
  cluster_.start(*survivor);
  return true;
}

void DisasterRecovery::begin_backup() {
  backup_must_cover_ = deployment_.membership.committed();
  checks_.backups.begin_backup();
  checks_.merges.begin_backup();
}

void DisasterRecovery::end_backup(std::string file) {
  const auto fail = [&](const std::string& what) { run_.status.fail({"core_check", what}); };
  node::MemorySpool spool;
  const auto backup = read_backup(file, spool);
  if (!backup.ok()) return fail("backup_unreadable: " + backup.error());
  // Its last chunk was in flight when the cluster was replaced.
  if (backup->head.source.cluster != deployment_.servers.at(0).config().cluster.value) return;
  const raft::Index index(backup->head.source.index);
  const auto entry = std::to_string(index.value);
  run_.log("a backup covers the log up to entry " + entry);
  if (index < backup_must_cover_) {
    return fail("backup_incomplete: a backup ends with entry " + entry + ", but entry " +
                std::to_string(backup_must_cover_.value) + " was committed when it was requested");
  }
  const auto state = node::whole_state_of(backup.value(), spool).value();
  checks_.backups.check_backup(index, state);
  checks_.merges.check_backup(state);
  backup_ = std::move(file);
  backup_was_restored_ = false;
}

bool DisasterRecovery::restore() {
  auto places = deployment_.membership.inhabited();
  std::erase_if(places, [this](Place place) { return deployment_.pauses.is_dead(place); });
  if (backup_.empty() || places.empty()) return false;
  node::MemorySpool spool;
  const auto backup = read_backup(backup_, spool);
  CHECK(backup.ok());
  auto& server = deployment_.servers.at(places[run_.streams.stream("membership").below(places.size())]);
  run_.log(server_name(server.place()) + " restores the backup as a new cluster");
  run_.count("restores");
  if (std::exchange(backup_was_restored_, true)) run_.count("restores_again");
  const auto remains = node::remains_of(backup.value(), deployment_.network.address_of(server.place()));
  check_counters();
  install(server, backup.value(), spool, remains, "restored");
  restored_highest_ = remains.highest;
  checks_.merges.on_restore();
  cluster_.start(server);
  return true;
}

}  // namespace sim
