// Reads what a scenario says of disks.
#pragma once

#include <string>
#include <vector>

#include "sim/machine/disk_faults.hpp"
#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// `disk` of a scenario whose servers have that store.
void read_disk(const Field& field, StoreKind store, DiskFaults& faults);

std::vector<std::string> disk_fault_names();
// The action `disk`; `keys`: what may stand there beside those of every action, appended.
DiskAction read_disk_action(const Field& field, std::vector<std::string>& keys);

// Fails where the action means nothing to that store, or its time is missing.
void check_disk_action(const Field& field, StoreKind store, const DiskAction& action);

namespace syntax {
Type disk_type();
}  // namespace syntax

}  // namespace sim
