// JSON strings, for code that does not include the JSON library.
#pragma once

#include <string>
#include <string_view>

namespace bounded_json {

// Returns `text` as a JSON string. Invalid UTF-8 becomes U+FFFD.
std::string quote(std::string_view text);

}  // namespace bounded_json
