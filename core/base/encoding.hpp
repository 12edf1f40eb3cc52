// Converts the text of a file, as any editor may have saved it, to UTF-8.
#pragma once

#include <string>

#include "core/base/result.hpp"

namespace base {

// Removes a byte-order mark, and converts UTF-16, which needs no mark if it begins with two ASCII characters.
// Other bytes are neither validated nor copied. The error is a predicate for the name of the file.
Result<std::string> to_utf8(std::string bytes);

// Replaces each `\r` with `\n` if the text has no `\n`.
void convert_lone_returns(std::string& text);

}  // namespace base
