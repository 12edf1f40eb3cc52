#include "core/host/host.hpp"

#include <algorithm>
#include <utility>

#include "core/host/calls/reply_encoding.hpp"
#include "core/wire/peer/codec.hpp"

namespace host {

namespace {

constexpr lock::Millis kMovePatience{5'000};

lock::Reply in_words_of_the_first_level(const lock::Reply& reply) {
  // To ask elsewhere is to wait.
  if (base::holds_alternative<lock::Busy>(reply)) return lock::NotLeader{};
  return refusal(lock::Code::client_too_old);
}

}  // namespace

wire::ServerHello hello_of(const node::Config& config, const raft::Configuration& cluster) {
  wire::ServerHello hello{config.cluster,       config.raft.self, config.newest_level,
                          config.holds_level, false,            LOCKD_VERSION};
  for (const auto& member : cluster.members) hello.members.push_back(member.address);
  hello.is_lone = cluster.last_id == base::NodeId(1);
  return hello;
}

Host::Host(node::Config config, node::Recovered recovered, Ports ports)
    : ports_(ports),
      groups_(std::move(config), std::move(recovered), ports, *this),
      dispatcher_(groups_, ports),
      driver_(groups_, dispatcher_, ports) {}

base::Status Host::peer_frame(NodeId from, const wire::Frame& frame) {
  dispatcher_.heard(from);
  auto status = groups_.peer_frame(from, frame);
  switch (frame.type) {
    case wire::FrameType::peer:
    case wire::FrameType::group:
    case wire::FrameType::alive:
      return status;
    case wire::FrameType::relay:
      return dispatcher_.relay_frame(from, frame);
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
  return base::Error{"a server sent a frame that only clients send"};
}

void Host::client_frame(ConnectionId from, const wire::Frame& frame, const lock::Identity& by) {
  if (frame.type != wire::FrameType::request) return ports_.clients.close(from, "a frame that is no request");
  auto decoded = wire::decode_request(frame.payload, frame.level);
  if (!decoded.ok()) return ports_.clients.close(from, decoded.error());
  const auto asked = std::make_shared<const wire::ClientRequest>(std::move(decoded).value());
  const auto* query = base::get_if<lock::Query>(&asked->request);
  const auto since = query && lock::stands(*query) ? std::nullopt : std::optional(ports_.clock.now());
  if (!calls_[from].try_emplace(asked->call, Call{++last_serial_, frame.level, since, by, asked}).second)
    return ports_.clients.close(from, "call " + std::to_string(asked->call) + " is still under way");
  if (const auto* watch = base::get_if<lock::Watch>(query))
    call_of({from, asked->call}).told_through = watch->since.value_or(0);
  route({from, asked->call});
}

Host::Then Host::while_open(const CallId& id, Then then) {
  return [this, id, serial = call_of(id).serial, then = std::move(then)](lock::Reply reply) {
    const auto calls = calls_.find(id.first);
    if (calls == calls_.end()) return;
    const auto call = calls->second.find(id.second);
    if (call != calls->second.end() && call->second.serial == serial) then(std::move(reply));
  };
}

void Host::ask(const CallId& id, GroupId group, Dispatcher::Question question, bool pass_on) {
  Call& call = call_of(id);
  const auto answer = [this, id, group](node::Ticket ticket, NodeId server, lock::Reply reply) {
    Call& answered = call_of(id);
    if (!lock::is_interim(reply)) std::erase(answered.tickets, ticket);
    answered.detour = server == groups_.self() ? std::nullopt : std::optional(std::pair(group, server));
    take_answer(id, group, std::move(reply));
  };
  call.tickets.push_back(dispatcher_.ask(group, std::move(question), call.by, pass_on, answer));
}

void Host::client_gone(ConnectionId connection) {
  const auto calls = calls_.extract(connection);
  if (!calls) return;
  for (auto& [number, call] : calls.mapped()) forget_tickets(call);
}

void Host::forget_tickets(Call& call) {
  for (const auto ticket : std::exchange(call.tickets, {})) dispatcher_.forget(ticket);
}

void Host::peer_announced(NodeId peer, std::optional<node::Announcement> announcement) {
  announcement ? dispatcher_.heard(peer) : dispatcher_.lose_touch(peer);
  groups_.peer_announced(peer, std::move(announcement));
}

void Host::member_moved(NodeId member, const std::string& address) {
  lock::ChangeMembers change;
  change.addresses.push_back({member, address});
  change.patience = kMovePatience;
  dispatcher_.ask(GroupId(0), lock::Admin(std::move(change)), this_server(), [](const lock::Reply&) {});
}

void Host::hand_over() {
  for (const auto& [group, replica] : replicas()) {
    if (replica->standing().leads)
      dispatcher_.ask(group, lock::Admin(lock::TransferLeadership{}), this_server(),
                      [](const lock::Reply&) {});
  }
}

void Host::run() {
  const auto now = ports_.clock.now();
  groups_.run(now);
  dispatcher_.run(now);
  driver_.run(now);
  ports_.wakeups.at(std::min({groups_.wake_at(), dispatcher_.wake_at(), driver_.wake_at()}));
}

void Host::answered(GroupId group, node::Ticket ticket, lock::Reply reply) {
  dispatcher_.answered(group, ticket, std::move(reply));
}

void Host::post(GroupId from, node::Mail mail) {
  dispatcher_.ask(mail.to, lock::Command(std::move(mail.messages)), this_server(),
                  [this, from, to = mail.to](const lock::Reply& reply) {
                    const auto* taken = base::get_if<lock::MessagesReceived>(&reply);
                    const auto through = taken ? std::optional(taken->through) : std::nullopt;
                    groups_.tell(from, node::MessagesDelivered{to, through});
                  });
}

void Host::take_answer(const CallId& id, GroupId group, lock::Reply reply) {
  Call& call = call_of(id);
  if (call.gathering) return gather(id, group, std::move(reply));
  // This server has heard of other groups only on the way to that answer.
  if (has_several() && is_for_all(call.asked->request) && !base::holds_alternative<lock::Changes>(reply))
    return ask_without_position(id);
  if (auto* first = base::get_if<lock::Metrics>(&reply)) return tell_metrics(id, std::move(first->metrics));
  if (const auto* elsewhere = base::get_if<lock::Elsewhere>(&reply)) return go_on(id, group, *elsewhere);
  // Of this group it is true that nothing has happened. Another one, which was asked before, may have handed
  // the request over as one that waits.
  const bool is_nothing =
      base::holds_alternative<lock::NotLeader>(reply) || base::holds_alternative<lock::Busy>(reply);
  if (is_nothing && call.asked_in_vain > 0) return answer(id, lock::LeadershipLost{});
  if (translate_end(id, group, reply) || renew_guest(id, reply)) return;
  answer(id, std::move(reply));
}

void Host::answer(const CallId& id, lock::Reply reply) {
  const bool is_final = !lock::is_interim(reply);
  auto& calls = calls_.at(id.first);
  Call& call = calls.at(id.second);
  measure(call, is_final);
  const auto level = call.level;
  auto location = location_for(call, reply);
  if (level == base::kLevelFirst) raise_through(call, reply);
  if (is_final) {
    forget_tickets(call);
    calls.erase(id.second);
  }
  answer_client(id.first, level, {id.second, std::move(reply), std::move(location)});
}

// Who is told that he waits takes as long as others hold the lock.
void Host::measure(Call& call, bool is_final) {
  if (call.since && is_final)
    answer_ns_.add(static_cast<std::uint64_t>((ports_.clock.now() - *call.since).count()));
  call.since.reset();
}

// The first group has checked the caller's right to see metrics.
void Host::tell_metrics(const CallId& id, MetricRows first) {
  groups_.count(
      std::move(first), while_open(id, [this, id](lock::Reply reply) {
        auto& rows = base::get<lock::Metrics>(reply).metrics;
        rows.push_back({"lockd_answer_nanoseconds",
                        "From a client's request to its answer, unless it has to wait for a lock or a change",
                        lock::MetricKind::histogram,
                        answer_ns_.sum(),
                        {answer_ns_.buckets().begin(), answer_ns_.buckets().end()}});
        for (auto& row : ports_.observer.metrics()) rows.push_back(std::move(row));
        answer(id, std::move(reply));
      }));
}

void Host::answer_client(ConnectionId connection, base::Level level, wire::ServerReply answer) {
  auto& reply = answer.reply;
  if (auto* health = base::get_if<lock::Health>(&reply))
    health->certificates = ports_.observer.certificates();
  if (level < groups_.config().newest_level && wire::level_needed(reply) > level)
    reply = in_words_of_the_first_level(reply);
  ports_.clients.send(connection,
                      wire::encode_frame(wire::FrameType::reply, encode_answer(answer, level), level));
}

}  // namespace host
