// Describes the current state of a run as text.
#pragma once

#include <string>

#include "sim/world/record/world_view.hpp"

namespace sim {

std::string describe(const WorldView& world);

}  // namespace sim
