// A majority is gone for good: what a person does with `lockd recover`.
#include "core/recovery/recovery.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "sim/world/world.hpp"

namespace sim {

// What `--yes --grant-after` makes of it, for the longest lease that anybody here asks for.
raft::Write World::refounding(const node::Remains& remains, std::string note) {
  // When a run begins, by the wall clock.
  constexpr std::chrono::hours kSince2020(24 * 365 * 7);
  auto longest = scenario_.longest_lease();
  for (const auto& workload : scenario_.workload)
    longest = std::max(longest, Duration(workload.ttl_ns.greatest()));
  const auto epoch = node::epoch_at(remains.highest, kSince2020 + queue_.now());
  CHECK(epoch.ok());
  return node::refounding(remains, epoch.value(), std::chrono::duration_cast<lock::Millis>(longest),
                          std::move(note));
}

// Nothing: its disk can't be read any more.
std::optional<node::Remains> World::refound(Server& server) {
  if (server.is_up()) end_server(server, Disk::End::killed);
  auto found = server.disk().recover(server.epoch());
  if (const auto& flaw = server.disk().flaw()) violate({"store_recovered", *flaw});
  if (!base::holds_alternative<Recovered>(found)) return std::nullopt;
  // Of every other folder that can be read.
  for (const auto& other : servers_) {
    if (other.get() == &server || !other->id() || membership_.unreadable.contains(other->id())) continue;
    for (auto& [group, log] : other->disk().all_kept())
      node::take_newer(base::get<Recovered>(found), group, std::move(log));
  }
  const auto remains =
      node::look_at(server.id(), network_.address_of(server.place()), std::move(base::get<Recovered>(found)));
  if (!remains.ok()) return violate({"core_check", "lockd recover: " + remains.error()}), std::nullopt;
  end_cluster();
  invariants_.refounded(server.disk().kept());
  const base::ClusterId cluster(server.config().cluster.value + 1);
  const auto failure = server.disk().refound(cluster, refounding(remains.value(), "recovered"));
  CHECK(!failure);
  if (remains->united) {
    raft::Recovered beginning;
    beginning.snapshot = server.disk().kept().snapshot;
    invariants_ = check::RaftInvariants();
    invariants_.begin_behind(beginning.snapshot);
    invariants_.refounded(beginning);
  }
  server.disk().end(Disk::End::killed);
  return remains.value();
}

void World::end_cluster() {
  for (const auto& server : servers_) {
    if (server->is_up()) end_server(*server, Disk::End::power_lost);
  }
}

// Another cluster begins, with `first` alone. The others come back with empty disks, by the operator's
// orders.
void World::begin_anew(Server& first, const node::Remains& remains) {
  if (!recovered_) recovered_ = queue_.now();
  rules_.refounded();
  other_groups_.clear();
  tokens_.refounded(remains.token);
  lines_seen_.clear();
  access_.reset();
  backup_covers_ = raft::Index(0);
  store_.stop_believing_records();
  const base::ClusterId cluster(first.config().cluster.value + 1);
  for (const auto& server : servers_) {
    server->belong_to(cluster);
    if (server.get() != &first && server->id()) server->move_out();
  }
  membership_.committed = remains.last.index;
  membership_.configuration = remains.members;
  membership_.residents = {remains.self};
  ran_.clear();
  membership_.unreadable.clear();
  membership_.wiped.clear();
  membership_.lost_disks.clear();
  repairs_.clear();
  orders_.clear();
  // To add a server, each of them.
  for (std::uint32_t more = 1; more < scenario_.servers; ++more) order(Order{});
}

bool World::recover() {
  auto* survivor = membership_.can_decide() ? nullptr : membership_.newest_readable();
  if (!survivor) return false;
  const auto remains = refound(*survivor);
  if (!remains) return start_later(survivor->place()), false;
  tell("server " + std::to_string(survivor->place() + 1) + " goes on alone, as another cluster");
  count(coverage_, "recoveries");
  begin_anew(*survivor, *remains);
  start_server(*survivor);
  return true;
}

}  // namespace sim
