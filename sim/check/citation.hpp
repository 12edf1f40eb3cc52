// Relates a counterexample to the file that the user has.
#pragma once

#include "sim/check/check_file.hpp"

namespace check {

// Adds the line of each operation. In a history of lockctl, it also numbers the clients from 1 and counts the
// times from the first call. Does nothing without a counterexample.
void cite_sources(const Recording& recording, Report& report);

}  // namespace check
