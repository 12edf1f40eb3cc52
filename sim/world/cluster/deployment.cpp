#include "sim/world/cluster/deployment.hpp"

#include <algorithm>

namespace sim {

Deployment::Deployment(RunContext& run)
    : network(run.queue, run.coverage, run.scenario.network, Clients::places_of(run.scenario),
              run.scenario.machines(), run.streams, run.scenario.links),
      history(run.queue, run.trace),
      store(run.coverage),
      surroundings{run.queue, network, history, run.coverage, store, run.scenario.machines(), {}, {}},
      disk_faults(run.scenario.disk),
      clients(run.scenario, surroundings),
      safe_start(run, network, servers),
      strays(
          run.queue, network, run.coverage,
          [this](Place caller) {
            return is_server(caller) ? lock::Identity{.is_server = true} : clients.identity_of(caller);
          },
          node_config(run.scenario)),
      pauses(Clients::places_of(run.scenario)),
      membership(servers, pauses, run.scenario.machines()) {
  surroundings.lease_min = run.scenario.cluster_limits.ttl_min;
  surroundings.has_tight_limits = lock::settings_of(run.scenario.cluster_limits) != lock::settings_of({});
  surroundings.client_tuning = run.scenario.client_tuning;
  surroundings.fragment_bytes = run.scenario.host_tuning.fragment_bytes;
  surroundings.has_strays = run.scenario.has_strays();
  if (run.scenario.has_mistake(Mistake::How::clone))
    surroundings.known_cluster = node_config(run.scenario).cluster;
  if (surroundings.has_strays) strays.draw_from(run.streams.stream("strays"));
  surroundings.is_stopped = [this](Place place) { return pauses.is_stopped(place); };
}

bool Deployment::reaches(Place place, const std::vector<Place>& core) const {
  if (core.empty() || !is_up(place) || pauses.is_stopped(place)) return false;
  return std::ranges::all_of(core, [&](Place other) {
    return other == place || (network.carries(place, other) && network.carries(other, place));
  });
}

node::Config node_config(const Scenario& scenario) {
  node::Config config;
  config.raft.tuning = scenario.tuning;
  config.cluster = base::ClusterId(1);
  config.checks_slots = true;
  config.snapshots = scenario.snapshots;
  config.tuning = scenario.node_tuning;
  config.limits = scenario.cluster_limits;
  config.newest_level = scenario.program.newest;
  config.holds_level = scenario.program.holds_level;
  config.level_min = scenario.program.level_min;
  if (scenario.safe_start) config.cluster_name = SafeStart::kClusterName;
  return config;
}

}  // namespace sim
