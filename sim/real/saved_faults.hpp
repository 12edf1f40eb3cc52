// Writes the faults that a run has really had as a scenario, and derives scenarios with fewer or shorter
// faults.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/work_spans.hpp"
#include "sim/world/faults/faults.hpp"

namespace real {

struct AppliedFaults {
  std::vector<sim::Deed> faults;
  std::vector<std::optional<sim::Place>> leaders;  // when each of them began
};

// Each fault gets its time and its machines. One that has hit the leader, or a client at its work, names that
// role instead, because another run may give it to another machine.
std::string scenario_of(const sim::Scenario& scenario, std::uint64_t seed, const AppliedFaults& applied,
                        const std::vector<sim::WorkSpan>& work);

// These require a text from scenario_of(), or from one of them. A `heal` counts as no fault.
std::size_t count_faults(const std::string& scenario);
// Returns scenarios with fewer faults, the smallest first. Of equal ones, those with later faults come first.
std::vector<std::string> with_fewer_faults(const std::string& scenario);
// Returns scenarios whose faults are shorter, the shortest first.
std::vector<std::string> with_shorter_faults(const std::string& scenario);

}  // namespace real
