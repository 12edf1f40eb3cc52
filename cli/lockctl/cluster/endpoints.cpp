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

constexpr base::Duration kKnocksFor = std::chrono::milliseconds(300);

// That of `lockctl dev up` here, whose endpoints a command under a lock is told by LOCKD_ENDPOINTS. It
// listens at loopback addresses alone.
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
    speak_plainly(global);
    return local.value()->endpoints();
  }
  const auto parsed = net::parse_client_endpoints(global.endpoints);
  if (!parsed) return base::Error{"--endpoints: " + parsed.error()};
  std::vector<std::string> endpoints;
  for (const auto& endpoint : parsed.value()) endpoints.push_back(net::to_string(endpoint));
  if (is_local_cluster(endpoints)) {
    speak_plainly(global);
    return endpoints;
  }
  if (auto opened = open_security(global, endpoints); !opened) return opened.failure();
  return endpoints;
}

std::string why_not_reached(const std::vector<std::string>& endpoints, base::Duration tried_for) {
  const auto knocked = net::knock(endpoints, security(), kKnocksFor);
  std::vector<std::string> tried;
  bool anybody = false;
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    const auto& [problem, is_full] = knocked[i];
    anybody = anybody || problem.empty();
    tried.push_back(endpoints[i] + " (" +
                    (!problem.empty() ? problem
                     : is_full        ? "is full of clients"
                                      : "listens") +
                    ")");
  }
  return std::string(anybody ? "the cluster did not answer" : "no server was reached") + " within " +
         base::format_duration(tried_for) + ": tried " + cli::join(tried, ", ") +
         (anybody ? "; `lockctl health` tells whether a majority is up" : "");
}

}  // namespace lockctl
