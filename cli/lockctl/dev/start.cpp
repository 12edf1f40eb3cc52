#include "cli/lockctl/dev/start.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <random>
#include <utility>

#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/dev/addresses.hpp"
#include "cli/lockctl/dev/certificates.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/relay/relay_process.hpp"
#include "cli/lockctl/dev/server.hpp"

namespace lockctl {
namespace {

using namespace std::chrono_literals;
namespace fs = std::filesystem;

constexpr std::uint32_t kDevServersDefault = 5;

// Returns a non-empty data directory of a cluster whose cluster.json is gone.
std::optional<std::string> orphaned_data(const std::string& folder) {
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    std::error_code unknown;
    if (entry->is_directory(unknown) && !fs::is_empty(entry->path(), unknown)) return entry->path().string();
  }
  return std::nullopt;
}

base::Result<DevCluster> new_cluster(const std::string& folder, const StartOptions& options) {
  if (const auto other = orphaned_data(folder)) {
    return base::Error{*other + " belongs to an earlier cluster whose cluster.json is missing; remove " +
                       folder + " if it is not needed, or use --dir"};
  }
  DevCluster cluster{folder, "dev-" + std::to_string(std::random_device()()), {}, 0, false, options.settings};
  const auto servers = options.servers == 0 ? kDevServersDefault : options.servers;
  if (const auto added = add_founders(cluster, servers, options.port); !added) return added.failure();
  return cluster;
}

// Returns true if every server that is neither down nor paused replies, and has a database.
bool have_all_replied(const DevCluster& cluster) {
  return std::ranges::all_of(cluster.servers, [](const DevServer& server) {
    if (!server.running() || is_paused(server)) return true;
    const auto health = health_of({server.direct.endpoint}, 300ms).front().health;
    return health && !health->empty && server.running();
  });
}

base::Error silence_error(const DevCluster& cluster) {
  return {"the servers are running but not all of them respond; see " + cluster.folder + "/node*.log"};
}

base::Status start_each_stopped_server(const std::string& lockd, DevCluster& cluster) {
  for (auto& server : cluster.servers) {
    if (server.running()) continue;
    if (auto started = start_server(lockd, cluster, server); !started) return started;
  }
  return base::Done{};
}

// Runs the servers until each has a database. They must not keep running with --members, or they would report
// their list as outdated after every `dev add` and `dev remove`.
base::Status create_databases(const std::string& lockd, DevCluster& cluster, base::Duration within) {
  if (auto started = start_each_stopped_server(lockd, cluster); !started) return started;
  for (const auto end = net::now() + within; net::now() < end;) {
    const bool settled = have_all_replied(cluster);
    if (const auto dead = std::ranges::find_if_not(cluster.servers, &DevServer::running);
        dead != cluster.servers.end())
      return exit_error(cluster, *dead);
    if (!settled || std::ranges::any_of(cluster.servers, is_paused)) continue;
    cluster.begun = true;
    return stop_all_servers(cluster);
  }
  return silence_error(cluster);
}

// Waits until each server replies or has exited, and a leader serves a read that needs a majority. A cluster
// that has run before may lack some servers. A new cluster needs all of them.
base::Status await_service(const DevCluster& cluster, bool is_new, base::Duration within) {
  const auto end = net::now() + within;
  while (net::now() < end) {
    const bool settled = have_all_replied(cluster);
    const auto running = cluster.running_endpoints();
    if (const auto dead = std::ranges::find_if_not(cluster.servers, &DevServer::running);
        dead != cluster.servers.end() && (is_new || 2 * running.size() <= cluster.servers.size()))
      return exit_error(cluster, *dead);
    if (!settled) continue;
    // The user may have made the service unreachable on purpose.
    if (cluster.has_active_fault()) return base::Done{};
    ClusterClient client(running, kSessionTtl, "dev up");
    if (base::holds_alternative<lock::Reply>(client.ask(lock::Query(lock::GetStatus{"dev"}), 1s).outcome))
      return base::Done{};
  }
  if (std::ranges::any_of(cluster.servers, is_paused))
    return base::Error{
        "no leader responds, and servers are paused; resume them with `lockctl dev resume all`"};
  return silence_error(cluster);
}

base::Status start_stopped_servers(const Global& global, const std::string& lockd, DevCluster& cluster) {
  if (auto opened = open_dev_security(global, cluster); !opened) return opened;
  std::vector<DevServer> renamed;
  std::ranges::copy_if(cluster.servers, std::back_inserter(renamed),
                       [&](const DevServer& server) { return cluster.has_moved_under(server); });
  if (auto stopped = stop_servers(renamed); !stopped) return stopped;
  if (auto alone = check_no_foreign_server(cluster); !alone) return alone;
  // The relay may be the only process that is missing.
  if (auto published = publish_dev_cluster(cluster); !published) return published;
  const auto within = std::max<base::Duration>(15s, global.timeout);
  const bool is_new = !cluster.begun;
  if (auto created = is_new ? create_databases(lockd, cluster, within) : base::Done{}; !created)
    return created;
  if (auto started = start_each_stopped_server(lockd, cluster); !started) return started;
  return await_service(cluster, is_new, within);
}

// A program or flag that does not work must not stay in the settings.
base::Status undo_program_change(DevCluster& cluster, const DevProgram& former, bool is_new) {
  if (auto stopped = stop_cluster(cluster); !stopped) return stopped;
  cluster.settings.program = former;
  return is_new ? remove_cluster(cluster) : save_dev_cluster(cluster);
}

}  // namespace

