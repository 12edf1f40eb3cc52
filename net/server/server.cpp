#include "net/server/server.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <functional>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <utility>

#include "core/base/overload.hpp"
#include "core/client/fit.hpp"
#include "net/render/metric_rows.hpp"
#include "net/transport/caller.hpp"
#include "net/transport/unix_socket.hpp"

namespace net {

namespace {

// A hello is a few bytes and a host name; whoever announces more is a stranger.
constexpr std::size_t kHelloBytesMax = 320;
// Of TLS, which take 32 KiB each. Further ones wait more than they speak.
constexpr std::size_t kClientsWithBuffersMax = 2'000;
// A larger request is not decoded to find out whether it is urgent.
constexpr std::size_t kUrgentPayloadBytesMax = 1u << 10;

struct ReservedCharge : host::Charge {
  explicit ReservedCharge(std::shared_ptr<MemoryShares::Client> client) : reservation(std::move(client)) {}
  Reservation reservation;
};

bool has_urgent_request(const wire::Frame& frame) {
  if (frame.type != wire::FrameType::request || frame.payload.size() > kUrgentPayloadBytesMax) return false;
  const auto asked = wire::decode_request(frame.payload, frame.level);
  return asked && lock::traits_of(asked->request).is_urgent;
}

// A visitor must not occupy its place for long.
bool may_come_from_visitor(const wire::Frame& frame) {
  const auto asked = wire::decode_request(frame.payload, frame.level);
  return asked && !base::holds_alternative<lock::Command>(asked->request) &&
         !lock::traits_of(asked->request).is_standing;
}

}  // namespace

Server::Server(boost::asio::io_context& io, Turn& turn, const Log& log, Security security,
               ServerLimits limits, Handlers handlers, peers::Peers& peers,
               const peers::PeerAdmission* admission, const ServerAccess& access)
    : io_(io),
      turn_(turn),
      log_(log),
      memory_(access.memory),
      gate_(io, log, access, {limits.clients_max, limits.strangers_max}),
      security_(std::move(security)),
      limits_(limits),
      handlers_(std::move(handlers)),
      outgoing_(peers),
      admission_(admission) {
  memory_->set_limit(limits.clients_held_bytes_max);
  access.connections->max = limits.all_ports_max;
}

Server::~Server() {
  for (auto& [id, caller] : callers_) caller.connection->abandon();
  for (auto& [id, client] : port_clients_) client.channel->close();
}

void Server::accept_at(Acceptor acceptor) {
  listeners_.push_back(std::make_unique<Listener>(io_, log_, std::move(acceptor),
                                                  [this](Socket socket) { welcome(std::move(socket)); }));
}

void Server::admit(const std::shared_ptr<Channel>& channel, lock::Identity identity,
                   const std::string& origin) {
  const auto id = last_id_ = last_id_.next();
  // A port takes no requests to join, for which a server's certificate would have to be checked.
  identity.is_server = false;
  auto pass = gate_.enter(origin, {.close = [](const std::string&) {}});
  pass->admit(identity);
  pass->leave();
  channel->take_turns(pass->turns());
  channel->charge_to(pass->memory());
  port_clients_.emplace(id, PortClient{channel, std::move(pass)});
  const auto on_frame = [this, id, by = std::move(identity)](const wire::Frame& frame) {
    ++counters_.clients.frames_in;
    counters_.clients.bytes_in += wire::kHeaderBytes + frame.payload.size();
    handlers_.client_frame(id, frame, by);
  };
  channel->start(io_, turn_, {on_frame, [this, id] { remove_port_client(id); }, has_urgent_request});
  channel->send(wire::encode_frame(wire::FrameType::server_hello, wire::encode(handlers_.hello())));
}

void Server::remove_port_client(host::ConnectionId id) {
  if (port_clients_.erase(id) != 0) handlers_.client_gone(id);
}

void Server::stop_accepting() {
  for (const auto& door : listeners_) door->close();
}

void Server::welcome(Socket socket) {
  const auto id = last_id_ = last_id_.next();
  const auto protection = is_local(socket) ? Protection(Plain{}) : from_callers(security_);
  const auto connection = std::make_shared<Connection>(std::move(socket), protection, turn_, kHelloBytesMax);
  connection->count_in(counters_.strangers);
  connection->shake_hands_in(gate_.handshakes());
  ++counters_.accepted;
  auto patience = std::make_unique<Timer>(io_);
  patience->start(limits_.hello_within, [connection] { connection->close("timed out waiting for a hello"); });
  auto pass = gate_.enter(connection->remote(),
                          {.close = [connection](const std::string& why) { connection->close(why); }});
  connection->take_turns(pass->turns());
  connection->charge_to(pass->memory());
  callers_.emplace(id, Caller{connection, std::move(pass), Stranger{std::move(patience)}});
  connection->start({
      .frame = [this, id](const wire::Frame& frame) { on_frame(id, frame); },
      .ready = {},
      .closed = [this, id](Connection::Ended ended, const std::string& why) { on_closed(id, ended, why); },
      .is_urgent = has_urgent_request,
  });
}

void Server::on_frame(host::ConnectionId id, const wire::Frame& frame) {
  auto& caller = callers_.at(id);
  base::visit(base::Overload{
                  [&](const Stranger& stranger) {
                    stranger.refusal ? refuse_request(caller, frame, *stranger.refusal)
                                     : on_hello(caller, id, frame);
                  },
                  [&](const Peer& peer) {
                    if (frame.type != wire::FrameType::peer && frame.type != wire::FrameType::relay &&
                        frame.type != wire::FrameType::group && frame.type != wire::FrameType::alive &&
                        frame.type != wire::FrameType::report)
                      return caller.connection->close("unexpected frame type from a peer");
                    if (outgoing_.is_too_old(peer.id)) return;
                    const auto connection = caller.connection;
                    if (auto status = handlers_.peer_frame(peer.id, frame); !status)
                      connection->close(status.error());
                  },
                  [&](const Client&) { on_request(caller, id, frame); },
              },
              caller.as);
}

void Server::on_hello(Caller& caller, host::ConnectionId id, const wire::Frame& frame) {
  switch (frame.type) {
    case wire::FrameType::peer_hello:
      return on_peer_hello(caller, id, frame);
    case wire::FrameType::client_hello:
      return on_client_hello(caller, id, frame);
    case wire::FrameType::server_hello:
    case wire::FrameType::peer:
    case wire::FrameType::request:
    case wire::FrameType::reply:
    case wire::FrameType::relay:
    case wire::FrameType::group:
    case wire::FrameType::alive:
    case wire::FrameType::report:
    case wire::FrameType::fragment:
      return caller.connection->close("the first frame is not a hello");
  }
}

void Server::on_peer_hello(Caller& caller, host::ConnectionId id, const wire::Frame& frame) {
  auto decoded = wire::decode_peer_hello(frame.payload);
  if (!decoded) return caller.connection->close(decoded.error());
  const auto& stream = caller.connection->stream();
  auto certificate = certificate_identity_of(stream);
  if (certificate) restrict_to_known_servers(*certificate, stream);
  const peers::Caller proof{stream.is_tls(), certificate,
                            [&](const std::string& address) { return check_server(stream, address); }};
  if (const auto admitted = outgoing_.admit(decoded.value(), proof); !admitted)
    return caller.connection->close(admitted.error());
  const auto peer = decoded->from;
  caller.pass->leave();
  // It dialled again: what may still come on the former connection is older than what comes now.
  if (const auto former = peers_.find(peer); former != peers_.end())
    close(former->second, "replaced by a new connection from the same server");
  peers_[peer] = id;
  caller.as = Peer{peer, proof.certificate};
  caller.connection->limit_payload(wire::kMessageBytesMax);
  caller.connection->keep_buffers();
  caller.connection->count_in(counters_.peers);
  caller.connection->take_turns(nullptr);
  caller.connection->charge_to(nullptr);
  if (handlers_.peer_bytes) caller.connection->watch_input(std::bind_front(handlers_.peer_bytes, peer));
  log_.detail("server " + std::to_string(peer.value) + " connected from " + caller.connection->remote());
}

void Server::recheck_peers() {
  if (!admission_) return;
  for (const auto& [peer, id] : peers_) {
    const auto& caller = callers_.at(id);
    if (const auto admitted = outgoing_.check_admitted(peer, base::get<Peer>(caller.as).certificate);
        !admitted)
      caller.connection->close(admitted.error());
  }
}

void Server::on_client_hello(Caller& caller, host::ConnectionId id, const wire::Frame& frame) {
  const auto said = wire::decode_client_hello(frame.payload);
  if (!said) return caller.connection->close(said.error());
  auto identity = identity_of(caller.connection->stream(), said->access_key);
  if (!identity && !caller.connection->stream().is_tls()) return caller.connection->close(identity.error());
  auto hello = handlers_.hello();
  hello.is_full = identity && !caller.pass->admit(identity.value());
  caller.connection->take_turns(caller.pass->turns());
  caller.connection->send(wire::encode_frame(wire::FrameType::server_hello, wire::encode(hello)));
  caller.connection->limit_payload(limits_.client_payload_bytes_max);
  // A closed connection would look like an outage, so the client gets the reason as a reply.
  if (!identity) {
    base::get<Stranger>(caller.as).refusal = refusal(lock::Code::credentials_refused, identity.error());
    return caller.pass->log_refusal(identity.error());
  }
  if (hello.is_full) let_visit(id);
  restrict_to_known_servers(identity.value(), caller.connection->stream());
  caller.as = Client{std::move(identity).value(), hello.is_full};
  if (gate_.admitted() <= kClientsWithBuffersMax) caller.connection->keep_buffers();
  caller.connection->count_in(counters_.clients);
}

void Server::refuse_request(Caller& caller, const wire::Frame& frame, const lock::Refused& refusal) {
  const auto request = wire::decode_request(frame.payload, frame.level);
  if (!request) return caller.connection->close(request.error());
  const auto reply = wire::encode(wire::ServerReply{request->call, refusal}, frame.level);
  caller.connection->send(wire::encode_frame(wire::FrameType::reply, reply, frame.level));
}

// A full server stays one that can be asked about: by operators, and by other servers, who want to know what
// it is (core/peers/version_probe.hpp). Each needs its place for a moment only.
void Server::let_visit(host::ConnectionId id) {
  if (visitors_.size() >= limits_.visitors_max) {
    const auto oldest = callers_.at(*visitors_.begin()).connection;
    visitors_.erase(visitors_.begin());
    oldest->close_when_sent(full_of_clients());
  }
  visitors_.insert(id);
}

void Server::on_request(Caller& caller, host::ConnectionId id, const wire::Frame& frame) {
  if (frame.type != wire::FrameType::request)
    return caller.connection->close("unexpected frame type from a client");
  const auto& client = base::get<Client>(caller.as);
  if (client.is_visitor && !may_come_from_visitor(frame)) return caller.connection->close(full_of_clients());
  if (!client.identity.is_server || may_join(caller, frame))
    return handlers_.client_frame(id, frame, client.identity);
  auto identity = client.identity;
  identity.is_server = false;
  handlers_.client_frame(id, frame, identity);
}

// Many CAs give a client the same usages and names as a server, so only its host can show that it is one.
void Server::restrict_to_known_servers(lock::Identity& identity, const Stream& stream) const {
  const auto is_its = [&](const std::string& address) { return check_server(stream, address).ok(); };
  identity.is_server = identity.is_server && handlers_.server_addresses &&
                       std::ranges::any_of(handlers_.server_addresses(), is_its);
}

// Whether a caller with a server certificate keeps its privilege of joining without the administer right. It
// has that privilege only for the hosts in its certificate.
bool Server::may_join(const Caller& caller, const wire::Frame& request) const {
  if (admission_ && !admission_->is_server(base::get<Client>(caller.as).identity)) return false;
  const auto decoded = wire::decode_request(request.payload, request.level);
  const auto* admin = decoded ? base::get_if<lock::Admin>(&decoded->request) : nullptr;
  const auto* join = admin ? base::get_if<lock::AddMember>(admin) : nullptr;
  return !join || check_server(caller.connection->stream(), join->address).ok();
}

std::string Server::full_of_clients() const {
  return "too many clients (" + std::to_string(gate_.admitted()) +
         " connected); raise lockd's --max-connections or its limit of open files";
}

void Server::on_closed(host::ConnectionId id, Connection::Ended ended, const std::string& why) {
  const auto caller = callers_.extract(id);
  const auto& remote = caller.mapped().connection->remote();
  // Whoever leaves by himself is no event; a peer that does is missed by the connection to it.
  if (ended == Connection::Ended::by_us) {
    ++counters_.refused;
    caller.mapped().pass->log_closed(why);
  } else {
    log_.detail("connection from " + remote + " ended: " + why);
  }
  base::visit(base::Overload{
                  [](const Stranger&) {},
                  [&](const Peer& peer) {
                    const auto newest = peers_.find(peer.id);
                    if (newest == peers_.end() || newest->second != id) return;
                    peers_.erase(newest);
                    outgoing_.gone(peer.id);
                  },
                  [&](const Client&) {
                    visitors_.erase(id);
                    handlers_.client_gone(id);
                  },
              },
              caller.mapped().as);
}

void Server::send(host::ConnectionId to, std::string frame) {
  if (const auto client = port_clients_.find(to); client != port_clients_.end()) {
    ++counters_.clients.frames_out;
    counters_.clients.bytes_out += frame.size();
    if (!client->second.channel->send(frame)) close(to, kNoMemoryShare);
    return;
  }
  const auto caller = callers_.find(to);
  if (caller == callers_.end()) return;
  auto& connection = *caller->second.connection;
  if (connection.unsent() > limits_.client_unsent_bytes_max)
    return connection.close("the client is not reading its replies");
  connection.send(frame);
}

void Server::close(host::ConnectionId id, const std::string& why) {
  if (const auto client = port_clients_.find(id); client != port_clients_.end()) {
    client->second.pass->log_closed(why);
    client->second.channel->close();
    return boost::asio::post(io_, lifeline_.guard([this, id] { remove_port_client(id); }));
  }
  const auto caller = callers_.find(id);
  if (caller != callers_.end()) caller->second.connection->close(why);
}

void Server::refused(host::ConnectionId id, const lock::Refused& refusal) {
  using enum lock::RefusalKind;
  const auto kind = refusal.kind();
  const bool is_logged = kind == unauthenticated || kind == forbidden || kind == quota || kind == capacity;
  if (auto* pass = is_logged ? find_pass(id) : nullptr) pass->log_refusal(refusal.text());
}

Gate::Pass* Server::find_pass(host::ConnectionId id) const {
  if (const auto caller = callers_.find(id); caller != callers_.end()) return caller->second.pass.get();
  const auto client = port_clients_.find(id);
  return client == port_clients_.end() ? nullptr : client->second.pass.get();
}

bool Server::has_room(host::ConnectionId id, std::size_t bytes) const {
  // A client that reads many large values at once must not look like one that does not read.
  if (const auto caller = callers_.find(id);
      bytes > MemoryShares::kAllowanceBytes && caller != callers_.end()) {
    if (caller->second.connection->unsent() > limits_.client_unsent_bytes_max / 4) return false;
  }
  const auto* pass = find_pass(id);
  return pass == nullptr || pass->memory()->has_room(bytes);
}

std::unique_ptr<host::Charge> Server::charge(host::ConnectionId id, std::size_t bytes) {
  const auto* pass = find_pass(id);
  if (pass == nullptr) return nullptr;
  auto charge = std::make_unique<ReservedCharge>(pass->memory());
  charge->reservation.force(bytes);
  return charge;
}

std::vector<lock::Metric> Server::metrics() const {
  std::uint64_t unsent = 0;
  for (const auto& [id, caller] : callers_) unsent += caller.connection->unsent();
  return {
      gauge("lockd_connections_clients", "Open client connections", gate_.admitted()),
      gauge("lockd_connections_visitors", "Short-lived client connections admitted above the client limit",
            visitors_.size()),
      gauge("lockd_connections_peers", "Open incoming connections from other servers", peers_.size()),
      gauge("lockd_connections_strangers", "Connections that have not completed the handshake",
            gate_.pending() - std::min(gate_.pending(), visitors_.size())),
      gauge("lockd_client_unsent_bytes", "Bytes queued for sending to clients", unsent),
      gauge("lockd_client_reserved_bytes", "Memory reserved for the clients of all ports, beyond 16 KiB each",
            memory_->used()),
      counter("lockd_connections_accepted_total", "Connections accepted", counters_.accepted),
      counter("lockd_connections_ended_total", "Connections closed by this server", counters_.refused),
      counter("lockd_client_received_frames_total", "Frames received from clients",
              counters_.clients.frames_in),
      counter("lockd_client_received_bytes_total", "Bytes received from clients", counters_.clients.bytes_in),
      counter("lockd_client_sent_frames_total", "Frames sent to clients", counters_.clients.frames_out),
      counter("lockd_client_sent_bytes_total", "Bytes sent to clients", counters_.clients.bytes_out),
      counter("lockd_peer_received_frames_total", "Messages received from other servers",
              counters_.peers.frames_in),
      counter("lockd_peer_received_bytes_total", "Bytes received from other servers",
              counters_.peers.bytes_in),
  };
}

}  // namespace net
