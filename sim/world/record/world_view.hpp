// What can be seen of a simulated world: by its picture, its description, and those who look for what it
// owes.
#pragma once

#include "sim/client/history_recorder.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/cluster/clients.hpp"
#include "sim/world/faults/faults.hpp"
#include "sim/world/cluster/membership.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/cluster/servers.hpp"
#include "sim/world/record/state_watch.hpp"

namespace sim {

struct WorldView {
  const Scenario& scenario;
  const Queue& queue;
  const Servers& servers;
  const Clients& clients;
  const Surroundings& surroundings;
  const Membership& membership;
  const Pauses& pauses;
  const Network& network;
  const History& history;
  const Faults& faults;
  const StateWatch& watch;

  std::uint32_t machines() const { return scenario.machines(); }
  bool is_up(Place place) const {
    return place < machines() ? servers.at(place).is_up() : clients.at(place).is_up();
  }
  // Both ways, by each of the core: nothing keeps that server from what they know.
  bool reaches(Place server, const std::vector<Place>& core) const;
};

}  // namespace sim
