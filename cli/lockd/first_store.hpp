// The Debian package starts a cluster of one server. Its store keeps the server from joining another cluster.
#pragma once

#include <string>

#include "cli/lockd/setup_plan.hpp"

namespace lockd {

// Requires a stopped server. Deletes the store if it is that of a single server from before this set-up, and
// no client has ever written to it. Returns what the operator should know, or an empty text.
base::Variant<std::string, Failed> replace_unused_store(const SetupPlan& plan);

}  // namespace lockd
