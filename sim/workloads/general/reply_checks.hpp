// Checks of a single reply against its request. They cover what the history does not record.
#pragma once

#include <optional>
#include <string>

#include "sim/workloads/general/generator.hpp"

namespace sim::general {

// Describes what is wrong with the reply, or returns nullopt.
std::optional<std::string> check_reply(const Drawn& drawn, const lock::Reply& reply);

}  // namespace sim::general
