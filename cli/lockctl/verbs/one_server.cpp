#include "cli/lockctl/verbs/one_server.hpp"

#include <algorithm>

#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {

using namespace std::chrono_literals;

void ServerFlags::declare(Flags& flags) {
  flags.value("--server", server, "HOST[:PORT]",
              "Server to contact (default: the first endpoint that replies)");
}

std::string ServerFlags::read() const {
  if (server.empty()) return "";
  const auto parsed = net::parse_endpoint(server, net::kDefaultPort);
  if (!parsed) throw UsageError("--server: " + parsed.error());
  return net::to_string(parsed.value());
}

base::Result<std::string> pick_server(const Global& global, const std::string& server) {
  Global there = global;
  if (!server.empty()) {
    there.endpoints = server;
    there.origins["endpoints"] = {Origin::Kind::flag, "--server"};
  }
  const auto endpoints = find_endpoints(there);
  if (!endpoints) return endpoints.failure();
  const auto within = std::min<base::Duration>(global.timeout, 2s);
  auto servers = health_of(endpoints.value(), within);
  // A server that waits to found or join a cluster has no state.
  std::ranges::stable_partition(servers, [](const auto& one) { return one.health && !one.health->empty; });
  for (const auto& one : servers) {
    if (one.health) return one.endpoint;
  }
  return base::Error{why_not_reached(endpoints.value(), within)};
}

}  // namespace lockctl
