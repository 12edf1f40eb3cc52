// The one way to turn text into a nlohmann value: within the limits of limits.hpp, and in linear time.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "core/base/result.hpp"
#include "core/json/limits.hpp"

namespace bounded_json {

enum class DuplicateKeys { last_wins, refused };

// Skips a byte-order mark. The error is a clause that names the limit or the line of the syntax error.
base::Result<nlohmann::json> parse(std::string_view text, std::size_t values_max,
                                   DuplicateKeys duplicates = DuplicateKeys::last_wins);

// The same, with the members of each object in the order of the text.
base::Result<nlohmann::ordered_json> parse_ordered(std::string_view text, std::size_t values_max);

}  // namespace bounded_json
