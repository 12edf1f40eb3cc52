// lockctl dev up: starts a new local cluster, or the stopped servers of an existing one.
#include <algorithm>
#include <filesystem>
#include <map>
#include <random>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

struct DevUp {
  std::uint32_t servers = 0;  // 0 means the existing number, or else 5
  bool http = false;
  bool redis = false;
  std::string folder;
};

using namespace std::chrono_literals;
namespace fs = std::filesystem;

// Returns a non-empty server folder of a cluster whose cluster.json is gone.
std::optional<std::string> left_behind(const std::string& folder) {
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    std::error_code unknown;
    if (entry->is_directory(unknown) && !fs::is_empty(entry->path(), unknown)) return entry->path().string();
  }
  return std::nullopt;
}

base::Result<DevCluster> create(const std::string& folder, std::uint32_t servers, const DevUp& up) {
  if (const auto other = left_behind(folder)) {
    return base::Error{*other + " is left of another cluster, whose cluster.json is gone: remove " + folder +
                       " if nobody needs it, or start in another folder (--dir)"};
  }
  const auto ports = free_ports(servers * (1u + (up.http ? 1u : 0u) + (up.redis ? 1u : 0u)));
  if (!ports) return ports.failure();
  std::error_code error;
  fs::create_directories(folder, error);
  if (error)
    return base::Error{"cannot make the folder " + folder + ": " + error.message(), base::ErrorCode::system};
  DevCluster cluster{folder, "dev-" + std::to_string(std::random_device()()), {}, 0, false};
  const auto place = [&](std::size_t port) { return "127.0.0.1:" + std::to_string(ports.value().at(port)); };
  for (std::uint32_t i = 0; i < servers; ++i) {
    const auto node = ++cluster.last_node;
    cluster.servers.push_back({node, place(i), 0, 0, false, "node" + std::to_string(node)});
    if (up.http) cluster.servers.back().http = place(servers + i);
    if (up.redis) cluster.servers.back().redis = place((up.http ? 2 : 1) * servers + i);
  }
  return cluster;
}

const DevServer* first_dead(const DevCluster& cluster) {
  for (const auto& server : cluster.servers) {
    if (!server.running()) return &server;
  }
  return nullptr;
}

base::Error ended(const DevCluster& cluster, const DevServer& server) {
  return {"server " + std::to_string(server.node) + " on " + server.endpoint +
          " ended: " + last_log_line(cluster, server)};
}

// Waits until a leader serves a read that needs a majority. A cluster that has run before may lack some
// servers, which may have been removed.
base::Status await_service(const DevCluster& cluster, base::Duration within) {
  const auto end = net::now() + within;
  ClusterClient client(cluster.endpoints(), kSessionTtl, "dev up");
  while (net::now() < end) {
    const auto finished = client.ask(lock::Query(lock::GetStatus{"dev"}), 300ms);
    if (base::holds_alternative<lock::Reply>(finished.outcome)) return base::Done{};
    const auto running =
        static_cast<std::size_t>(std::ranges::count_if(cluster.servers, &DevServer::running));
    if (cluster.begun && 2 * running > cluster.servers.size()) continue;
    if (const auto* dead = first_dead(cluster)) return ended(cluster, *dead);
  }
  return base::Error{"the servers run, but no leader answers; see " + cluster.folder + "/node*.log"};
}

void print_welcome(const Global& global, const DevCluster& cluster) {
  const auto endpoints = cli::join(cluster.endpoints(), ",");
  const auto& http = cluster.servers.front().http;
  std::vector<std::string> places;
  for (const auto& server : cluster.servers) {
    if (!server.redis.empty()) places.push_back(server.redis);
  }
  const auto redis = cli::join(places, ",");
  if (global.output == Output::json) {
    std::map<std::string, Field> fields{{"endpoints", endpoints}, {"folder", cluster.folder}};
    if (!http.empty()) fields.emplace("http", "http://" + http);
    if (!redis.empty()) fields.emplace("redis", redis);
    print(json_object(fields));
    return;
  }
  print((!redis.empty() ? redis : http.empty() ? endpoints : "http://" + http) + "\n");
  print_notice(global.quiet, "a cluster of " + std::to_string(cluster.servers.size()) +
                                 " runs; its data is in " + cluster.folder);
  print_notice(
      global.quiet,
      "in this folder and below, type: lockctl run hello -- sh -c 'echo I hold it, token $LOCKD_TOKEN'");
  print_notice(global.quiet, "elsewhere: export LOCKD_ENDPOINTS=" + endpoints);
  print_notice(global.quiet,
               "then: lockctl dev kill leader; lockctl health; lockctl dev up; lockctl dev down");
}

int bring_up(const Global& global, const DevUp& up, const std::string& folder) {
  const auto found = load_dev_cluster(folder);
  if (!found) return fail(found.failure(), cli::kFailed);
  if (found.value() && up.servers != 0 && found.value()->servers.size() != up.servers) {
    return fail("there is a cluster of " + std::to_string(found.value()->servers.size()) + " in " + folder +
                    ": `lockctl dev down` removes it",
                cli::kUsage);
  }
  if (found.value() && up.http && found.value()->servers.front().http.empty()) {
    return fail("the cluster in " + folder + " was started without --http: `lockctl dev down` removes it",
                cli::kUsage);
  }
  if (found.value() && up.redis && found.value()->servers.front().redis.empty()) {
    return fail("the cluster in " + folder + " was started without --redis: `lockctl dev down` removes it",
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
  // Stopped servers only get a notice, since a majority is serving.
  for (const auto& server : cluster.servers) {
    if (!server.running()) print_notice(global.quiet, ended(cluster, server).message);
  }
  return cli::kYes;
}

int execute(const Global& global, const DevUp& up) {
  const auto folder = dev_folder_of(up.folder);
  std::error_code ignored;
  const bool new_here = !fs::exists(folder, ignored);
  fs::create_directories(folder, ignored);
  const DevLock only_one(folder);
  const auto code = bring_up(global, up, folder);
  // If nothing was started, no folder is left.
  if (new_here && code != cli::kYes && !fs::exists(fs::path(folder) / "cluster.json", ignored))
    fs::remove_all(folder, ignored);
  return code;
}

struct DevUpFlags : DirFlags {
  std::optional<std::uint32_t> servers;
  bool http = false, redis = false;

  void declare(Flags& flags) {
    flags.value("--servers", servers, "N", "How many (5)");
    flags.toggle("--http", http, "Serve HTTP, too, and print its address instead");
    flags.toggle("--redis", redis, "Serve clients of Redis, too, and print those addresses");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    if (servers && (*servers < 1 || *servers > 9)) throw UsageError("--servers: give 1 to 9");
    return action_for(global, DevUp{servers.value_or(0), http, redis, folder});
  }
};

}  // namespace

Verb dev_up_verb() {
  return {.name = "up",
          .about = "Start a cluster here, or what of it is down",
          .help = kDevHelp,
          .declare = declare<DevUpFlags>};
}

}  // namespace lockctl
