#include "sim/client/server_links.hpp"

#include <algorithm>

#include "sim/client/limit_changes.hpp"
#include "sim/machine/peer_transport.hpp"

namespace sim {

namespace {

using CheckVerdict = client::ClusterIdCheck::Verdict;

// This must not exceed the client protocol's connect timeout.
constexpr Duration kClusterPollTimeout = std::chrono::milliseconds(500);

// The models accept any refusal as an operation without effect, so this checks its reason.
void check_refusal(const ClientMachine& machine, const lock::Reply& reply) {
  const auto* refused = base::get_if<lock::Refused>(&reply);
  const auto* busy = base::get_if<lock::Busy>(&reply);
  if ((refused != nullptr || busy != nullptr) && machine.world.on_refusal)
    machine.world.on_refusal(machine.place, refused != nullptr ? *refused : busy->why);
  if (refused == nullptr) return;
  machine.world.has_refused = true;
  if (!is_at_limit(*refused)) return;
  machine.count("limit_refusals");
  if (names_lowered_limit(*refused) || machine.world.program_failure) return;
  const Violation violation{"core_check", "limit_not_reached: " + refused->text()};
  machine.world.program_failure = {violation, machine.now(), machine.place};
}

}  // namespace

void ServerLinks::reset(std::vector<std::string> endpoints) {
  for (const auto& [connection, link] : links_) close(connection);
  if (poll_) end_poll(poll_->check.connected().link);
  on_crash();
  endpoints_ = std::move(endpoints);
}

void ServerLinks::on_crash() {
  links_.clear();
  connections_.clear();
  poll_.reset();
}

ConnectionNumber ServerLinks::connect(const std::string& endpoint) {
  auto& network = machine_.world.network;
  const auto connection = network.connect(machine_.place, network.place_at(endpoint));
  network.send(connection, machine_.place, wire::encode_frame(wire::FrameType::client_hello, {}));
  return connection;
}

std::vector<client::Unsayable> ServerLinks::apply(client::Effects& effects) {
  for (const auto& closed : effects.closes) {
    const auto node = connections_.extract(closed.link);
    if (!node) continue;
    links_.erase(node.mapped());
    close(node.mapped());
    end_poll(closed.link);
  }
  for (const auto& wanted : effects.connects) {
    const auto connection = connect(wanted.endpoint);
    links_.emplace(connection, Link{wanted, machine_.world.frame_reader()});
    connections_[wanted.link] = connection;
    if (hello_timeout_) {
      links_.at(connection).awaits_hello_since = machine_.now();
      machine_.schedule(machine_.now() + hello_timeout_->current(), EventKind::client_wake,
                        wanted.link.value);
    }
    if (wanted.is_direct) machine_.count("shortcuts");
    if (wanted.first_read != 0) {
      send_request(connection,
                   {wanted.first_read, lock::Consistency::linearizable, wanted.read(), wanted.pass_on},
                   wanted.level_of_read());
    }
  }
  std::vector<client::Unsayable> unsupported;
  for (auto& send : effects.sends) {
    const auto connection = connections_.find(send.link);
    if (connection == connections_.end()) continue;
    const wire::ClientRequest request{send.call, send.consistency, std::move(send.request), send.pass_on};
    const auto level = links_.at(connection->second).level;
    if (const auto needed = wire::level_needed(request.request); needed > level) {
      unsupported.push_back({send.link, send.call, needed, level});
      machine_.world.put_off[machine_.place] = {machine_.now(), "the server was too old"};
      continue;
    }
    send_request(connection->second, request, level);
  }
  return unsupported;
}

void ServerLinks::send_request(ConnectionNumber connection, const wire::ClientRequest& request,
                               base::Level level) {
  machine_.world.network.send(
      connection, machine_.place,
      wire::encode_frame(wire::FrameType::request, wire::encode(request, level), level));
}

void ServerLinks::on_segment(ConnectionNumber connection, const std::string& bytes) {
  if (poll_ && poll_->probes.contains(connection)) {
    const auto hello = decode_hello_frame(bytes);
    close(connection);
    return end_probe(connection, hello.value_or(wire::ServerHello{}));
  }
  if (!links_.contains(connection)) return machine_.world.network.refuse(connection, machine_.place);
  links_.at(connection).reader.feed(bytes);
  // Each delivery may close the link.
  for (auto found = links_.find(connection); found != links_.end(); found = links_.find(connection)) {
    auto& link = found->second;
    const auto frame = link.reader.next();
    if (frame.ok() && !frame.value()) return;
    if (frame.ok() && frame.value()->type == wire::FrameType::server_hello) {
      if (const auto hello = wire::decode_server_hello(frame.value()->payload); hello.ok()) {
        link.level = std::min(hello->newest, base::kLevelNewest);
        on_hello(link, hello.value());
        continue;
      }
    }
    auto reply = frame.ok() ? wire::decode_reply(frame.value()->payload, frame.value()->level)
                            : base::Result<wire::ServerReply>(frame.failure());
    if (!reply.ok()) {
      close(connection);
      return on_reset(connection);
    }
    check_refusal(machine_, reply->reply);
    const auto* refused = base::get_if<lock::Refused>(&reply->reply);
    if (refused != nullptr && refused->kind() != lock::RefusalKind::invalid &&
        refused->kind() != lock::RefusalKind::conflict)
      machine_.world.put_off[machine_.place] = {machine_.now(), refused->text()};
    if (base::holds_alternative<lock::Busy>(reply->reply))
      machine_.world.put_off[machine_.place] = {machine_.now(), "the server was busy"};
    deliver_(
        client::Received{link.wanted.link, reply->call, std::move(reply->reply), std::move(reply->location)});
  }
}

void ServerLinks::on_reset(ConnectionNumber connection) {
  machine_.world.network.on_reset(connection, machine_.place);
  if (poll_ && poll_->probes.contains(connection)) return end_probe(connection, {});
  const auto node = links_.extract(connection);
  if (!node) return;
  const auto link = node.mapped().wanted.link;
  connections_.erase(link);
  end_poll(link);
  deliver_(client::Disconnected{link});
}

void ServerLinks::on_hello(Link& link, const wire::ServerHello& hello) {
  const auto wanted = link.wanted;
  const auto round_trip =
      machine_.now() - std::exchange(link.awaits_hello_since, {}).value_or(machine_.now());
  if (hello_timeout_) hello_timeout_->on_hello(round_trip);
  if (!machine_.world.has_strays)
    return deliver_(
        client::Connected{wanted.link, hello.cluster, hello.is_full, hello.last_session, round_trip});
  const client::ClusterIdCheck check(
      endpoints_, wanted,
      {hello.cluster, hello.members, hello.is_lone, hello.is_full, hello.node, hello.process, hello.address,
       hello.last_session},
      protocol_->cluster() ? protocol_->cluster() : machine_.world.known_cluster);
  if (check.verdict() != CheckVerdict::pending) return conclude(check);
  poll_.emplace(ClusterPoll{check, {}, machine_.now() + kClusterPollTimeout});
  for (const auto& endpoint : check.pending()) poll_->probes[connect(endpoint)] = endpoint;
  machine_.schedule(poll_->ends, EventKind::client_wake, wanted.link.value);
}

void ServerLinks::end_probe(ConnectionNumber connection, const wire::ServerHello& hello) {
  poll_->check.add({poll_->probes.extract(connection).mapped(), hello.cluster, hello.node, hello.process});
  if (poll_->check.verdict() != CheckVerdict::pending) conclude(client::ClusterIdCheck(poll_->check));
}

void ServerLinks::on_timeout(client::LinkId link) {
  if (const auto open = connections_.find(link);
      open != connections_.end() && links_.at(open->second).awaits_hello_since) {
    const auto connection = open->second;
    hello_timeout_->on_timeout(/*was_handshake=*/false);
    close(connection);
    return on_reset(connection);
  }
  if (!poll_ || poll_->check.connected().link != link || machine_.now() < poll_->ends) return;
  auto check = poll_->check;
  check.time_out();
  conclude(check);
}

// This ends the poll, so `check` must not be the poll's own.
void ServerLinks::conclude(const client::ClusterIdCheck& check) {
  const auto link = check.connected().link;
  end_poll(link);
  if (check.verdict() == CheckVerdict::accepted) return deliver_(check.connected());
  machine_.count(check.verdict() == CheckVerdict::mismatch ? "mixtures_refused" : "strays_refused");
  const auto connection = connections_.extract(link).mapped();
  links_.erase(connection);
  close(connection);
  deliver_(client::Disconnected{link});
}

void ServerLinks::end_poll(client::LinkId link) {
  if (!poll_ || poll_->check.connected().link != link) return;
  for (const auto& [connection, endpoint] : poll_->probes) close(connection);
  poll_.reset();
}

}  // namespace sim
