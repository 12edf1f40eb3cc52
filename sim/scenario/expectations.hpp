// Reads `expect`, and finds the settings that do not do what their author would think.
#pragma once

#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim {

void read_expect(const Field& field, Scenario& scenario);
// Requires that the whole scenario has been read.
std::vector<std::string> warnings_about(const Scenario& scenario);

namespace syntax {
Type expect_type();
}  // namespace syntax

}  // namespace sim
