// One server of a local cluster as a process.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// What a server of the cluster may take to start, or to answer.
constexpr base::Duration kServerTimeout = std::chrono::seconds(20);

// `server 3`
std::string title_of(const DevServer& server);
// The error says where the numbers stand.
base::Result<std::vector<DevServer>::iterator> find_server(DevCluster& cluster, std::uint64_t node);

// lockd beside this very program, else on PATH.
base::Result<std::string> find_lockd();

// Ports of the loopback address on which nobody listens now, below those that the system gives to outgoing
// connections: a server that is down for a moment must find its port free again. They are reserved
// until this process exits, so that a concurrent `dev up` chooses others.
base::Result<std::vector<std::uint16_t>> free_ports(std::size_t count);

// Returns `count` consecutive ports from `first`, or free_ports() if that is nullopt. Fails if one is in use.
base::Result<std::vector<std::uint16_t>> choose_ports(std::optional<std::uint16_t> first, std::size_t count);

// Starts `server`, which is one of `cluster`, and saves its process in cluster.json. It outlives this process
// and writes to its log file.
base::Status start_server(const std::string& lockd, const DevCluster& cluster, DevServer& server);

// Fails if the server is not running, or if this user may not signal it.
base::Status signal_server(const DevServer& server, int signal);
bool is_paused(const DevServer& server);

// TERM, then KILL after a while; returns when they are gone. Stops none if one cannot be signalled.
base::Status stop_servers(const std::vector<DevServer>& servers);

// Queries the running servers and the members that they name, except at the address of a server that is down.
std::vector<ServerHealth> health_of_own(const DevCluster& cluster, base::Duration within);
// Returns the running servers' endpoints, or fails if the cluster is stopped.
base::Result<std::vector<std::string>> endpoints_in_service(const DevCluster& cluster);

// Whether it has ended within that time, by itself.
bool await_end_of(const DevServer& server, base::Duration within);

// Deletes the data directory and the log of a server that is down.
base::Status remove_files(const DevCluster& cluster, const DevServer& server);

// The last line of its log.
std::string last_log_line(const DevCluster& cluster, const DevServer& server);

// `KILL`, `SIGKILL` or `9`.
std::optional<int> parse_signal(const std::string& text);

}  // namespace lockctl
