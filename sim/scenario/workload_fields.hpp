// What clients do, read from a scenario's file.
#pragma once

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace sim {

// One program, after the cluster.
// `counted` are the clients of an entry that only counts them.
Workload read_workload(const Field& field, const Scenario& scenario,
                       const std::vector<std::uint32_t>& counted, const Calendar& calendar);

namespace syntax {
Type workload_type();
}  // namespace syntax

}  // namespace sim
