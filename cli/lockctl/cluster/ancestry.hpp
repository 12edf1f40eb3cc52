// Finds the sessions and holds that enclose this process, and that it may therefore re-acquire.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/client/ancestry.hpp"

namespace lockctl {

// They come from the environment and from the lease renewers of `acquire --while-pid` for ancestor processes.
// Entries that name no cluster and may belong to `endpoints` are stored under cluster 0.
client::AncestryMap ancestry_of_this_process(const std::vector<std::string>& endpoints);

// Returns client::Config::renewed_here for these ancestries.
std::map<base::ClusterId, std::vector<lock::Token>> tokens_renewed_at(
    const std::vector<std::string>& endpoints, const client::AncestryMap& ancestries);

}  // namespace lockctl
