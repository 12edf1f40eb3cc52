// What becomes of servers whose disks fail, and who starts them again.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "sim/invariants/configurations.hpp"
#include "sim/invariants/raft_rules.hpp"
#include "sim/world/world.hpp"

namespace sim {

// As a supervisor's, and then as a person's who has been called.
constexpr std::int64_t kSoonNs = 300'000'000, kLaterNs = 1'500'000'000;

void World::start_server(Server& server) {
  const auto failure = server.start();
  if (const auto& flaw = server.disk().flaw())
    violate({"store_recovered", "server " + std::to_string(server.place() + 1) + ": " + *flaw});
  if (failure) return not_started(server, *failure);
  repairs_.erase(server.place());
  if (ran_.insert(server.id()).second) return observe(server);
  if (!scenario_.checks.raft_invariants || violation_) return;
  rules_.started(server.node().raft());
  if (const auto found = invariants_.restarted(server.id(), server.node()))
    violate({"raft_invariants", found->check + ": " + found->what});
  for (const auto& [group, replica] : server.replicas()) {
    auto found = group ? other_groups_.stepped(server, group) : std::nullopt;
    if (found) violate(std::move(*found));
  }
}

void World::not_started(Server& server, const store::Failure& failure) {
  tell("server " + std::to_string(server.place() + 1) + " doesn't start: " + failure.message);
  if (failure.fault == store::Fault::disk) {
    count(coverage_, "starts_failed");
    if (failure.message.find("restart the machine") != std::string::npos) count(coverage_, "mark_refused");
    return start_later(server.place());
  }
  if (server.config().newest_level < base::kLevelNewest && failure.fault == store::Fault::identity) {
    count(coverage_, "programs_too_old");
    return replace_program(server.place());
  }
  // A safe stop: this disk is never read again.
  count(coverage_, "rot_refused");
  membership_.unreadable.insert(server.id());
  if (scenario_.disk.recoverable) replace_disk(server);
}

// The operator gives the machine another disk; who lived there comes back under another number.
void World::replace_disk(Server& server) {
  const auto id = server.id();
  membership_.lost_disks[id] = server.disk().kept();
  server.move_out();
  if (!membership_.configuration.find(id)) return;
  count(coverage_, "disks_replaced");
  membership_.wiped[server.place()] = id;
  order({.kind = Order::Kind::rejoin, .target = server.place()});
}

void World::disk_failed(Server& server, const store::Failure& failure) {
  tell("server " + std::to_string(server.place() + 1) + " stops: " + failure.message);
  count(coverage_, "disk_failures");
  // In the middle of a write, which had been thought to fit.
  if (failure.message.starts_with("disk full")) count(coverage_, "disks_full");
  end_server(server, server.disk().has_power() ? Disk::End::failed : Disk::End::power_lost);
  start_later(server.place());
}

void World::start_later(Place place) {
  auto& repair = repairs_[place];
  if (std::exchange(repair.pending, true)) return;
  const auto within = ++repair.attempts == 1 ? kSoonNs : kLaterNs;
  const auto after = Duration(repairs_drawn_.between(within / 3, within));
  queue_.push(queue_.now() + after, {.kind = EventKind::start_again, .detail = place});
}

// First it is simply started again; then the machine is; then the mark is taken away, since it has been.
void World::start_again(Place place) {
  auto& server = servers_.at(place);
  const auto repair = repairs_.find(place);
  if (repair == repairs_.end()) return;
  repair->second.pending = false;
  if (server.is_up() || !server.id() || membership_.unreadable.contains(server.id()))
    return (void)repairs_.erase(repair);
  const auto attempts = repair->second.attempts;
  if (attempts > 1 || !server.disk().has_power()) {
    count(coverage_, "power_cycles");
    server.disk().power_cycle();
  }
  if (attempts > 2) server.disk().remove_mark();
  restart(place);
}

bool World::rot(Place place) {
  if (!servers_.at(place).id() || !may_rot(place)) return false;
  servers_.at(place).disk().rot();
  return true;
}

}  // namespace sim
