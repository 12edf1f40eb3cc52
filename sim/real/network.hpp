// Applies a scenario's latency, loss and partitions to the real connections that pass the relay.
//
// A client's connection begins in its agent, which lives in this process. A server reaches another one
// through a port of the relay.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <sys/types.h>
#include <vector>

#include "net/relay/port_reservation.hpp"
#include "net/relay/relay.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/connections.hpp"
#include "sim/machine/network.hpp"
#include "sim/scenario/scenario.hpp"

namespace real {

using sim::ConnectionNumber;
using sim::Place;
using sim::Time;

class Network : public sim::Connections, public sim::Links, private net::Relay::Policy {
 public:
  // Returns the machine whose process has the socket with this inode, or kNobody.
  using OwnerOf = std::function<Place(std::uint64_t socket)>;

  // `places` counts the servers, which come first, and the clients. `now` is the time since the run began.
  // Throws if it cannot get its ports.
  Network(boost::asio::io_context& io, sim::Queue& queue, std::function<Time()> now, sim::Coverage& coverage,
          const sim::Scenario& scenario, Place places, sim::RandomStreams& tape, OwnerOf owner_of);

  // Returns the port on which the server itself listens.
  std::uint16_t port_of(Place server) const { return ports_[server].own.port(); }

  // Returns the addresses of the first servers, with commas.
  std::string endpoints(Place servers) const;
  struct Route {
    std::string own, relayed;
  };
  // Gives the server another port. Throws if there is none.
  Route add_port(Place server);

  // Returns the relay's address for the server.
  std::string address_of(Place server) const override;
  Place place_at(const std::string& address) const override;
  ConnectionNumber connect(Place client, Place server) override;
  void send(ConnectionNumber connection, Place from, std::string bytes) override;
  void close(ConnectionNumber connection, Place end) override;
  void close_all(Place end) override;
  // The connection is already closed when these two are called.
  void refuse(ConnectionNumber, Place) override {}
  void on_reset(ConnectionNumber, Place) override {}
  void cut(const Cut& links) override { links_.cut(links); }
  void mend(const Cut& links) override;
  void begin_delay(std::uint64_t number, const Cut& links, const sim::Distribution& by_ns) override;
  void end_delay(std::uint64_t number) override;
  void begin_loss(std::uint64_t number, const Cut& links, std::uint32_t ppm) override {
    links_.begin_loss(number, links, ppm);
  }
  void end_loss(std::uint64_t number) override { links_.end_loss(number); }
  std::size_t break_all(Place end) override;
  // Without power, a machine neither replies nor closes its connections. They break when the power returns.
  void cut_power(Place server) { powerless_.insert(server); }
  void restore_power(Place server);
  // Whether most of what is sent arrives.
  bool carries(Place from, Place to) const { return links_.carries(from, to); }
  bool is_cut(Place from, Place to) const { return links_.is_cut(from, to); }
  // Returns the least time that the delays in force add to a round trip.
  sim::Duration least_delay(Place client, Place server) const;
  sim::Duration longest_delay() const { return longest_delay_; }
  // Returns true if a process of this machine has connected. For kNobody, that is a process of no machine, to
  // which no fault of a client applies.
  bool has_connected(Place place) const { return callers_.contains(place); }
  // Returns true if a client has connected to a port of add_port().
  bool has_other_protocols() const { return has_other_protocols_; }
  // Handles EventKind::resend: breaks the connection if a cut has held back its data for too long.
  void check_held(ConnectionNumber connection, std::uint32_t way);

 private:
  using Way = net::Relay::Way;
  struct Ports {
    net::PortReservation own;
    std::uint16_t relay;
    Place server;
  };
  struct Ends {
    Place caller;  // kNobody for a process that is not part of the run
    Place server;
    bool has_agent = false;                             // An agent is the caller, and has not closed it.
    std::array<std::optional<Time>, 2> breaks_at = {};  // by way, while a cut holds back data
    bool is_abandoned = false;  // The caller had closed it before it could be identified.

    Place from(Way way) const { return way == Way::to_target ? caller : server; }
    Place to(Way way) const { return way == Way::to_target ? server : caller; }
  };

  std::optional<std::uint16_t> accept(ConnectionNumber number, std::uint16_t port,
                                      std::uint16_t caller_port) override;
  void on_closed(ConnectionNumber number) override;
  bool is_cut(ConnectionNumber number, Way way) override;
  void on_held(ConnectionNumber number, Way way) override;
  sim::Duration delay(ConnectionNumber number, Way way) override;
  bool edit(ConnectionNumber number, Way way, std::string& bytes) override;

  Ends identify(Place server, std::uint16_t port, std::uint16_t caller_port);
  // An unknown caller has the links of the last place, which no scenario sets apart.
  Place linked_as(Place place) const { return std::min(place, places_ - 1); }
  const sim::Network::Link& link(ConnectionNumber number, Way way) const;
  std::vector<ConnectionNumber> connections_of(Place place) const;

  sim::Queue& queue_;
  std::function<Time()> now_;
  sim::Coverage& coverage_;
  sim::Network links_;  // carries nothing: which links there are, and which are cut
  Place places_;
  sim::RandomStream& random_;
  OwnerOf owner_of_;
  Place servers_;
  std::set<Place> powerless_;
  std::map<std::uint64_t, std::pair<Cut, sim::Duration>> least_delays_;
  sim::Duration longest_delay_{0};
  std::set<Place> callers_;
  bool has_other_protocols_ = false;
  std::vector<Ports> ports_;  // those of the native protocol first, by place
  std::map<ConnectionNumber, Ends> connections_;
  net::Relay relay_;
};

}  // namespace real
