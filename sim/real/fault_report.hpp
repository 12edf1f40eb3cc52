// Tells the user which faults came before the failure of their program.
#pragma once

#include <string>
#include <vector>

#include "sim/world/faults/faults.hpp"

namespace real {

struct LostLease {
  sim::Place client;
  std::string name;
  sim::Time granted, lost;
};

// Returns a line for each lost lease, with the faults that caused it, and then for each of the other faults.
// The number of lines is limited.
std::vector<std::string> describe_faults(const sim::Scenario& scenario, const std::vector<sim::Deed>& faults,
                                         const std::vector<LostLease>& leases);

// Returns the time in whole milliseconds, with a unit.
std::string rounded_time(sim::Duration time);

}  // namespace real
