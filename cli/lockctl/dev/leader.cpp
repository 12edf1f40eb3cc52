#include "cli/lockctl/dev/leader.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <thread>

#include "cli/lockctl/dev/server.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

bool is_awake(const DevServer& server) {
  return server.running() && !is_paused(server);
}

const DevServer* server_with_id(const DevCluster& cluster, std::uint64_t node) {
  const auto server = std::ranges::find(cluster.servers, node, &DevServer::node);
  return server == cluster.servers.end() ? nullptr : &*server;
}

bool are_cut(const DevCluster& cluster, std::uint64_t one, std::uint64_t other) {
  const auto *first = server_with_id(cluster, one), *second = server_with_id(cluster, other);
  return first != nullptr && second != nullptr && cluster.is_cut(*first, *second);
}

}  // namespace

std::vector<ServerHealth> health_of_own(const DevCluster& cluster, base::Duration within) {
  std::vector<std::string> direct, advertised;
  for (const auto& server : cluster.servers) {
    if (!is_awake(server)) continue;
    direct.push_back(server.direct.endpoint);
    advertised.push_back(server.endpoint);
  }
  auto servers = health_of(direct, within);
  std::set<std::string> others;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    servers[i].endpoint = advertised[i];
    if (const auto& health = servers[i].health) others.insert(health->members.begin(), health->members.end());
  }
  for (const auto& server : cluster.servers) others.erase(server.endpoint);
  std::ranges::move(health_of({others.begin(), others.end()}, within), std::back_inserter(servers));
  return servers;
}

const lock::Health* connected_leader(const DevCluster& cluster, const std::vector<ServerHealth>& servers) {
  const auto* leader = leader_of(servers);
  if (leader == nullptr) return nullptr;
  auto connected = servers;
  std::erase_if(connected, [&](const ServerHealth& server) {
    return server.health && are_cut(cluster, leader->node, server.health->node);
  });
  return leader_of(connected) != nullptr ? leader : nullptr;
}

bool can_elect_leader(const DevCluster& cluster) {
  auto awake = cluster.servers;
  std::erase_if(awake, std::not_fn(is_awake));
  return std::ranges::any_of(awake, [&](const DevServer& candidate) {
    const auto votes = std::ranges::count_if(
        awake, [&](const DevServer& voter) { return !cluster.is_cut(candidate, voter); });
    return 2 * votes > std::ssize(cluster.servers);
  });
}

base::Result<lock::Health> await_leader(const DevCluster& cluster, base::Duration within) {
  using namespace std::chrono_literals;
  if (const auto running = endpoints_in_service(cluster); !running) return running.failure();
  for (const auto end = net::now() + within;; std::this_thread::sleep_for(20ms)) {
    const auto servers = health_of_own(cluster, 2s);
    if (const auto* leader = connected_leader(cluster, servers)) return *leader;
    if (!can_elect_leader(cluster)) {
      return base::Error{
          "the cluster has no leader, because too many servers are down, paused or cut off; see `lockctl dev "
          "status`"};
    }
    if (net::now() >= end) {
      return base::Error{"the cluster has no leader after " + base::format_duration(within) +
                         "; see `lockctl dev status`, or use a longer --timeout"};
    }
  }
}

bool is_role(const std::string& target) {
  return target == "leader" || target == "follower";
}

base::Result<const DevServer*> select_server(const DevCluster& cluster, const std::string& target,
                                             base::Duration within) {
  auto node = base::parse_integer<std::uint64_t>(target).value_or(0);
  if (is_role(target)) {
    const auto leader = await_leader(cluster, within);
    if (!leader) return leader.failure();
    node = leader->node;
  }
  if (target == "follower") {
    for (const auto& server : cluster.servers) {
      if (server.node != node && is_awake(server) && !are_cut(cluster, node, server.node)) return &server;
    }
    return base::Error{"the cluster has no follower; see `lockctl dev status`"};
  }
  if (const auto* server = server_with_id(cluster, node)) return server;
  return base::Error{"unknown server '" + target + "'; use `leader` or an id from `lockctl dev status`"};
}

// Any other server would redirect to the relay.
base::Result<std::vector<std::string>> control_endpoints(const DevCluster& cluster) {
  if (!cluster.has_active_fault()) return endpoints_in_service(cluster);
  const auto leader = select_server(cluster, "leader", kServerTimeout);
  if (!leader) return leader.failure();
  return std::vector{leader.value()->direct.endpoint};
}

}  // namespace lockctl
