// Locates another program of this installation.
#pragma once

#include <optional>
#include <string>

namespace net {

// Returns the path of the executable `name`: from the folder of the running program, or else from PATH.
std::optional<std::string> find_program(const std::string& name);

}  // namespace net
