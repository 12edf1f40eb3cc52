#include "core/host/host.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "core/base/overload.hpp"
#include "core/host/routing/router.hpp"
#include "core/wire/peer/codec.hpp"

namespace host {

namespace {

constexpr lock::Millis kMovePatience{5'000};

// An earlier copy of such a request may have been applied, so only the leader may refuse it.
bool is_in_session(const lock::Request& request) {
  const auto* command = base::get_if<lock::Command>(&request);
  return command != nullptr && !base::holds_alternative<lock::OpenSession>(*command);
}

}  // namespace

wire::ServerHello Host::hello() const {
  const auto& config = groups_.config();
  const auto& cluster = node().raft().configuration();
  wire::ServerHello hello{config.cluster,       config.raft.self, config.newest_level,
                          config.holds_level, false,            LOCKD_VERSION};
  for (const auto& member : cluster.members) hello.members.push_back(member.address);
  hello.is_lone = cluster.last_id == base::NodeId(1);
  hello.process = config.process;
  if (const auto* self = cluster.find(config.raft.self)) hello.address = self->address;
  hello.cluster_name = config.cluster_name;
  if (const auto& machine = node().machine(); machine.level() >= base::kLevelFourth && !groups_.has_several())
    hello.last_session = machine.counters().session;
  return hello;
}

Host::Host(node::Config config, node::Recovered recovered, Ports ports, const Tuning& tuning)
    : ports_(ports),
      groups_(std::move(config), tuning, std::move(recovered), ports, *this),
      backlogs_(groups_.config().raft.tuning),
      reconciler_(groups_),
      readiness_(groups_),
      forwarding_client_(groups_, ports),
      dispatcher_(groups_, forwarding_client_, ports.wakeups),
      forwarding_server_(groups_, dispatcher_, ports),
      calls_(groups_, dispatcher_, ports, std::bind_front(&Host::on_direct_reply, this)),
      driver_(groups_, dispatcher_, ports) {}

base::Status Host::peer_frame(NodeId from, const wire::Frame& frame) {
  forwarding_client_.on_activity(from);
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
    if (groups_.level_of(peer) >= base::kLevelFourth)
      ports_.peers.send(peer,
                        wire::encode_frame(wire::FrameType::alive, wire::kBacklogNotice, base::kLevelFourth));
  }
}

void Host::on_backlog(NodeId peer) {
  groups_.on_backlog(peer);
  forwarding_client_.on_backlog(peer);
  forwarding_server_.on_backlog(peer);
}

base::Status Host::relay_frame(NodeId from, const wire::Frame& frame) {
  if (frame.level < wire::kRelaysSince)
    return base::Error{"relay frames are not supported at this feature level"};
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
          [&](const wire::RelayedReply& m) { return forwarding_client_.receive(from, run, m, frame.level); },
          [&](const wire::RelayLost& m) { return forwarding_client_.receive(from, run, m); }},
      message->what);
}

void Host::client_frame(ConnectionId from, const wire::Frame& frame, const lock::Identity& by) {
  if (frame.type != wire::FrameType::request) return ports_.clients.close(from, "expected a request frame");
  const auto opened = calls_.open(from, frame, by);
  if (!opened) return ports_.clients.close(from, opened.error());
  const auto& call = opened.value();
  const auto& request = call->request;
  if (!calls_.reserve_memory(*call, frame.payload.size())) return;
  if (const auto* ask = lock::admin_in<lock::AskRedisPort>(request)) {
    const auto& machine = node().machine();
    auto refused = machine.access().refuse(by, lock::Right::administer, "*", machine.stamp());
    if (refused && !by.is_server) return calls_.reply(*call, std::move(*refused));
    const auto reply = [this, &open = *call](lock::Reply state) { calls_.reply(open, std::move(state)); };
    return ports_.observer.ask_redis_port(*ask, CallTable::while_open(*call, reply));
  }
  if (dispatcher_.cannot_forward(request) && !is_in_session(request) && ports_.clients.is_in_process(from)) {
    return calls_.reply(*call,
                        refusal(lock::Code::cluster_level_too_low, wire::kRelaysSince, base::kLevelFirst));
  }
  // Metrics describe this server, whatever groups there are.
  const bool is_local = lock::admin_in<lock::GetMetrics>(request) != nullptr;
  if (!is_local && needs_router(groups_, request)) return attach_router(*call).start();
  calls_.submit(*call);
}

void Host::on_direct_reply(Call& call, const ReplySource& source, lock::Reply&& reply) {
  if (auto* first = base::get_if<lock::Metrics>(&reply))
    return reply_with_metrics(call, std::move(first->metrics));
  // A second group may have been added while the request was outstanding.
  if (needs_router(groups_, reply)) return attach_router(call).on_reply(source, std::move(reply));
  calls_.reply(call, std::move(reply));
}

Router& Host::attach_router(Call& call) {
  ++routed_calls_;
  call.handler = std::make_unique<Router>(groups_, dispatcher_, calls_, call);
  return static_cast<Router&>(*call.handler);
}

// The first group has checked the caller's right to see metrics.
void Host::reply_with_metrics(Call& call, MetricRows first) {
  const auto add_own_rows = [this, &call](lock::Reply reply) {
    auto& rows = base::get<lock::Metrics>(reply).metrics;
    rows.push_back(calls_.latency());
    for (auto& row : ports_.observer.metrics()) rows.push_back(std::move(row));
    calls_.reply(call, std::move(reply));
  };
  groups_.collect_metrics(std::move(first), CallTable::while_open(call, add_own_rows));
}

void Host::peer_announced(NodeId peer, std::optional<node::Announcement> announcement) {
  announcement ? forwarding_client_.on_activity(peer) : forwarding_client_.on_disconnect(peer);
  if (!announcement) backlogs_.on_disconnect(peer);
  groups_.peer_announced(peer, std::move(announcement));
}

void Host::member_moved(NodeId member, const std::string& address) {
  lock::ChangeMembers change;
  change.addresses.push_back({member, address});
  change.patience = kMovePatience;
  dispatcher_.request(GroupId(0), lock::Admin(std::move(change)), server_identity(),
                      [](const lock::Reply&) {});
}

void Host::hand_over() {
  for (const auto& [group, replica] : replicas()) {
    if (replica->status().is_leader)
      dispatcher_.request(group, lock::Admin(lock::TransferLeadership{}), server_identity(),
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
  dispatcher_.run();
  forwarding_client_.run(now);
  forwarding_server_.run(now);
  driver_.run(now);
  ports_.wakeups.at(std::min({groups_.wake_at(), backlogs_.wake_at(), forwarding_client_.wake_at(),
                              forwarding_server_.wake_at(), driver_.wake_at()}));
}

void Host::on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply) {
  dispatcher_.on_reply(group, ticket, std::move(reply));
}

// Only the first group knows which groups are removed. The others would wait for them, and with them the
// replies to the renewals of sessions that were registered there.
void Host::send_messages(GroupId from, node::Delivery delivery) {
  const auto last = delivery.messages.first + delivery.messages.messages.size() - 1;
  dispatcher_.request(delivery.to, lock::Command(std::move(delivery.messages)), server_identity(),
                      [this, from, to = delivery.to, last](const lock::Reply& reply) {
                        const auto* taken = base::get_if<lock::MessagesReceived>(&reply);
                        auto through = taken ? std::optional(taken->through) : std::nullopt;
                        const auto* placement = groups_.first().machine().placement();
                        if (placement != nullptr && placement->is_gone(to)) through = last;
                        groups_.enqueue(from, node::MessagesDelivered{to, through});
                      });
}

}  // namespace host
