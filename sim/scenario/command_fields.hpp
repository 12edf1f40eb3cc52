// Reads the entries of `workload` that have a command line, and the keys that only they use.
#pragma once

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace sim {

inline constexpr std::int64_t kCountedClientsMax = 1000;
// A scenario without a workload has this many clients until --copies sets their number.
inline constexpr std::uint32_t kProgramCopiesMax = 100;

// Reads `clock.start` and `clock.zone`.
Calendar read_scenario_calendar(const Field& root);

// Numbers the clients of the entries that only count them, and sets the number of clients unless the cluster
// has one. The result has a list for each entry, which is empty for the other ones.
using CountedClients = std::vector<std::vector<std::uint32_t>>;
CountedClients number_counted_clients(const Field& root, Scenario& scenario);

// Reads all keys except for `clients` and the account.
void read_command_entry(const Field& field, const Calendar& calendar, Workload& workload);

// Requires the timeline and `expect`. Sets the overtime, and the length of a run with command lines whose
// file gives none.
void set_run_length(const Field& root, Scenario& scenario);

// Requires the rest of the scenario. Sets the range of the offset at which the lines of a seed start.
void set_start_offset(Scenario& scenario);

}  // namespace sim
