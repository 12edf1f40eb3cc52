#include "cli/lockctl/dev/relay/cluster_relay.hpp"

#include <algorithm>
#include <utility>

#include "net/os/clock.hpp"
#include "net/os/random.hpp"
#include "net/relay/socket_owners.hpp"

namespace lockctl {

ClusterRelay::ClusterRelay(boost::asio::io_context& io, std::function<void(const std::string&)> log)
    : log_(std::move(log)), random_(net::random_number()), next_change_(io), relay_(io, *this) {}

base::Status ClusterRelay::configure(DevCluster cluster) {
  cluster_ = std::move(cluster);
  base::Status status = base::Done{};
  auto former = std::exchange(routes_, {});
  for (auto& [port, route] : plan_routes()) {
    if (former.erase(port) == 0) {
      if (const auto listening = relay_.listen(port); !listening) {
        status = base::Error{listening.error() + "; that is an address of server " + route.server +
                             ", so free the port or delete the cluster with `lockctl dev down`"};
        continue;
      }
    }
    routes_.emplace(port, std::move(route));
  }
  for (const auto& [port, route] : former) relay_.stop_listening(port);
  apply_faults();
  return status;
}

std::map<std::uint16_t, ClusterRelay::Route> ClusterRelay::plan_routes() {
  std::map<std::uint16_t, Route> routes;
  own_addresses_.clear();
  for (const auto& server : cluster_.servers) {
    for (const auto protocol : kDevProtocols) {
      const auto port = port_of(server.*protocol), target = port_of(server.direct.*protocol);
      if (!port || !target) continue;
      routes[*port] = {server.party(), kUnnamedClient, *target};
      // The HTTP port sends no addresses, and those inside TLS cannot be changed.
      const auto translation = protocol == &DevAddresses::http || cluster_.settings.has_tls ? nullptr
                               : protocol == &DevAddresses::redis ? make_redis_translation
                                                                  : make_native_translation;
      for (const auto& [client, its] : server.named) {
        const auto own = port_of(its.*protocol);
        if (!own) continue;
        routes[*own] = {server.party(), client, *target, translation};
        own_addresses_[client][server.*protocol] = its.*protocol;
      }
    }
  }
  return routes;
}

void ClusterRelay::apply_faults() {
  // The timer does not count the time that the machine is suspended.
  constexpr base::Duration kCheckInterval = std::chrono::seconds(1);
  const auto now = net::now();
  auto next_change = now + kCheckInterval;
  const auto former = std::exchange(active_, {});
  for (const auto& fault : cluster_.faults) {
    if (fault.is_active(now)) active_.push_back(fault);
    for (const auto change : {fault.resumes_at, fault.ends_at}) {
      if (change > now) next_change = std::min(next_change, change);
    }
  }
  next_change_.start(next_change - now, [this] { apply_faults(); });
  if (active_ == former) return;
  for (const auto& fault : former) {
    if (std::ranges::count(active_, fault) == 0) log_("ended: " + fault.describe());
  }
  for (const auto& fault : active_) {
    if (std::ranges::count(former, fault) == 0) log_("began: " + fault.describe());
  }
  identify_callers();
  std::vector<Id> reset;
  for (const auto& [id, link] : links_) {
    if (is_reset(link)) reset.push_back(id);
  }
  for (const auto id : reset) relay_.reset(id);
  relay_.shorten_delays();
}

void ClusterRelay::identify_callers() {
  if (active_.empty() || unidentified_.empty()) return;
  std::map<std::uint64_t, Link*> by_socket;
  for (const auto id : std::exchange(unidentified_, {})) {
    auto& link = links_.at(id);
    if (const auto socket = net::socket_inode(link.caller_port, link.port)) by_socket.emplace(*socket, &link);
  }
  for (const auto& server : cluster_.servers) {
    if (!server.running()) continue;
    for (const auto socket : net::sockets_of(server.pid)) {
      if (const auto own = by_socket.find(socket); own != by_socket.end())
        own->second->caller = server.party();
    }
  }
}

bool ClusterRelay::Link::is_affected(const DevFault& fault, Way way) const {
  return way == Way::to_target ? fault.affects(caller, server) : fault.affects(server, caller);
}

bool ClusterRelay::is_reset(const Link& link) const {
  return std::ranges::any_of(active_, [&](const DevFault& fault) {
    return fault.kind == DevFault::Kind::reset && link.is_affected(fault, Way::to_target);
  });
}

std::optional<std::uint16_t> ClusterRelay::accept(Id id, std::uint16_t port, std::uint16_t caller_port) {
  const auto& route = routes_.at(port);
  const auto& link = links_[id] = {route.client, route.server, port, caller_port,
                                   route.make_translation ? route.make_translation() : nullptr};
  if (route.client == kUnnamedClient) unidentified_.insert(id);
  identify_callers();
  if (!is_reset(link)) return route.target_port;
  on_closed(id);
  return std::nullopt;
}

void ClusterRelay::on_closed(Id id) {
  links_.erase(id);
  unidentified_.erase(id);
}

bool ClusterRelay::is_cut(Id id, Way way) {
  return std::ranges::any_of(active_, [&](const DevFault& fault) {
    return fault.is_cut() && links_.at(id).is_affected(fault, way);
  });
}

base::Duration ClusterRelay::delay(Id id, Way way) {
  base::Duration total(0);
  for (const auto& fault : active_) {
    if (fault.is_cut() || !links_.at(id).is_affected(fault, way)) continue;
    const base::Duration jitter(random_.between(-fault.jitter.count(), fault.jitter.count()));
    total += (fault.delay + jitter) / (fault.direction == DevFault::Direction::both ? 2 : 1);
  }
  return total;
}

bool ClusterRelay::edit(Id id, Way way, std::string& bytes) {
  const auto& link = links_.at(id);
  return way == Way::to_target || !link.translation ||
         link.translation->translate(own_addresses_[link.caller], bytes);
}

}  // namespace lockctl
