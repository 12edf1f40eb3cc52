// lockctl dev status: lists the servers of the local cluster.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/dev/addresses.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/fault_view.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/render/reply_json.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevStatusHelp = R"(
Below the servers it lists the addresses of named clients, and the network faults.

Examples:
  # Show each server's addresses, process id, role and log file
  lockctl dev status

JSON output:
  One object per server: node, endpoint, pid, running, role, log, faults, and, if the cluster has
  them, http, redis and clients.

Exit codes:
  0  The cluster has a leader
  1  It has no leader, or there is no local cluster)";

using namespace std::chrono_literals;
using StatusRow = std::vector<std::string>;

struct ServerStatus {
  const DevServer& server;
  std::optional<lock::Health> health;

  std::string role() const {
    if (health) return health->role;
    return is_paused(server) ? "paused" : server.running() ? "no answer" : "down";
  }
};

nlohmann::json addresses_json(const DevCluster& cluster, const DevAddresses& addresses) {
  auto fields = nlohmann::json::object();
  if (!addresses.endpoint.empty()) fields["endpoint"] = addresses.endpoint;
  if (!addresses.http.empty()) fields["http"] = http_url(cluster, addresses.http);
  if (!addresses.redis.empty()) fields["redis"] = addresses.redis;
  return fields;
}

void print_status_json(const DevCluster& cluster, const ServerStatus& status) {
  const auto& server = status.server;
  auto fields = addresses_json(cluster, server);
  fields.update({{"node", server.node},
                 {"pid", server.pid},
                 {"running", server.running()},
                 {"role", status.role()},
                 {"log", cluster.log_of(server)},
                 {"faults", nlohmann::json::array()}});
  for (const auto& [client, addresses] : server.named)
    fields["clients"][client] = addresses_json(cluster, addresses);
  for (const auto& fault : cluster.faults) {
    if (cluster.is_affected(server, fault)) fields["faults"].push_back(fault_json(fault));
  }
  print(render::json_line(fields));
}

// Appends a cell for each optional port that the cluster serves.
StatusRow with_ports(const DevCluster& cluster, StatusRow row, const std::string& http,
                     const std::string& redis) {
  if (cluster.settings.has_http) row.push_back(http.empty() ? "-" : http);
  if (cluster.settings.has_redis) row.push_back(redis.empty() ? "-" : redis);
  return row;
}

StatusRow with_ports(const DevCluster& cluster, StatusRow row, const DevAddresses& addresses) {
  return with_ports(cluster, std::move(row), addresses.http.empty() ? "" : http_url(cluster, addresses.http),
                    addresses.redis);
}

void print_server_table(const DevCluster& cluster, const std::vector<ServerStatus>& servers) {
  std::vector<StatusRow> rows;
  for (const auto& status : servers) {
    const auto& server = status.server;
    rows.push_back(
        with_ports(cluster,
                   {server.party(), server.endpoint, server.running() ? std::to_string(server.pid) : "-",
                    status.role(), status.health ? std::to_string(status.health->commit) : "-"},
                   server));
    rows.back().push_back(cluster.log_of(server));
  }
  auto header = with_ports(cluster, {"NODE", "ADDRESS", "PID", "ROLE", "COMMIT"}, "HTTP", "REDIS");
  header.emplace_back("LOG");
  print(cli::table(header, rows));
}

void print_clients_and_faults(const DevCluster& cluster) {
  std::vector<StatusRow> rows;
  for (const auto& client : cluster.named_clients()) {
    for (const auto& server : cluster.servers) {
      const auto own = server.named.find(client);
      if (own == server.named.end()) continue;
      const auto& endpoint = own->second.endpoint;
      rows.push_back(
          with_ports(cluster, {client, server.party(), endpoint.empty() ? "-" : endpoint}, own->second));
    }
  }
  if (!rows.empty())
    print("\n" + cli::table(with_ports(cluster, {"CLIENT", "NODE", "ADDRESS"}, "HTTP", "REDIS"), rows));
  print(cluster.faults.empty() ? "\nno network faults\n" : "\n");
  for (const auto& fault : cluster.faults) print("fault: " + fault_text(fault) + "\n");
}

int print_servers(const Global& global, const std::string& folder) {
  const auto found = open_dev_cluster(global, folder);
  if (!found) return fail(found.failure(), cli::kNo);
  const auto& cluster = found.value();
  const auto health = health_of_own(cluster, 2s);
  std::vector<ServerStatus> servers;
  for (const auto& server : cluster.servers) {
    const auto reply = std::ranges::find(health, server.endpoint, &ServerHealth::endpoint);
    servers.push_back({server, reply == health.end() ? std::nullopt : reply->health});
  }
  if (global.output == Output::json) {
    for (const auto& status : servers) print_status_json(cluster, status);
  } else {
    print_server_table(cluster, servers);
    if (cluster.settings.has_relay) print_clients_and_faults(cluster);
  }
  if (const auto running = endpoints_in_service(cluster); !running) {
    print_notice(global.quiet, running.error());
  } else if (const auto relay = check_has_relay(cluster); cluster.settings.has_relay && !relay) {
    return fail(relay.failure(), cli::kNo);
  }
  return connected_leader(cluster, health) != nullptr ? cli::kYes : cli::kNo;
}

struct DevStatusFlags : DirFlags {
  Action read(const Global& global) const {
    return [global, folder = folder] { return print_servers(global, folder); };
  }
};

}  // namespace

Verb dev_status_verb() {
  return {.name = "status",
          .about = "List the servers with their addresses and roles, and the faults",
          .help = kDevStatusHelp,
          .declare = declare<DevStatusFlags>,
          .aliases = {"list"}};
}

}  // namespace lockctl
