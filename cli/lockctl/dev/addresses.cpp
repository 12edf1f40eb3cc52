#include "cli/lockctl/dev/addresses.hpp"

#include <algorithm>
#include <cstring>
#include <map>

#include "cli/lockctl/cluster/security.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "net/relay/port_reservation.hpp"

namespace lockctl {
namespace {

using DevProtocol = std::string DevAddresses::*;

std::string loopback_address(std::size_t port) {
  return "127.0.0.1:" + std::to_string(port);
}

bool is_served(const DevSettings& settings, DevProtocol protocol) {
  if (protocol == &DevAddresses::http) return settings.has_http;
  return protocol == &DevAddresses::endpoint || settings.has_redis;
}

// The ports of a server that is down are free, but they still belong to it.
const DevServer* owner_of(const DevCluster& cluster, const std::string& address) {
  const auto has_it = [&](const DevAddresses& its) {
    return std::ranges::any_of(kDevProtocols, [&](DevProtocol protocol) { return its.*protocol == address; });
  };
  const auto owner = std::ranges::find_if(cluster.servers, [&](const DevServer& server) {
    return has_it(server) || has_it(server.direct) ||
           std::ranges::any_of(server.named, [&](const auto& client) { return has_it(client.second); });
  });
  return owner == cluster.servers.end() ? nullptr : &*owner;
}

base::Result<std::string> fixed_address(const DevCluster& cluster, std::size_t port) {
  const auto address = loopback_address(port);
  if (const int error = net::listen_error(static_cast<std::uint16_t>(port))) {
    return base::Error{
        "cannot listen on " + address + ": " + std::strerror(error) + "; choose another --port, or omit it",
        base::ErrorCode::system};
  }
  if (const auto* owner = owner_of(cluster, address))
    return base::Error{address + " is the address of " + title_of(*owner) + "; choose another --port"};
  return address;
}

// Gives a free port to each protocol that the cluster serves and that has no address yet.
base::Status fill_addresses(const DevCluster& cluster, DevAddresses& addresses) {
  for (const auto protocol : kDevProtocols) {
    while (is_served(cluster.settings, protocol) && (addresses.*protocol).empty()) {
      const auto ports = free_ports(1);
      if (!ports) return ports.failure();
      if (auto address = loopback_address(ports->front()); !owner_of(cluster, address))
        addresses.*protocol = std::move(address);
    }
  }
  return base::Done{};
}

base::Status fill_named_addresses(const DevCluster& cluster, DevServer& server, const std::string& client) {
  if (server.named.contains(client)) return base::Done{};
  auto& own = server.named[client];
  auto filled = fill_addresses(cluster, own);
  // The relay cannot change a redirect inside TLS, so it would lead the client around its faults.
  if (cluster.settings.has_tls) own.endpoint.clear();
  return filled;
}

base::Status fill_server_addresses(const DevCluster& cluster, DevServer& server) {
  if (auto filled = fill_addresses(cluster, server); !filled) return filled;
  if (!cluster.settings.has_relay) {
    server.direct = static_cast<const DevAddresses&>(server);
    return base::Done{};
  }
  for (const auto& client : cluster.named_clients()) {
    if (auto filled = fill_named_addresses(cluster, server, client); !filled) return filled;
  }
  return fill_addresses(cluster, server.direct);
}

DevServer& append_server(DevCluster& cluster) {
  auto& server = cluster.servers.emplace_back();
  server.node = ++cluster.last_node;
  server.name = "node" + std::to_string(server.node);
  return server;
}

}  // namespace

base::Result<std::vector<std::uint16_t>> free_ports(std::size_t count) {
  static std::vector<net::PortReservation> reservations;
  std::vector<std::uint16_t> ports;
  while (ports.size() < count) {
    auto reserved = net::PortReservation::of_free_port();
    if (!reserved) return reserved.failure();
    ports.push_back(reservations.emplace_back(std::move(reserved).value()).port());
  }
  return ports;
}

base::Status add_founders(DevCluster& cluster, std::uint32_t count, std::optional<std::uint16_t> first_port) {
  while (cluster.servers.size() < count) append_server(cluster);
  std::size_t port = first_port.value_or(0);
  for (const auto protocol : kDevProtocols) {
    if (!first_port || !is_served(cluster.settings, protocol)) continue;
    for (auto& server : cluster.servers) {
      auto address = fixed_address(cluster, port++);
      if (!address) return address.failure();
      server.*protocol = std::move(address).value();
    }
  }
  for (auto& server : cluster.servers) {
    if (auto filled = fill_server_addresses(cluster, server); !filled) return filled;
  }
  return base::Done{};
}

base::Status add_server(DevCluster& cluster, std::optional<std::uint16_t> port) {
  auto endpoint = port ? fixed_address(cluster, *port) : std::string();
  if (!endpoint) return endpoint.failure();
  auto& server = append_server(cluster);
  server.endpoint = std::move(endpoint).value();
  server.joined = true;
  return fill_server_addresses(cluster, server);
}

base::Status add_named_client(DevCluster& cluster, const std::string& name) {
  for (auto& server : cluster.servers) {
    if (auto filled = fill_named_addresses(cluster, server, name); !filled) return filled;
  }
  return base::Done{};
}

std::string http_url(const DevCluster& cluster, const std::string& address) {
  return (cluster.settings.has_tls ? "https://" : "http://") + address;
}

ClientAddresses::ClientAddresses(const DevCluster& cluster, const DevParty& client) : folder(cluster.folder) {
  const auto addresses_at = [&](const DevServer& server) -> const DevAddresses& {
    const auto named = server.named.find(client);
    return named == server.named.end() ? server : named->second;
  };
  const auto append = [](std::string& list, const std::string& entry) {
    list += (list.empty() ? "" : ",") + entry;
  };
  for (const auto& server : cluster.servers) {
    const auto& its = addresses_at(server);
    if (!its.endpoint.empty()) append(endpoints, its.endpoint);
    if (!its.http.empty()) append(http_urls, lockctl::http_url(cluster, its.http));
    if (!its.redis.empty()) append(redis_addresses, its.redis);
  }
  const auto running = std::ranges::find_if(cluster.servers, &DevServer::running);
  const auto& first = addresses_at(running == cluster.servers.end() ? cluster.servers.front() : *running);
  if (!first.http.empty()) http_url = lockctl::http_url(cluster, first.http);
  if (!first.redis.empty()) redis_url = (cluster.settings.has_tls ? "rediss://" : "redis://") + first.redis;
}

void ClientAddresses::print_for(const Global& global, std::string DevAddresses::*protocol) const {
  if (global.output != Output::json) {
    print((protocol == &DevAddresses::redis  ? redis_addresses
           : protocol == &DevAddresses::http ? http_url
                                             : endpoints) +
          "\n");
    return;
  }
  std::map<std::string, Field> fields{{"endpoints", endpoints}, {"folder", folder}};
  if (!http_url.empty()) fields.insert({{"http", http_url}, {"http_urls", http_urls}});
  if (!redis_addresses.empty()) fields.emplace("redis", redis_addresses);
  print(json_object(fields));
}

std::vector<std::string> ClientAddresses::variables() const {
  auto all = security_environment();
  for (const auto& [name, value] : std::initializer_list<std::pair<std::string, std::string>>{
           {"LOCKD_ENDPOINTS", endpoints},
           {"LOCKD_HTTP_URL", http_url},
           {"LOCKD_HTTP_URLS", http_urls},
           {"LOCKD_REDIS_URL", redis_url},
           {"LOCKD_REDIS_ADDRESSES", redis_addresses}}) {
    all.push_back(name);
    if (!value.empty()) all.back().append("=").append(value);
  }
  return all;
}

}  // namespace lockctl
