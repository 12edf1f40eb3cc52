// Where the cluster is, and what to say when it is not there.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "core/base/result.hpp"

namespace lockctl {

// Returns the endpoints of a flag, variable or configuration file, or else those of the cluster of
// `lockctl dev up` in the current directory or above. Fails if there is neither, or if they conflict.
base::Result<std::vector<std::string>> find_endpoints(const Global& global);

// Returns a message if a variable or a configuration file names another cluster than `local`.
std::optional<std::string> dev_cluster_conflict(const Global& global, const DevCluster& local);

// Fails if a lockd replies at the address of a server that is down. That one would grant the locks that are
// held in `local`, and a server of `local` could join its cluster if one is a copy of the other.
base::Status check_no_foreign_server(const DevCluster& local);

// Repeats that check if find_endpoints() has chosen the local cluster. Another cluster may have taken its
// ports while the command was waiting for a first reply.
base::Status confirm_local_cluster();

// For ClientDriver::on_incompatible. Prints one notice per process.
void report_incompatible(const std::string& endpoint, const std::string& why);

// One line: which endpoints were tried, and why each did not serve, by knocking at each once more (at most
// 300 ms in all).
std::string why_not_reached(const std::vector<std::string>& endpoints, base::Duration tried_for);

// Returns the message if every reachable server keeps refusing the client's certificate. It blocks for about
// a second, so that servers can load a CA file that was just copied to them.
std::optional<std::string> confirm_certificate_refusal(const std::vector<std::string>& endpoints);

}  // namespace lockctl
