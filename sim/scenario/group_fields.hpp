// Reads `cluster.groups` of a scenario file.
#pragma once

#include "sim/client/operator_orders.hpp"
#include "sim/scenario/json_fields.hpp"

namespace sim {

Order read_arrangement(const Field& field);

}  // namespace sim
