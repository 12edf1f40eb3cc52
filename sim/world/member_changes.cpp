// Who belongs to the cluster, and on which machine each server lives.
#include <algorithm>
#include <utility>

#include "sim/invariants/configurations.hpp"
#include "sim/world/world.hpp"

namespace sim {

// Whoever calls something committed first is believed; others say the same (check::RaftInvariants).
void World::follow_commit(const Server& server) {
  const auto& raft = server.node().raft();
  const auto& log = raft.log();
  bool skipped = false;
  while (membership_.committed < raft.commit()) {
    membership_.committed = membership_.committed.next();
    const auto term = log.term_at(membership_.committed);
    if (!term || membership_.committed < log.first_index()) {  // it has been compacted at once
      skipped = true;
      continue;
    }
    if (scenario_.checks.raft_invariants && !violation_)
      look_at_disks(server, {membership_.committed, *term});
    // Of several groups it would have to know every log.
    if (server.node().machine().placement() != nullptr) access_.reset();
    if (access_ && !skipped) access_->committed(log.at(membership_.committed));
    const auto* configuration = base::get_if<raft::Configuration>(&log.at(membership_.committed).payload);
    if (configuration) follow_membership(server, *configuration);
  }
  if (skipped) access_.reset();
  const auto newest = skipped ? log.meta_at(membership_.committed).configuration : membership_.configuration;
  if (newest != membership_.configuration) follow_membership(server, newest);
}

void World::follow_membership(const Server& server, const raft::Configuration& now) {
  if (trace_.on()) tell("committed: the members are [" + check::describe(now) + "]");
  const auto before = std::exchange(membership_.configuration, now);
  if (check::is_joint(now)) count(coverage_, "joint_commits");
  if (now.level > before.level) count(coverage_, "levels_raised");
  for (const auto& member : now.members) {
    const auto* former = before.find(member.id);
    const auto place = address_in(member.address).place;
    if (!former) {
      count(coverage_, "members_added");
      happened(server.place(), {"member_added", place, {}, "", "", ""});
    } else if (former->suffrage == raft::Suffrage::learner && member.suffrage == raft::Suffrage::voter) {
      count(coverage_, "learners_promoted");
      happened(server.place(), {"promoted", place, {}, "", "", ""});
    } else if (former->priority != member.priority) {
      count(coverage_, "priorities_changed");
    } else if (former->address != member.address) {
      count(coverage_, "members_moved");
    }
  }
  for (const auto& member : before.members) {
    if (now.find(member.id)) continue;
    const auto place = address_in(member.address).place;
    count(coverage_, "members_removed");
    happened(server.place(), {"member_removed", place, {}, "", "", ""});
    if (server.id() == member.id) count(coverage_, "removed_leaders");
    membership_.wiped.erase(place);
    // Stays for a while, as somebody who has not heard of it.
    queue_.push(queue_.now() + Duration(random_.between(200'000'000, 5'000'000'000)),
                {.kind = EventKind::retire,
                 .epoch = static_cast<std::uint32_t>(server.config().cluster.value),
                 .detail = place,
                 .id = member.id.value});
  }
}

// Another cluster may have a server of the same number there.
void World::retire(const Event& event) {
  const Place place = event.detail;
  const host::NodeId id(event.id);
  auto& server = servers_.at(place);
  if (server.config().cluster.value != event.epoch || server.id() != id || membership_.configuration.find(id))
    return;
  // Every other one goes on until it has found out by itself.
  if (id.value % 2 == 0 && !recovered_ && membership_.may_learn_that_it_left(server))
    return queue_.push(queue_.now() + std::chrono::seconds(1), event);
  tell("server " + std::to_string(place + 1) + " is no member any more, and stops");
  count(coverage_, "servers_retired");
  crash(place);
  membership_.unreadable.erase(id);
  server.move_out();
}

std::vector<std::string> World::names() const {
  std::set<std::string> names;
  for (const auto& [group, node] : newest_nodes(servers_)) {
    for (const auto& [name, lock] : node->machine().locks()) names.insert(name);
  }
  return {names.begin(), names.end()};
}

std::vector<Place> World::vacant() const {
  auto places = membership_.vacant();
  std::erase_if(places, [this](Place place) { return strays_.has_been_at(place); });
  return places;
}

void World::move_in(Place place, host::NodeId id, std::uint64_t) {
  auto& server = servers_.at(place);
  if (server.id()) return;
  tell("server " + std::to_string(place + 1) + " joins as number " + std::to_string(id.value));
  if (!membership_.residents.insert(id).second)
    return violate({"raft_invariants", "id_reused: a server joins under the number " +
                                           std::to_string(id.value) + ", which another has had"});
  server.move_in(id, {});
  snapshots_seen_[place] = raft::Index(0);
  pauses_.unbury(place);
  start_server(server);
}

bool World::wipe(Place place) {
  auto& server = servers_.at(place);
  const auto id = server.id();
  if (!membership_.may_be_wiped(place)) return false;
  count(coverage_, "wipes");
  crash(place);
  membership_.lost_disks[id] = server.disk().kept();
  membership_.wiped[place] = id;
  server.move_out();
  return true;
}

void World::install(Place place, const InstalledProgram& program) {
  if (is_up(place)) return;
  tell("server " + std::to_string(place + 1) + " gets a program that knows level " +
       std::to_string(program.newest.value));
  servers_.at(place).install(program);
  programs_[place] = std::max(programs_[place], program.newest);
}

base::Level World::program_at(Place place) const {
  return servers_.at(place).config().newest_level;
}

void World::replace_program(Place place) {
  Order order;
  order.kind = Order::Kind::rolling;
  order.target = place;
  order.program = InstalledProgram{};
  orders_.push_front(order);
}

void World::order(Order order) {
  // An operator who can't keep up forgets.
  constexpr std::size_t kRemembered = 4;
  if (order.kind == Order::Kind::rejoin) {
    orders_.push_front(order);
  } else if (orders_.size() < kRemembered) {
    orders_.push_back(order);
  }
}

}  // namespace sim
