// Switches add a feature of the product, such as accounts or Raft groups, to any scenario. They rewrite the
// text of the scenario, so the result is an ordinary scenario that can be shrunk and saved.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.hpp"
#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

// Returns the names of all switches, without "swarm" and "none".
std::vector<std::string> switch_names();
// Parses the comma-separated value of --with.
base::Result<Switches> parse_switches(std::string_view list);
// Reads the key `with`. Requires that the rest of the scenario has been read.
void read_switches(const Field& field, Scenario& scenario);

// Returns the switches that this seed applies.
Switches switches_of(const Scenario& scenario, std::uint64_t seed);
// Returns whether --with chaos replaces the faults for which `require` and `expect` were written.
bool loses_own_faults(const Scenario& scenario);
// Returns "NAME: reason" for each switch that is requested, or could be drawn, but cannot apply.
std::vector<std::string> switches_not_applied(const Scenario& scenario);

// Returns the text of the scenario with the switches of this seed written out, and without the key `with`.
std::string switched_text(const Scenario& scenario, std::uint64_t seed);
// Returns that text as a scenario, to which no further switch applies. Without switches, only that changes.
Scenario switched(Scenario scenario, std::uint64_t seed);

namespace syntax {
Type switches_type();
}  // namespace syntax

}  // namespace sim
