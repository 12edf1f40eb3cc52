// Measures text for a terminal.
#pragma once

#include <cstddef>
#include <string_view>

namespace cli {

// Returns the number of columns, as wcwidth(3) counts them in any locale of the user: 2 for a wide character
// and 0 for a combining one. A control character, an unknown one and a byte that is not UTF-8 take 1.
std::size_t display_width(std::string_view text);

}  // namespace cli
