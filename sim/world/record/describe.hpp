// Where a world stands, told to people.
#pragma once

#include <string>

#include "sim/world/record/world_view.hpp"

namespace sim {

std::string describe(const WorldView& world);

}  // namespace sim
