// One entry of a scenario's timeline, read from its file.
#pragma once

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// The newest level that a lockd knows: `program` of the cluster, or of an upgrade.
base::Level read_level(const Field& field);

// Of a scenario whose cluster has been read.
Step read_step(const Field& field, const Scenario& scenario);

// `clock.jumps`, one or a list, as what they are: clock jumps at random.
std::vector<Step> read_jumps(const Field& field);

namespace syntax {
Type level_type();
Type step_type();
Type jumps_type();
}  // namespace syntax

}  // namespace sim
