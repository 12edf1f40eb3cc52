// Reads `checks` and `skip`.
#pragma once

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// Requires that `cluster` and `workload` have been read.
void read_checks(const Field& root, Scenario& scenario);

namespace syntax {
Type checks_type();
Type skip_type();
}  // namespace syntax

}  // namespace sim
