// Closes what a background process has inherited.
#pragma once

#include <vector>

namespace lockctl {

// Keeps the standard streams and cli::procfs() too. A negative number in `kept` is ignored.
void close_all_except(std::vector<int> kept);

}  // namespace lockctl
