#include "sim/world/cluster/servers.hpp"

#include <algorithm>

namespace sim {

std::optional<Place> Servers::leader() const {
  std::optional<Place> best;
  for (const auto& server : all_) {
    if (!server->is_up() || !server->node().raft().is_leader()) continue;
    const auto term = server->node().raft().term();
    if (!best || term > at(*best).node().raft().term()) best = server->place();
  }
  return best;
}

std::optional<Place> Servers::place_of(host::NodeId id) const {
  const auto found = std::ranges::find(all_, id, [](const auto& server) { return server->id(); });
  return found == all_.end() ? std::nullopt : std::optional((*found)->place());
}

}  // namespace sim
