// lockctl dev up: starts a new local cluster, or the stopped servers of an existing one.
#include <algorithm>
#include <filesystem>
#include <map>
#include <random>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevUpHelp = R"(
This starts a cluster on free loopback ports, waits for a leader and prints the endpoints. If the
cluster already exists, it starts the servers that are down.

Examples:
  # Start five servers in the current directory
  lockctl dev up

  # Start three servers and use them from any directory
  export LOCKD_ENDPOINTS=$(lockctl -q dev up --servers 3)

JSON output:
  One object: endpoints, folder, and, if those ports are enabled, http and redis.)";

struct DevUp {
  std::uint32_t servers = 0;  // 0 means the existing number, or else 5
  bool http = false;
  bool redis = false;
  std::string folder;
};

using namespace std::chrono_literals;
namespace fs = std::filesystem;

// Returns a non-empty data directory of a cluster whose cluster.json is gone.
std::optional<std::string> orphaned_data(const std::string& folder) {
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    std::error_code unknown;
    if (entry->is_directory(unknown) && !fs::is_empty(entry->path(), unknown)) return entry->path().string();
  }
  return std::nullopt;
}

base::Result<DevCluster> create(const std::string& folder, std::uint32_t servers, const DevUp& up) {
  if (const auto other = orphaned_data(folder)) {
    return base::Error{*other + " belongs to an earlier cluster whose cluster.json is missing; remove " +
                       folder + " if it is not needed, or use --dir"};
  }
  const auto ports = free_ports(servers * (1u + (up.http ? 1u : 0u) + (up.redis ? 1u : 0u)));
  if (!ports) return ports.failure();
  std::error_code error;
  fs::create_directories(folder, error);
  if (error)
    return base::Error{"cannot create directory " + folder + ": " + error.message(), base::ErrorCode::system};
  DevCluster cluster{folder, "dev-" + std::to_string(std::random_device()()), {}, 0, false};
  const auto address = [&](std::size_t port) {
    return "127.0.0.1:" + std::to_string(ports.value().at(port));
  };
  for (std::uint32_t i = 0; i < servers; ++i) {
    const auto node = ++cluster.last_node;
    cluster.servers.push_back({node, address(i), 0, 0, false, "node" + std::to_string(node)});
    if (up.http) cluster.servers.back().http = address(servers + i);
    if (up.redis) cluster.servers.back().redis = address((up.http ? 2 : 1) * servers + i);
  }
  return cluster;
}

const DevServer* first_dead(const DevCluster& cluster) {
  for (const auto& server : cluster.servers) {
    if (!server.running()) return &server;
  }
  return nullptr;
}

base::Error exit_error(const DevCluster& cluster, const DevServer& server) {
  return {"server " + std::to_string(server.node) + " on " + server.endpoint +
          " exited: " + last_log_line(cluster, server)};
}

bool has_replied(const ServerHealth& server) {
  return server.health.has_value();
}

// Waits until a leader serves a read that needs a majority. A cluster that has run before may lack some
// servers, which may have been removed. A new cluster needs all of them, because only the first start of a
// server creates its database.
base::Status await_service(const DevCluster& cluster, base::Duration within) {
  const auto end = net::now() + within;
  ClusterClient client(cluster.endpoints(), kSessionTtl, "dev up");
  while (net::now() < end) {
    const auto finished = client.ask(lock::Query(lock::GetStatus{"dev"}), 300ms);
    if (base::holds_alternative<lock::Reply>(finished.outcome) &&
        (cluster.begun || std::ranges::all_of(health_of(cluster.endpoints(), 300ms), has_replied)))
      return base::Done{};
    const auto running =
        static_cast<std::size_t>(std::ranges::count_if(cluster.servers, &DevServer::running));
    if (cluster.begun && 2 * running > cluster.servers.size()) continue;
    if (const auto* dead = first_dead(cluster)) return exit_error(cluster, *dead);
  }
  return base::Error{std::string("the servers are running but ") +
                     (cluster.begun ? "no leader responds" : "not all of them respond") + "; see " +
                     cluster.folder + "/node*.log"};
}

