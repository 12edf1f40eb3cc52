// Quoting for commands that a user copies into a shell.
#pragma once

#include <string>

namespace cli {

// Returns `text` as one shell word, in single quotes if necessary.
std::string shell_word(const std::string& text);

}  // namespace cli
