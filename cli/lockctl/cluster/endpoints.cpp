#include "cli/lockctl/cluster/endpoints.hpp"

#include <algorithm>

#include "cli/common/join.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "core/base/duration.hpp"
#include "net/client/port_probe.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {
namespace {

constexpr base::Duration kProbeTimeout = std::chrono::milliseconds(300);

// Returns whether the endpoints belong to the local cluster of `lockctl dev up`, as when a locked command
// inherits them in LOCKD_ENDPOINTS. That cluster listens only on loopback.
bool is_local_cluster(const std::vector<std::string>& endpoints) {
  const auto local = find_dev_cluster();
  if (!local || !local.value()) return false;
  const auto its = local.value()->endpoints();
  return std::ranges::all_of(endpoints, [&](const std::string& endpoint) {
    return endpoint.starts_with("127.0.0.1:") && std::ranges::find(its, endpoint) != its.end();
  });
}

}  // namespace

base::Result<std::vector<std::string>> find_endpoints(const Global& global) {
  if (global.endpoints.empty()) {
    const auto local = find_dev_cluster();
    if (!local) return local.failure();
    if (!local.value()) {
      return base::Error{
          "no cluster: pass --endpoints HOST:PORT,..., set LOCKD_ENDPOINTS, or start one here with `lockctl "
          "dev up`"};
    }
    disable_tls(global);
    return local.value()->endpoints();
  }
  const auto parsed = net::parse_client_endpoints(global.endpoints);
  if (!parsed) return base::Error{"--endpoints: " + parsed.error()};
  std::vector<std::string> endpoints;
  for (const auto& endpoint : parsed.value()) endpoints.push_back(net::to_string(endpoint));
  if (is_local_cluster(endpoints)) {
    disable_tls(global);
    return endpoints;
  }
  if (auto opened = open_security(global, endpoints); !opened) return opened.failure();
  return endpoints;
}

std::string why_not_reached(const std::vector<std::string>& endpoints, base::Duration tried_for) {
  const auto probes = net::probe_ports(endpoints, security(), kProbeTimeout);
  std::vector<std::string> tried;
  bool any_listens = false;
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    const auto& [problem, is_full] = probes[i];
    any_listens = any_listens || problem.empty();
    tried.push_back(endpoints[i] + " (" +
                    (!problem.empty() ? problem
                     : is_full        ? "is full of clients"
                                      : "listens") +
                    ")");
  }
  return std::string(any_listens ? "the cluster did not answer" : "no server was reached") + " within " +
         base::format_duration(tried_for) + ": tried " + cli::join(tried, ", ") +
         (any_listens ? "; `lockctl health` tells whether a majority is up" : "");
}

}  // namespace lockctl
