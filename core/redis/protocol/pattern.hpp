// The patterns of KEYS, SCAN and PSUBSCRIBE.
#pragma once

#include <string_view>

namespace redis {

// Supports `*`, `?`, `[a-z]`, `[^a]`, and `\` to escape the next character.
bool matches(std::string_view pattern, std::string_view text);
// Returns the prefix that every matching text has.
std::string_view literal_prefix(std::string_view pattern);

}  // namespace redis
