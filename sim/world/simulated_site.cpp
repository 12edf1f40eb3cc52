#include "sim/world/simulated_site.hpp"

#include <set>

namespace sim {

std::vector<Place> SimulatedSite::vacant() const {
  auto places = deployment_.membership.vacant();
  std::erase_if(places, [this](Place place) {
    return deployment_.strays.occupies(place) || deployment_.safe_start.has_no_store(place);
  });
  return places;
}

bool SimulatedSite::shut_down(Place place) {
  if (is_up(place)) cluster_.shut_down(place);
  return true;
}

std::vector<std::string> SimulatedSite::names() const {
  std::set<std::string> names;
  for (const auto& [group, node] : newest_nodes(deployment_.servers)) {
    for (const auto& [name, lock] : node->machine().locks()) names.insert(name);
    for (const auto& [name, record] : node->machine().records()) names.insert(name);
    if (!node->machine().keys().empty()) names.emplace(lock::kKeyScope);
  }
  return {names.begin(), names.end()};
}

std::vector<std::string> SimulatedSite::keys() const {
  std::set<std::string> keys;
  for (const auto& [group, node] : newest_nodes(deployment_.servers)) {
    for (const auto& [key, state] : node->machine().keys()) keys.insert(lock::scoped(key));
  }
  return {keys.begin(), keys.end()};
}

}  // namespace sim
