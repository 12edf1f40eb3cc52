// Reads a value that is given as text, as `@FILE`, or as `-` for standard input.
#pragma once

#include <string>

namespace lockctl {

// `flag` is the name used in errors. Throws UsageError, also if the value is too large for any record or key.
std::string read_content(const std::string& flag, const std::string& given);

}  // namespace lockctl
