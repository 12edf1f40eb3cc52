// Lists the faults that a timeline injected, with names and times.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/world/faults/faults.hpp"

namespace sim {

struct FaultBand {
  std::uint64_t step = 0;  // of the timeline
  std::string what;        // in the words of the scenario: "partition isolate server 4"
  Time from{0};
  std::optional<Time> to;  // nullopt for a fault without a duration
  std::vector<Place> targets;
};

std::vector<FaultBand> fault_bands(const Scenario& scenario, const std::vector<Deed>& deeds);

}  // namespace sim
