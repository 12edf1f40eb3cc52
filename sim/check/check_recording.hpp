// Checks a file under every reading that its open assumptions allow.
#pragma once

#include "sim/check/check_file.hpp"

namespace check {

// Like check_history(), but the answer is `undecided` if no operation has succeeded, or if it depends on an
// open assumption. A pass or a violation is therefore also that of `recording.history`. The last line counts
// what was ignored.
base::Result<Report> check_recording(const Recording& recording, const Budget& budget = {},
                                     TokenOrder order = TokenOrder::of_cluster);

}  // namespace check
