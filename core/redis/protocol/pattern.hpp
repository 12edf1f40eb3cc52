// The patterns of KEYS, SCAN and PSUBSCRIBE.
#pragma once

#include <cstddef>
#include <string_view>

namespace redis {

// Supports `*`, `?`, `[a-z]`, `[^a]`, and `\` to escape the next character.
bool matches(std::string_view pattern, std::string_view text);
// Also adds the work to `steps`.
bool matches(std::string_view pattern, std::string_view text, std::size_t& steps);
// Returns the prefix that every matching text has.
std::string_view literal_prefix(std::string_view pattern);

}  // namespace redis
