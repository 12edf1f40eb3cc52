#include "core/host/placement/planner.hpp"

#include <utility>

namespace host {

// Necessary work comes first, and is done under a manual placement policy too.
std::vector<Decision> Planner::decide(Instant now, const Cluster& cluster) {
  Round round{now, tuning_, cluster.map, cluster.members, groups_};
  for (const auto& [server, silent_for] : cluster.candidates) round.silence[server] = silent_for;
  replicas_.repair(round);
  ranges_.finish_key_move(round);
  if (!cluster.map.placement_policy.is_manual) {
    RangePlanner::split_and_merge(round);
    replicas_.balance(round);
  }
  return std::move(round.decisions);
}

}  // namespace host