void print_welcome(const Global& global, const DevCluster& cluster) {
  const auto endpoints = cli::join(cluster.endpoints(), ",");
  const auto& http = cluster.servers.front().http;
  std::vector<std::string> redis_addresses;
  for (const auto& server : cluster.servers) {
    if (!server.redis.empty()) redis_addresses.push_back(server.redis);
  }
  const auto redis = cli::join(redis_addresses, ",");
  if (global.output == Output::json) {
    std::map<std::string, Field> fields{{"endpoints", endpoints}, {"folder", cluster.folder}};
    if (!http.empty()) fields.emplace("http", "http://" + http);
    if (!redis.empty()) fields.emplace("redis", redis);
    print(json_object(fields));
    return;
  }
  print((!redis.empty() ? redis : http.empty() ? endpoints : "http://" + http) + "\n");
  print_notice(global.quiet, "a " + std::to_string(cluster.servers.size()) +
                                 "-server cluster is running; its data is in " + cluster.folder);
  print_notice(global.quiet,
               "try it in this directory: lockctl run hello -- sh -c 'echo got token $LOCKD_TOKEN'");
  print_notice(global.quiet, "in other directories: export LOCKD_ENDPOINTS=" + endpoints);
  print_notice(global.quiet, "test failover: lockctl dev kill leader; lockctl health; lockctl dev up");
  print_notice(global.quiet, "stop and delete it: lockctl dev down");
}

int bring_up(const Global& global, const DevUp& up, const std::string& folder) {
  const auto found = load_dev_cluster(folder);
  if (!found) return fail(found.failure(), cli::kFailed);
  if (found.value() && up.servers != 0 && found.value()->servers.size() != up.servers) {
    return fail("a " + std::to_string(found.value()->servers.size()) + "-server cluster already exists in " +
                    folder + "; omit --servers, or remove it with `lockctl dev down`",
                cli::kUsage);
  }
  if (found.value() && up.http && found.value()->servers.front().http.empty()) {
    return fail(
        "the cluster in " + folder + " was started without --http; remove it first with `lockctl dev down`",
        cli::kUsage);
  }
  if (found.value() && up.redis && found.value()->servers.front().redis.empty()) {
    return fail(
        "the cluster in " + folder + " was started without --redis; remove it first with `lockctl dev down`",
        cli::kUsage);
  }
  const auto lockd = find_lockd();
  if (!lockd) return fail(lockd.failure(), cli::kFailed);
  auto made = found.value() ? base::Result<DevCluster>(*found.value())
                            : create(folder, up.servers == 0 ? 5 : up.servers, up);
  if (!made) return fail(made.failure(), cli::kFailed);
  auto& cluster = made.value();
  for (auto& server : cluster.servers) {
    if (server.running()) continue;
    const auto started = start_server(lockd.value(), cluster, server);
    // The pid is saved at once, because a server that is not recorded could not be stopped.
    const auto saved = save_dev_cluster(cluster);
    if (!started || !saved) {
      stop_servers(cluster.servers);
      return fail(started ? saved.error() : started.error(), cli::kFailed);
    }
  }
  const auto serves = await_service(cluster, 15s);
  if (!serves) return fail(serves.failure(), cli::kFailed);
  cluster.begun = true;
  const auto saved = save_dev_cluster(cluster);
  if (!saved) return fail(saved.failure(), cli::kFailed);
  print_welcome(global, cluster);
  if (const auto conflict = dev_cluster_conflict(global, cluster)) print_notice(global.quiet, *conflict);
  // Stopped servers only get a notice, since a majority is serving.
  for (const auto& server : cluster.servers) {
    if (!server.running()) print_notice(global.quiet, exit_error(cluster, server).message);
  }
  return cli::kYes;
}

int execute(const Global& global, const DevUp& up) {
  const auto folder = dev_folder_of(up.folder);
  std::error_code ignored;
  const bool new_here = !fs::exists(folder, ignored);
  fs::create_directories(folder, ignored);
  const DevLock lock(folder);
  const auto code = bring_up(global, up, folder);
  // If nothing was started, no directory is left.
  if (new_here && code != cli::kYes && !fs::exists(fs::path(folder) / "cluster.json", ignored))
    fs::remove_all(folder, ignored);
  return code;
}

struct DevUpFlags : DirFlags {
  std::optional<std::uint32_t> servers;
  bool http = false, redis = false;

  void declare(Flags& flags) {
    flags.value("--servers", servers, "N", "Number of servers, 1 to 9 (default: 5)");
    flags.toggle("--http", http, "Also serve HTTP, and print its URL instead of the endpoints");
    flags.toggle("--redis", redis, "Also serve the Redis protocol, and print its addresses instead");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    if (servers && (*servers < 1 || *servers > 9)) throw UsageError("--servers: must be from 1 to 9");
    return action_for(global, DevUp{servers.value_or(0), http, redis, folder});
  }
};

}  // namespace

Verb dev_up_verb() {
  return {.name = "up",
          .about = "Start a local cluster, or its servers that are down",
          .help = kDevUpHelp,
          .declare = declare<DevUpFlags>,
          .aliases = {"start"}};
}

}  // namespace lockctl
