// Connects a client's protocol to the servers over the simulated network, as net/client does over TCP.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/client/cluster_id_check.hpp"
#include "core/client/connect_timeout.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "sim/client/client_machine.hpp"

namespace sim {

class ServerLinks {
 public:
  // `deliver` steps `protocol`. It may call apply() before it returns.
  ServerLinks(ClientMachine& machine, const std::optional<client::Client>& protocol,
              std::function<void(const client::Input&)> deliver)
      : machine_(machine), protocol_(protocol), deliver_(std::move(deliver)) {}

  bool has(ConnectionNumber connection) const {
    return links_.contains(connection) || (poll_ && poll_->probes.contains(connection));
  }
  // Closes all links, for a new instance of the protocol that has these endpoints.
  void reset(std::vector<std::string> endpoints);
  // Limits the wait for each hello as the real driver does. Otherwise the protocol has a fixed limit.
  void take_connect_timeout(client::Config& config) { hello_timeout_.emplace(config); }
  // Forgets all links without closing them.
  void on_crash();
  // Closes, connects and sends as `effects` demands, and moves the requests out of it. Returns those that
  // need a higher level than their server knows.
  std::vector<client::Unsayable> apply(client::Effects& effects);

  void on_segment(ConnectionNumber connection, const std::string& bytes);
  void on_reset(ConnectionNumber connection);
  // Ends the wait for the hello or the cluster-id check of a link, if it is still running.
  void on_timeout(client::LinkId link);

 private:
  struct Link {
    client::Connect wanted;
    wire::FrameReader reader;
    base::Level level = base::kLevelBaseline;     // the newest that both sides know
    std::optional<Time> awaits_hello_since = {};  // only with `hello_timeout_`
  };
  // A running check that the connected server belongs to the cluster that the endpoints mean.
  struct ClusterPoll {
    client::ClusterIdCheck check;
    std::map<ConnectionNumber, std::string> probes;  // the other endpoints
    Time ends;
  };

  ConnectionNumber connect(const std::string& endpoint);
  void close(ConnectionNumber connection) { machine_.world.network.close(connection, machine_.place); }
  void send_request(ConnectionNumber connection, const wire::ClientRequest& request, base::Level level);
  void on_hello(Link& link, const wire::ServerHello& hello);
  void end_probe(ConnectionNumber connection, const wire::ServerHello& hello);
  void conclude(const client::ClusterIdCheck& check);
  void end_poll(client::LinkId link);

  ClientMachine& machine_;
  const std::optional<client::Client>& protocol_;
  std::function<void(const client::Input&)> deliver_;
  std::vector<std::string> endpoints_;
  std::map<ConnectionNumber, Link> links_;
  std::map<client::LinkId, ConnectionNumber> connections_;
  std::optional<ClusterPoll> poll_;
  std::optional<client::ConnectTimeout> hello_timeout_;
};

}  // namespace sim
