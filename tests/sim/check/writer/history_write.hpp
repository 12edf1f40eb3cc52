// Writes any operation of the checker as JSON, to generate input for the tests of the readers. The programs
// write their histories with core/history.
#pragma once

#include <string>

#include "sim/check/history/history.hpp"

namespace check {

// Returns one line, without a newline, that parse_json reads.
std::string to_json(const Operation& operation);
// Returns one line for each operation, each with its newline.
std::string to_json(const History& history);

}  // namespace check
