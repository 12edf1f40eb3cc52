// Chooses the addresses of a local cluster, and presents them to its clients.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"

namespace lockctl {

// Returns free ports of the loopback address. They are reserved until this process exits, so that a
// concurrent `dev up` chooses others.
base::Result<std::vector<std::uint16_t>> free_ports(std::size_t count);

// Gives a new cluster its servers. From `first_port` on come their endpoints, then their HTTP ports, then
// their Redis ports. Without it, all ports are free ones.
base::Status add_founders(DevCluster& cluster, std::uint32_t count, std::optional<std::uint16_t> first_port);
// Appends a server that is to join. `port` is that of its endpoint.
base::Status add_server(DevCluster& cluster, std::optional<std::uint16_t> port);
// Gives the client its own addresses of every server, unless it has them.
base::Status add_named_client(DevCluster& cluster, const std::string& name);

std::string http_url(const DevCluster& cluster, const std::string& address);

// The addresses that one client uses. A list is separated by commas, and is empty if there is no such port.
struct ClientAddresses {
  ClientAddresses(const DevCluster& cluster, const DevParty& client);

  std::string endpoints, http_urls, redis_addresses;
  std::string http_url, redis_url;  // of the first server that is running
  std::string folder;

  // Prints the addresses of one of kDevProtocols, or all of them as JSON.
  void print_for(const Global& global, std::string DevAddresses::*protocol) const;
  // Requires open_dev_security(). An entry is NAME=value, or the NAME of a variable to remove.
  std::vector<std::string> variables() const;
};

}  // namespace lockctl
