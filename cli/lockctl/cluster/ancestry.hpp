// Finds the sessions and holds that enclose this process, and that it may therefore re-acquire.
#pragma once

#include <string>
#include <vector>

#include "core/client/ancestry.hpp"

namespace lockctl {

// They come from the environment and from the lease renewers of `acquire --while-pid` for ancestor processes.
// Entries that name no cluster and may belong to `endpoints` are stored under cluster 0.
client::AncestryMap ancestry_of_this_process(const std::vector<std::string>& endpoints);

}  // namespace lockctl
