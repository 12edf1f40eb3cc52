// The Debian package starts a cluster of one server. Its store keeps the server from joining another cluster.
#pragma once

#include <string>

#include "cli/lockd/setup_plan.hpp"

namespace lockd {

// Requires a stopped server. Deletes the store if it is that of a single server from before this set-up, and
// no client has ever written to it. Returns what the operator should know, or an empty text.
base::Variant<std::string, Failed> replace_unused_store(const SetupPlan& plan);

// Requires a stopped server. Removes the founded file if no client has ever written to the store, so that the
// package's first server does not keep a new volume from being used.
std::optional<Failed> forget_unused_store(const std::string& data, const std::string& founded_file);

}  // namespace lockd
