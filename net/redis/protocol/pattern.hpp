// The patterns of KEYS, SCAN and PSUBSCRIBE.
#pragma once

#include <string_view>

namespace net::redis {

// `*`, `?`, `[a-z]`, `[^a]` and `\` before what is meant as it is.
bool matches(std::string_view pattern, std::string_view text);
// What every text begins with that matches.
std::string_view literal_prefix(std::string_view pattern);

}  // namespace net::redis
