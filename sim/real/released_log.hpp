// Reads the plain log of lockd 0.1.0 and 0.2.0, which has no event fields. The wording of a release is fixed.
#pragma once

#include <optional>
#include <string_view>

#include "sim/real/server_log.hpp"

namespace real {

// Reads "lockd[1]: …". Returns nullopt for a line without an event.
std::optional<LogEvent> read_released_line(std::string_view line);

}  // namespace real
