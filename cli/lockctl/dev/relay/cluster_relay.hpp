// Serves the addresses of a local cluster, and applies its faults to the connections.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/dev/relay/translation.hpp"
#include "core/base/random.hpp"
#include "net/os/timer.hpp"
#include "net/relay/relay.hpp"

namespace lockctl {

class ClusterRelay : private net::Relay::Policy {
 public:
  // `log` gets a line whenever a fault begins or ends.
  ClusterRelay(boost::asio::io_context& io, std::function<void(const std::string&)> log);

  // Adopts the cluster's addresses, processes and faults. If a port is in use, it does the rest and fails.
  base::Status configure(DevCluster cluster);

 private:
  using Id = net::Relay::Id;
  using Way = net::Relay::Way;
  struct Route {
    DevParty server;
    DevParty client;  // the named client that has this port
    std::uint16_t target_port = 0;
    std::unique_ptr<Translation> (*make_translation)() = nullptr;
  };
  struct Link {
    DevParty caller, server;
    std::uint16_t port = 0, caller_port = 0;
    std::unique_ptr<Translation> translation;

    bool is_affected(const DevFault& fault, Way way) const;
  };

  std::optional<std::uint16_t> accept(Id id, std::uint16_t port, std::uint16_t caller_port) override;
  void on_closed(Id id) override;
  bool is_cut(Id id, Way way) override;
  base::Duration delay(Id id, Way way) override;
  bool edit(Id id, Way way, std::string& bytes) override;

  std::map<std::uint16_t, Route> plan_routes();
  void apply_faults();
  void identify_callers();
  bool is_reset(const Link& link) const;

  std::function<void(const std::string&)> log_;
  DevCluster cluster_;
  std::map<std::uint16_t, Route> routes_;         // by the port on which the relay listens
  std::map<DevParty, AddressMap> own_addresses_;  // by named client
  std::vector<DevFault> active_;
  std::map<Id, Link> links_;
  // These callers use a shared port, and may be servers. Finding that out costs a scan of the servers' open
  // files, so it waits until there is a fault.
  std::set<Id> unidentified_;
  base::Random random_;
  net::Timer next_change_;
  net::Relay relay_;
};

}  // namespace lockctl
