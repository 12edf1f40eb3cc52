#include "sim/real/process_cluster.hpp"

#include <algorithm>
#include <sysexits.h>
#include <utility>

namespace real {

void ProcessCluster::on_exit(Place place, const Exit& exit) {
  constexpr int kNotExecutable = 127;
  monitor_.on_stopped(place);
  if (exit.code == EX_OK) return monitor_.on_removed(place);
  if (exit.code == EX_CONFIG && program_at(place) < base::kLevelNewest) {
    run_.count("programs_too_old");
    return sim::order_upgrade(orders_, place);
  }
  const auto what = sim::server_name(place) + " exited unexpectedly with " + exit.text + "; see its log";
  // A port that another program has taken, or a missing program, is not a fault of lockd.
  if (exit.code == EX_UNAVAILABLE || exit.code == kNotExecutable) return run_.status.set_inconclusive(what);
  run_.status.fail({"core_check", what});
}

void ProcessCluster::retire(Place place, base::NodeId id) {
  if (servers_.id(place) != id || membership().find(id)) return;
  log(sim::server_name(place) + " is no longer a member and stops");
  run_.count("servers_retired");
  servers_.crash(place);
  servers_.move_out(place);
  monitor_.on_erased(place, std::nullopt);
}

bool ProcessCluster::is_up(Place place) const {
  return place < machines() ? servers_.is_up(place) : clients_.at(place).is_up();
}

std::optional<Place> ProcessCluster::holder(const std::string& lock) const {
  const auto known = clients_.holder(lock);
  return known ? known : monitor_.external_holds().holder(lock);
}

void ProcessCluster::crash(Place place) {
  if (place < machines()) network_.cut_power(place);
  kill(place);
}

void ProcessCluster::kill(Place place) {
  if (!is_up(place)) return;
  if (place >= machines()) {
    pauses_.forget_timers(place);
    run_.count("client_crashes");
    hooks_.crash(place);
    return clients_.at(place).crash();
  }
  run_.count("server_crashes");
  servers_.crash(place);
  monitor_.on_stopped(place);
}

void ProcessCluster::restart(Place place) {
  if (!pauses_.is_dead(place)) network_.restore_power(place);
  if (is_up(place) || pauses_.is_dead(place) || (place < machines() && !servers_.id(place))) return;
  log("restart of " + sim::Faults::name_of(place, machines()));
  if (place < machines()) return servers_.start(place);
  hooks_.restart(place);
  clients_.at(place).start();
}

bool ProcessCluster::install(Place place, const sim::InstalledProgram& program) {
  log(sim::server_name(place) + " now runs a version with feature level " +
      std::to_string(program.newest.value));
  return servers_.install(place, program);
}

void ProcessCluster::pause(Place place) {
  if (!pauses_.is_paused(place) && place < machines()) servers_.pause(place);
  if (place >= machines()) {
    clients_.at(place).world().scripts.on_pause(place, run_.queue.now());
    hooks_.set_paused(place, true);
  }
  pauses_.begin(place);
}

void ProcessCluster::resume(Place place) {
  auto events = pauses_.end(place);
  if (!events) return;
  log("end of the pause of " + sim::Faults::name_of(place, machines()));
  if (place < machines()) {
    servers_.resume(place);
  } else {
    clients_.at(place).world().scripts.on_resume(place, run_.queue.now());
    hooks_.set_paused(place, false);
  }
  for (auto& event : *events) run_.queue.push(run_.queue.now(), std::move(event));
}

void ProcessCluster::jump(Place place, sim::Duration by) {
  if (place < machines()) return servers_.jump(place, by, true);
  auto& agent = clients_.at(place);
  agent.clock().jump(by);
  if (agent.is_up() && !pauses_.is_paused(place)) agent.on_clock_jump();
}

void ProcessCluster::jump_wall(Place place, sim::Duration by) {
  if (place < machines()) return servers_.jump(place, by, false);
  auto& clock = clients_.at(place).clock();
  clock.step_wall(by);
  hooks_.set_wall_offset(place, clock.wall_offset());
}

std::vector<Place> ProcessCluster::inhabited() const {
  std::vector<Place> places;
  for (Place place = 0; place < machines(); ++place) {
    if (servers_.id(place)) places.push_back(place);
  }
  return places;
}

std::vector<Place> ProcessCluster::vacant() const {
  std::vector<Place> places;
  for (Place place = 0; place < machines(); ++place) {
    if (!servers_.id(place) && !was_wiped(place)) places.push_back(place);
  }
  return places;
}

base::NodeId ProcessCluster::resident(Place place) const {
  const auto wiped = monitor_.wiped().find(place);
  return wiped == monitor_.wiped().end() ? servers_.id(place) : wiped->second;
}

void ProcessCluster::move_in(Place place, base::NodeId id, std::uint64_t incarnation) {
  if (servers_.id(place)) return;
  log(sim::server_name(place) + " joins as server id " + std::to_string(id.value));
  network_.restore_power(place);
  servers_.move_in(place, id, incarnation);
}

// Only one server at a time is wiped, and only in a healthy cluster: none survives the loss of a majority.
bool ProcessCluster::wipe(Place place) {
  const auto id = servers_.id(place);
  const bool survives = monitor_.wiped().empty() && !membership().is_joint() && voters().size() >= 3;
  if (!survives || !membership().find(id)) return false;
  run_.count("wipes");
  kill(place);
  servers_.move_out(place);
  monitor_.on_erased(place, id);
  return true;
}

std::vector<Place> ProcessCluster::places_of(bool learners) const {
  std::vector<Place> places;
  for (const auto& member : membership().members) {
    const bool learns = member.suffrage == raft::Suffrage::learner;
    const auto place = servers_.place_of(member.id.value);
    if (learns == learners && place) places.push_back(*place);
  }
  std::ranges::sort(places);
  return places;
}

}  // namespace real
