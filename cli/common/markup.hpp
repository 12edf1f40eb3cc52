// Escapes text for XML and HTML, including attribute values.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// Invalid UTF-8 and characters that XML 1.0 cannot represent become U+FFFD.
std::string markup(std::string_view text);

}  // namespace cli
