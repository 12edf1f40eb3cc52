// Recognizes the logs of Jepsen. history_file.hpp declares the parsers.
#pragma once

#include <string_view>

namespace check {

// Returns true for history.txt, jepsen.log and Jepsen's console output. Requires that the text is not EDN.
bool is_jepsen_log(std::string_view text);

}  // namespace check