std::optional<std::string> StartOptions::contradiction(const DevCluster& cluster) const {
  if (servers != 0 && cluster.servers.size() != servers) {
    return "a " + std::to_string(cluster.servers.size()) + "-server cluster already exists in " +
           cluster.folder + "; omit --servers";
  }
  const auto its = "the cluster in " + cluster.folder;
  for (const auto& [has, flag] :
       {std::pair(&DevSettings::has_http, "--http"), std::pair(&DevSettings::has_redis, "--redis"),
        std::pair(&DevSettings::has_tls, "--tls"), std::pair(&DevSettings::has_relay, "--faults")}) {
    if (settings.*has && !(cluster.settings.*has))
      return its + " was started without " + flag + "; omit " + flag;
  }
  if (const auto& first = cluster.servers.front().endpoint; port && port_of(first) != port)
    return its + " begins at " + first + "; omit --port";
  if (program.applied_to(cluster) != cluster.settings.program && !cluster.running_endpoints().empty())
    return its +
           " is running with another --lockd or other flags; pass the new ones to `lockctl dev restart`";
  return std::nullopt;
}

void StartFlags::declare(Flags& flags) {
  flags.value("--servers", servers, "N", "Number of servers, 1 to 9 (default: 5)");
  flags.value("--port", port, "N", "Port of the first server (default: free ports)");
  flags.toggle("--http", settings.has_http, "Also serve HTTP");
  flags.toggle("--redis", settings.has_redis, "Also serve the Redis protocol");
  flags.toggle("--faults", settings.has_relay,
               "Put a relay before every port, for `dev partition` and `dev delay`");
  flags.toggle("--tls", settings.has_tls, "Require TLS, with new certificates that lockctl finds by itself");
  program.declare(flags);
}

StartOptions StartFlags::read() const {
  if (servers && (*servers < 1 || *servers > 9)) throw UsageError("--servers: must be from 1 to 9");
  const auto protocols = 1U + (settings.has_http ? 1U : 0U) + (settings.has_redis ? 1U : 0U);
  const auto first_port = read_first_port(port, servers.value_or(kDevServersDefault) * protocols);
  auto change = program.read();
  return {servers.value_or(0), first_port, settings, std::move(change)};
}

base::Result<DevCluster> start_dev_cluster(const Global& global, const StartOptions& options,
                                           const std::string& folder, std::optional<DevCluster> existing) {
  const bool is_new = !existing;
  auto made = existing ? base::Result<DevCluster>(std::move(*existing)) : new_cluster(folder, options);
  if (!made) return made;
  auto& cluster = made.value();
  const auto former = std::exchange(cluster.settings.program, options.program.applied_to(cluster));
  const auto lockd = find_lockd(cluster.settings.program);
  if (!lockd) return lockd.failure();
  std::error_code ignored;
  if (const auto ignore = fs::path(folder) / ".gitignore"; !fs::exists(ignore, ignored))
    std::ofstream(ignore) << "*\n";
  if (is_new && cluster.settings.has_tls) {
    if (const auto created = create_dev_certificates(cluster); !created) return created.failure();
  }
  if (const auto started = start_stopped_servers(global, lockd.value(), cluster); !started) {
    const auto undone = cluster.settings.program != former    ? undo_program_change(cluster, former, is_new)
                        : cluster.running_endpoints().empty() ? stop_relay(cluster)
                                                              : base::Done{};
    return undone ? started.failure() : base::Error{started.error() + "; " + undone.error()};
  }
  if (const auto saved = save_dev_cluster(cluster); !saved) return saved.failure();
  return made;
}

base::Error exit_error(const DevCluster& cluster, const DevServer& server) {
  return {title_of(server) + " on " + server.endpoint + " exited: " + last_log_line(cluster, server)};
}

}  // namespace lockctl
