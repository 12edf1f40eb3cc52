// Accepts connections. The first frame of each says whether a peer or a client calls; whoever says anything
// else is closed with a logged reason, and nobody else notices.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "core/base/lifeline.hpp"
#include "core/base/variant.hpp"
#include "core/host/ports/ports.hpp"
#include "core/peers/peers.hpp"
#include "core/wire/peer/codec.hpp"
#include "net/log/log.hpp"
#include "net/os/timer.hpp"
#include "net/server/gate.hpp"
#include "net/server/listener.hpp"
#include "net/tls/security.hpp"
#include "net/transport/channel.hpp"
#include "net/transport/connection.hpp"
#include "net/transport/turn.hpp"

namespace net {

struct ServerLimits {
  std::size_t clients_max = 20'000;
  std::size_t visitors_max = 64;      // beyond them; who asks in passing, as operators do, is answered
  std::size_t strangers_max = 1'024;  // connections that have not said hello
  base::Duration hello_within = std::chrono::seconds(5);
  std::size_t client_payload_bytes_max = wire::kClientPayloadBytesMax;
  // What a client has not read of its replies. Above a quarter of this, large reads are postponed.
  std::size_t client_unsent_bytes_max = 4u << 20;
  // Of all together, what they have not sent whole or not taken yet: the cluster itself needs memory, too.
  std::size_t clients_held_bytes_max = 256u << 20;
  std::size_t all_ports_max = std::numeric_limits<std::size_t>::max();  // See AllConnections.
};

class Server final : public host::Clients {
 public:
  // Frames arrive only after a proper hello.
  struct Handlers {
    // What this server is; `is_full` is said by this object.
    std::function<wire::ServerHello()> hello;
    std::function<base::Status(host::NodeId, const wire::Frame&)> peer_frame;
    // See host::Host::peer_bytes(). It may be empty.
    std::function<void(host::NodeId, bool is_partial)> peer_bytes = {};
    std::function<void(host::ConnectionId, const wire::Frame&, const lock::Identity&)> client_frame;
    // Once for every client that sent a hello, never from within a call of this object.
    std::function<void(host::ConnectionId)> client_gone;
    // Returns the addresses of the members and those in --members. If it is empty, no address is known.
    std::function<std::vector<std::string>()> server_addresses = {};
  };

  // `security` may change: connections keep what they began with. `peers` and `admission` outlive this
  // object. Without `admission`, no access rules apply to peers.
  Server(boost::asio::io_context& io, Turn& turn, const Log& log, Security security, ServerLimits limits,
         Handlers handlers, peers::Peers& peers, const peers::PeerAdmission* admission = nullptr,
         const ServerAccess& access = {});
  ~Server() override;

  void send(host::ConnectionId to, std::string frame) override;
  void close(host::ConnectionId connection, const std::string& why) override;
  void refused(host::ConnectionId connection, const lock::Refused& refusal) override;
  bool has_room(host::ConnectionId id, std::size_t bytes) const override;
  std::unique_ptr<host::Charge> charge(host::ConnectionId id, std::size_t bytes) override;

  // Lets callers in there, too.
  void accept_at(Acceptor acceptor);
  // Serves a client whose identity a port of this process has checked. That port also limits their number.
  void admit(const std::shared_ptr<Channel>& channel, lock::Identity identity, const std::string& origin);
  // Nobody is let in any more; who is there is served on.
  void stop_accepting();
  // Closes the peer connections that a change of rules or members no longer allows.
  void recheck_peers();

  std::vector<lock::Metric> metrics() const;

 private:
  struct Stranger {
    std::unique_ptr<Timer> patience;
    std::optional<lock::Refused> refusal = {};  // the reply to its requests, if its certificate is unusable
  };
  struct Peer {
    host::NodeId id;
    std::optional<lock::Identity> certificate;  // nullopt without TLS
  };
  struct Client {
    lock::Identity identity;
    bool is_visitor = false;
  };
  struct Caller {
    std::shared_ptr<Connection> connection;
    std::unique_ptr<Gate::Pass> pass;
    base::Variant<Stranger, Peer, Client> as = Stranger{};
  };

  struct PortClient {
    std::shared_ptr<Channel> channel;
    std::unique_ptr<Gate::Pass> pass;  // for the log, the memory and the turns
  };

  // Returns null if the client has gone.
  Gate::Pass* find_pass(host::ConnectionId id) const;
  void welcome(Socket socket);
  void remove_port_client(host::ConnectionId id);
  void on_frame(host::ConnectionId id, const wire::Frame& frame);
  void on_closed(host::ConnectionId id, Connection::Ended ended, const std::string& why);
  void on_hello(Caller& caller, host::ConnectionId id, const wire::Frame& frame);
  void on_peer_hello(Caller& caller, host::ConnectionId id, const wire::Frame& frame);
  void on_client_hello(Caller& caller, host::ConnectionId id, const wire::Frame& frame);
  void refuse_request(Caller& caller, const wire::Frame& frame, const lock::Refused& refusal);
  void let_visit(host::ConnectionId id);
  std::string full_of_clients() const;
  void on_request(Caller& caller, host::ConnectionId id, const wire::Frame& frame);
  void restrict_to_known_servers(lock::Identity& identity, const Stream& stream) const;
  bool may_join(const Caller& caller, const wire::Frame& request) const;

  boost::asio::io_context& io_;
  Turn& turn_;
  const Log& log_;
  std::shared_ptr<MemoryShares> memory_;
  Gate gate_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  Security security_;
  ServerLimits limits_;
  Handlers handlers_;
  peers::Peers& outgoing_;
  const peers::PeerAdmission* admission_;

  host::ConnectionId last_id_;
  // A client's id here is its ConnectionId; strangers and peers share the numbers. Never walked through to
  // decide anything.
  std::unordered_map<host::ConnectionId, Caller> callers_;
  std::unordered_map<host::ConnectionId, PortClient> port_clients_;
  std::map<host::NodeId, host::ConnectionId> peers_;  // the newest connection of each
  std::set<host::ConnectionId> visitors_;             // the oldest first
  struct Counters {
    std::uint64_t accepted = 0;
    std::uint64_t refused = 0;  // ended by this side
    Traffic strangers, peers, clients;
  };
  Counters counters_;
  base::Lifeline lifeline_;
};

}  // namespace net
