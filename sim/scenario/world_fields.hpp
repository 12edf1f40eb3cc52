// The network and the clocks of a scenario, read from its file.
#pragma once

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// After the cluster.
void read_network(const Field& field, Scenario& scenario);
// Reads `disk.nodes`.
void read_own_disks(const Field& field, Scenario& scenario);
void read_clock(const Field& field, Scenario& scenario);

namespace syntax {
Type network_type();
Type clock_type();
}  // namespace syntax

}  // namespace sim
