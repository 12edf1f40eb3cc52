// lockctl dev up: starts a new local cluster, or the stopped servers of an existing one.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <random>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/common/shell_word.hpp"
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
This starts a cluster on loopback, waits for a leader and prints the endpoints. If the current
directory or one above it already has a cluster, it starts the servers that are down, and fails if
one of them cannot start. Use `--dir .` to start a separate cluster in a subdirectory.

With --port, the servers listen on consecutive ports: first their endpoints, then those of --http,
then those of --redis.

Examples:
  # Start five servers in the current directory
  lockctl dev up

  # Start three servers and use them from any directory
  export LOCKD_ENDPOINTS=$(lockctl -q dev up --servers 3)

  # Start three servers on ports 7201 to 7203, with HTTP on 7204 to 7206
  lockctl dev up --servers 3 --port 7201 --http

JSON output:
  One object: endpoints, folder, and, if those ports are enabled, http and redis.)";

struct DevUp {
  std::uint32_t servers = 0;  // 0 means the existing number, or else 5
  bool http = false;
  bool redis = false;
  std::optional<std::uint16_t> port;
  std::string folder;

  std::uint32_t new_servers() const { return servers == 0 ? 5 : servers; }
  std::uint32_t ports() const { return new_servers() * (1u + (http ? 1u : 0u) + (redis ? 1u : 0u)); }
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

base::Result<DevCluster> create(const std::string& folder, const DevUp& up) {
  if (const auto other = orphaned_data(folder)) {
    return base::Error{*other + " belongs to an earlier cluster whose cluster.json is missing; remove " +
                       folder + " if it is not needed, or use --dir"};
  }
  const auto servers = up.new_servers();
  const auto ports = choose_ports(up.port, up.ports());
  if (!ports) return ports.failure();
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

// Returns how the flags contradict the existing cluster, or nullopt.
std::optional<std::string> contradiction(const DevUp& up, const DevCluster& cluster) {
  const auto& first = cluster.servers.front();
  if (up.servers != 0 && cluster.servers.size() != up.servers) {
    return "a " + std::to_string(cluster.servers.size()) + "-server cluster already exists in " +
           cluster.folder + "; omit --servers";
  }
  const auto its = "the cluster in " + cluster.folder;
  if (up.http && first.http.empty()) return its + " was started without --http; omit --http";
  if (up.redis && first.redis.empty()) return its + " was started without --redis; omit --redis";
  if (up.port && first.endpoint != "127.0.0.1:" + std::to_string(*up.port))
    return its + " begins at " + first.endpoint + "; omit --port";
  return std::nullopt;
}

base::Error exit_error(const DevCluster& cluster, const DevServer& server) {
  return {"server " + std::to_string(server.node) + " on " + server.endpoint +
          " exited: " + last_log_line(cluster, server)};
}

// Returns true if every server that is neither down nor paused replies.
bool have_all_replied(const DevCluster& cluster) {
  return std::ranges::all_of(cluster.servers, [](const DevServer& server) {
    return !server.running() || is_paused(server) ||
           (health_of({server.endpoint}, 300ms).front().health && server.running());
  });
}

// Waits until each server replies or has exited, and a leader serves a read that needs a majority. A cluster
// that has run before may lack some servers. A new cluster needs all of them, because only the first start of
// a server creates its database.
base::Status await_service(const DevCluster& cluster, base::Duration within) {
  const auto end = net::now() + within;
  while (net::now() < end) {
    const bool settled = have_all_replied(cluster);
    const auto running = cluster.running_endpoints();
    if (const auto dead = std::ranges::find_if_not(cluster.servers, &DevServer::running);
        dead != cluster.servers.end() && (!cluster.begun || 2 * running.size() <= cluster.servers.size()))
      return exit_error(cluster, *dead);
    if (!settled) continue;
    ClusterClient client(running, kSessionTtl, "dev up");
    if (base::holds_alternative<lock::Reply>(client.ask(lock::Query(lock::GetStatus{"dev"}), 1s).outcome))
      return base::Done{};
  }
  if (std::ranges::any_of(cluster.servers, is_paused))
    return base::Error{
        "no leader responds, and servers are paused; resume them with `lockctl dev resume all`"};
  return base::Error{"the servers are running but not all of them respond; see " + cluster.folder +
                     "/node*.log"};
}

base::Status start_stopped_servers(const std::string& lockd, DevCluster& cluster) {
  std::vector<DevServer> renamed;
  std::ranges::copy_if(cluster.servers, std::back_inserter(renamed),
                       [&](const DevServer& server) { return cluster.has_moved_under(server); });
  if (auto stopped = stop_servers(renamed); !stopped) return stopped;
  if (auto alone = check_no_foreign_server(cluster); !alone) return alone;
  for (auto& server : cluster.servers) {
    if (server.running()) continue;
    if (auto started = start_server(lockd, cluster, server); !started) return started;
  }
  return await_service(cluster, 15s);
}

// Prints an error for each member that has exited, and returns true if there is one.
bool report_exited_members(const Global& global, const DevCluster& cluster) {
  if (std::ranges::all_of(cluster.servers, &DevServer::running)) return false;
  const auto removed = skip_removed_servers(global, cluster);
  bool any = false;
  for (const auto& server : cluster.servers) {
    if (server.running() || std::ranges::count(removed, server.node) != 0) continue;
    print_error(exit_error(cluster, server).message +
                "; the other servers are running; to go without this one, run `lockctl dev remove " +
                std::to_string(server.node) + "`");
    any = true;
  }
  return any;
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
  const auto here = find_dev_cluster();
  const auto project = fs::path(cluster.folder).parent_path().string();
  const auto place = here && here.value() && here.value()->name == cluster.name ? "this directory" : project;
  print_notice(global.quiet,
               "try it in " + place + ": lockctl run hello -- sh -c 'echo got token $LOCKD_TOKEN'");
  print_notice(global.quiet, "in other directories: export LOCKD_ENDPOINTS=" + endpoints);
  print_notice(global.quiet, "test failover: lockctl dev kill leader; lockctl health; lockctl dev up");
  const auto dir = cluster.folder == dev_folder_of("") ? "" : " --dir " + cli::shell_word(project);
  print_notice(global.quiet, "stop and delete it: lockctl dev down" + dir);
}

int bring_up(const Global& global, const DevUp& up, const std::string& folder) {
  const auto found = chosen_dev_cluster(fs::path(folder).parent_path().string());
  if (!found) return fail(found.failure(), cli::kFailed);
  if (const auto why = found.value() ? contradiction(up, *found.value()) : std::nullopt) {
    return fail(
        *why + (folder == dev_folder_of(up.folder) ? ", or remove it with `lockctl dev down`"
                                                   : ", or start a separate cluster here with `--dir .`"),
        cli::kUsage);
  }
  const auto lockd = find_lockd();
  if (!lockd) return fail(lockd.failure(), cli::kFailed);
  auto made = found.value() ? base::Result<DevCluster>(*found.value()) : create(folder, up);
  if (!made) return fail(made.failure(), cli::kFailed);
  auto& cluster = made.value();
  std::error_code ignored;
  if (const auto ignore = fs::path(folder) / ".gitignore"; !fs::exists(ignore, ignored))
    std::ofstream(ignore) << "*\n";
  if (const auto serves = start_stopped_servers(lockd.value(), cluster); !serves)
    return fail(serves.failure(), cli::kFailed);
  cluster.begun = true;
  if (const auto saved = save_dev_cluster(cluster); !saved) return fail(saved.failure(), cli::kFailed);
  if (report_exited_members(global, cluster)) return cli::kFailed;
  print_welcome(global, cluster);
  for (const auto& server : cluster.servers) {
    if (is_paused(server))
      print_notice(global.quiet, title_of(server) + " is paused; resume it with `lockctl dev resume all`");
  }
  if (const auto conflict = dev_cluster_conflict(global, cluster)) print_notice(global.quiet, *conflict);
  return cli::kYes;
}

int execute(const Global& global, const DevUp& up) {
  const auto found = chosen_dev_cluster(up.folder);
  if (!found) return fail(found.failure(), cli::kFailed);
  const auto folder = found.value() ? found.value()->folder : dev_folder_of(up.folder);
  if (folder != dev_folder_of(up.folder))
    print_notice(global.quiet, "using the cluster of a parent directory; pass `--dir .` for a separate one");
  std::error_code error;
  const bool new_here = fs::create_directories(folder, error);
  if (error) {
    return fail(
        base::Error{"cannot create directory " + folder + ": " + error.message(), base::ErrorCode::system},
        cli::kFailed);
  }
  const DevLock lock(folder);
  if (!lock.status()) return fail(lock.status().failure(), cli::kFailed);
  const auto code = bring_up(global, up, folder);
  // If nothing was started, no directory is left.
  if (new_here && code != cli::kYes && !fs::exists(fs::path(folder) / "cluster.json", error))
    fs::remove_all(folder, error);
  return code;
}

struct DevUpFlags : DirFlags {
  std::optional<std::uint32_t> servers, port;
  bool http = false, redis = false;

  void declare(Flags& flags) {
    flags.value("--servers", servers, "N", "Number of servers, 1 to 9 (default: 5)");
    flags.value("--port", port, "N", "Port of the first server (default: free ports)");
    flags.toggle("--http", http, "Also serve HTTP, and print its URL instead of the endpoints");
    flags.toggle("--redis", redis, "Also serve the Redis protocol, and print its addresses instead");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    if (servers && (*servers < 1 || *servers > 9)) throw UsageError("--servers: must be from 1 to 9");
    DevUp up{servers.value_or(0), http, redis, std::nullopt, folder};
    up.port = read_first_port(port, up.ports());
    return action_for(global, up);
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
