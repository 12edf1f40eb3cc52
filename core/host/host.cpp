#include "core/host/host.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overload.hpp"
#include "core/host/routing/router.hpp"
#include "core/wire/peer/codec.hpp"

namespace host {

namespace {

constexpr lock::Millis kMovePatience{5'000};

}  // namespace

wire::ServerHello Host::hello() const {
  const auto& config = groups_.config();
  const auto& cluster = node().raft().configuration();
  wire::ServerHello hello{config.cluster, config.raft.self, config.newest_level, config.holds_level,
                          false,          LOCKD_VERSION};
  // A client takes these addresses for this cluster's without a probe, and one of them may be its
  // successor's.
  if (cluster.members.size() == 1 || !groups_.is_suspended()) {
    for (const auto& member : cluster.members) hello.members.push_back(member.address);
  }
  hello.is_lone = cluster.last_id == base::NodeId(1);
  hello.process = config.process;
  if (const auto* self = cluster.find(config.raft.self)) hello.address = self->address;
  hello.cluster_name = config.cluster_name;
  hello.console = config.console;
  if (const auto& machine = node().machine();
      machine.level() >= base::kLevelBaseline && !groups_.has_several())
    hello.last_session = machine.counters().session;
  return hello;
}

Host::Host(node::Config config, node::Recovered recovered, Ports ports, const Tuning& tuning)
    : ports_(ports),
      groups_(std::move(config), tuning, std::move(recovered), ports),
      backlogs_(groups_.config().raft.tuning),
      reconciler_(groups_),
      readiness_(groups_),
      calls_(groups_, ports, &Router::make),
      forwarding_server_(groups_, calls_, ports),
      driver_(groups_, calls_, ports) {}

base::Status Host::peer_frame(NodeId from, const wire::Frame& frame) {
  calls_.forwarding().on_activity(from);
  auto status = groups_.peer_frame(from, frame);
  switch (frame.type) {
    case wire::FrameType::peer:
    case wire::FrameType::group:
      return status;
    case wire::FrameType::alive:
      if (frame.payload != wire::kBacklogNotice) return status;
      backlogs_.on_notice(ports_.clock.now(), from);
      on_backlog(from);
      ports_.wakeups.soon();
      return status;
    case wire::FrameType::relay:
      return relay_frame(from, frame);
    case wire::FrameType::report:
      return driver_.report_frame(from, frame);
    case wire::FrameType::peer_hello:
    case wire::FrameType::client_hello:
    case wire::FrameType::server_hello:
    case wire::FrameType::request:
    case wire::FrameType::reply:
    case wire::FrameType::fragment:
      break;
  }
  return base::Error{"a server sent a client frame"};
}

void Host::peer_bytes(NodeId from, bool is_partial) {
  if (!is_partial && backlogs_.is_empty()) return;
  backlogs_.on_bytes(ports_.clock.now(), from, is_partial);
  if (is_partial) ports_.wakeups.soon();
}

// Only the receiver sees a backlog, but the sender waits for replies because of it.
void Host::report_backlogs(Instant now) {
  for (const NodeId peer : backlogs_.take_noticed(now)) on_backlog(peer);
  for (const NodeId peer : backlogs_.take_due(now)) {
    on_backlog(peer);
    ports_.peers.send(peer,
                      wire::encode_frame(wire::FrameType::alive, wire::kBacklogNotice, base::kLevelBaseline));
  }
}

void Host::on_backlog(NodeId peer) {
  groups_.on_backlog(peer);
  calls_.forwarding().on_backlog(peer);
  forwarding_server_.on_backlog(peer);
}

base::Status Host::relay_frame(NodeId from, const wire::Frame& frame) {
  const auto message = wire::decode_relay(frame.payload);
  if (!message.ok()) return message.failure();
  // Only a member is trusted with a client's identity.
  if (node().raft().configuration().find(from) == nullptr) return base::Done{};
  const auto run = message->run;
  return base::visit(
      base::Overload{
          [&](const wire::RelayedRequest& m) {
            return forwarding_server_.receive(from, run, m, frame.level);
          },
          [&](const wire::RelayPoll& m) { return forwarding_server_.receive(from, run, m); },
          [&](const wire::RelayedReply& m) { return calls_.forwarding().receive(from, run, m, frame.level); },
          [&](const wire::RelayLost& m) { return calls_.forwarding().receive(from, run, m); }},
      message->what);
}

void Host::peer_announced(NodeId peer, std::optional<node::Announcement> announcement) {
  announcement ? calls_.forwarding().on_activity(peer) : calls_.forwarding().on_disconnect(peer);
  if (!announcement) backlogs_.on_disconnect(peer);
  groups_.peer_announced(peer, std::move(announcement));
}

void Host::member_moved(NodeId member, const std::string& address) {
  lock::ChangeMembers change;
  change.addresses.push_back({member, address});
  change.patience = kMovePatience;
  calls_.request(GroupId(0), lock::Admin(std::move(change)), server_identity(), [](const lock::Reply&) {});
}

void Host::hand_over() {
  for (const auto& [group, replica] : replicas()) {
    if (replica->status().is_leader)
      calls_.request(group, lock::Admin(lock::TransferLeadership{}), server_identity(),
                     [](const lock::Reply&) {});
  }
}

void Host::run() {
  const auto now = ports_.clock.now();
  report_backlogs(now);
  groups_.step(now);
  reconciler_.run();
  readiness_.run(now);
  groups_.flush(now);
  calls_.run();
  calls_.forwarding().run(now);
  forwarding_server_.run(now);
  driver_.run(now);
  ports_.wakeups.at(std::min({groups_.wake_at(), backlogs_.wake_at(), calls_.forwarding().wake_at(),
                              forwarding_server_.wake_at(), driver_.wake_at()}));
}

}  // namespace host
