// One server of a local cluster as a process.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// What a server of the cluster may take to start, or to answer.
constexpr base::Duration kServerTimeout = std::chrono::seconds(20);

// `server 3`
std::string title_of(const DevServer& server);
// The error says where the numbers stand.
base::Result<std::vector<DevServer>::iterator> find_server(DevCluster& cluster, std::uint64_t node);

// Returns the program of the settings, or else the lockd next to this program or on PATH.
base::Result<std::string> find_lockd(const DevProgram& program);

// Starts `server`, which is one of `cluster`, and saves its process in cluster.json. It outlives this process
// and writes to its log file.
base::Status start_server(const std::string& lockd, const DevCluster& cluster, DevServer& server);

// Fails if the server is not running, or if this user may not signal it.
base::Status signal_server(const DevServer& server, int signal);
bool is_paused(const DevServer& server);

// Lets a leader hand over first, and returns when the servers are gone. Stops none if one cannot be
// signalled.
base::Status stop_servers(const std::vector<DevServer>& servers);
// Stops them without a handover.
base::Status stop_all_servers(const DevCluster& cluster);
// Also stops the relay.
base::Status stop_cluster(const DevCluster& cluster);

// Returns the running servers' endpoints, or fails if the cluster is stopped.
base::Result<std::vector<std::string>> endpoints_in_service(const DevCluster& cluster);

// Whether it has ended within that time, by itself.
bool await_end_of(const DevServer& server, base::Duration within);

// Deletes the data directory and the log of a server that is down.
base::Status remove_files(const DevCluster& cluster, const DevServer& server);
// Deletes the directory of a stopped cluster.
base::Status remove_cluster(const DevCluster& cluster);

// The last line of its log.
std::string last_log_line(const DevCluster& cluster, const DevServer& server);

// `KILL`, `SIGKILL` or `9`.
std::optional<int> parse_signal(const std::string& text);

}  // namespace lockctl
