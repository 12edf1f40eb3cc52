// The simulated machines of a run, and what connects them.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/client/history_recorder.hpp"
#include "sim/client/object_store.hpp"
#include "sim/machine/network.hpp"
#include "sim/world/cluster/clients.hpp"
#include "sim/world/cluster/membership.hpp"
#include "sim/world/cluster/pauses.hpp"
#include "sim/world/cluster/run_context.hpp"
#include "sim/world/cluster/safe_start.hpp"
#include "sim/world/cluster/servers.hpp"
#include "sim/world/cluster/strays.hpp"

namespace sim {

struct Deployment {
  // `servers` and `clients` are empty at first.
  explicit Deployment(RunContext& run);

  // Servers have the lowest places; clients follow.
  bool is_server(Place place) const { return place < surroundings.servers; }
  bool is_up(Place place) const {
    return is_server(place) ? servers.at(place).is_up() : clients.at(place).is_up();
  }
  // Returns whether the machine is running and has links in both directions to every server in `core`.
  bool reaches(Place place, const std::vector<Place>& core) const;

  Network network;
  History history;
  ObjectStore store;
  Surroundings surroundings;
  DiskFaults disk_faults;
  Clients clients;
  Servers servers;
  SafeStart safe_start;
  Strays strays;
  Pauses pauses;
  Membership membership;
  Orders orders;  // that the operator has yet to execute
};

// Returns the settings that all servers of a scenario share.
node::Config node_config(const Scenario& scenario);

}  // namespace sim
