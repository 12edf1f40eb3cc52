#include "core/host/calls/call_table.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "core/api/memory.hpp"
#include "core/api/privileges.hpp"
#include "core/state/snapshot/message_codec.hpp"

namespace host {
namespace {

// A call with its entries in the tables of the host, the node and the state machine.
constexpr std::size_t kCallBytes = 768;
// A watch or a wait also gets a share of each step's replies.
constexpr std::size_t kStandingQueryBytes = 4u << 10;
// A smaller request or reply is not measured.
constexpr std::size_t kSmallPayloadBytes = 1u << 10;
// A write is copied into the log entry, the disk's queue, and a frame and a buffer for each other voter.
constexpr std::size_t kPayloadCopies = 12;
// A write that is too much for now is repeated, whereas input that does not fit closes its connection. A
// caller's large writes therefore leave most of its share to those that are still arriving.
constexpr std::size_t kLargeWriteBytes = 64u << 10, kLargeWritesMemoryMax = 48u << 20;

lock::Busy no_room() {
  return {lock::Millis(50), refusal(lock::Code::memory_share_used)};
}

bool needs_router(const LocalGroups& groups, const lock::Request& request) {
  if (groups.has_several()) return !lock::traits_of(request).is_local;
  if (const auto* watch = lock::query_in<lock::Watch>(request))
    return !watch->positions.empty() || lock::group_at(watch->since.value_or(0));
  return groups.lacks_group_of_session(request) || lock::is_group_operation(request);
}

bool needs_router(const LocalGroups& groups, const lock::Reply& reply) {
  const auto* kept = base::get_if<lock::KeptAlive>(&reply);
  return groups.has_several() || base::holds_alternative<lock::Elsewhere>(reply) ||
         (kept != nullptr && !kept->visited.empty());
}

// Returns true if the client is older than the baseline. A current one sends only its first read at a lower
// level, because that does not wait for the server's hello (client::Connect).
bool is_client_too_old(const Call& call) {
  return call.level < base::kLevelBaseline && lock::query_in<lock::GetSettings>(call.request) == nullptr;
}

// Every old client shows the text of this code as it is.
lock::Refused refuse_old_client() {
  return refusal(lock::Code::other, "this client is older than 0.7.0, and lockd " LOCKD_VERSION
                                    " does not serve it; upgrade the client");
}

// A client only copies the backup of one group, but has to decode those of several.
bool cannot_merge_backup(const LocalGroups& groups, const Call& call) {
  return call.level < groups.first().machine().level() && groups.has_several() &&
         lock::query_in<lock::GetBackup>(call.request) != nullptr;
}

// Returns true if the call may have to go to a server that cannot even decode it.
bool is_too_new(const LocalGroups& groups, const Call& call) {
  const auto level = groups.first().machine().level();
  if (level >= groups.config().newest_level) return false;
  const auto needed = wire::level_needed(call.request, lock::kMessageCodec);
  if (needed <= level) return false;
  const auto is_older = [&](NodeId server) {
    const auto newest = groups.level_of(server);
    return newest && newest < needed;
  };
  const Replica* replica = groups.find_usable(call.group);
  if (replica == nullptr) return std::ranges::any_of(groups.other_servers_of(call.group), is_older);
  const auto leader = replica->remote_leader();
  return lock::traits_of(call.request).needs_leader && leader && is_older(*leader);
}

// Replaces a reply that the level of its request cannot express.
void adapt_reply(base::Level level, lock::Reply& reply) {
  if (level == base::kLevelNewest || wire::level_needed(reply) <= level) return;
  // The level of a first read has no Busy. The client backs off before it tries another server.
  reply = base::holds_alternative<lock::Busy>(reply) ? lock::Reply(lock::NotLeader{})
                                                     : lock::Reply(refusal(lock::Code::client_too_old));
}

// The limits of a range are names, so a caller gets only the parts that it may see.
void hide_ranges(const lock::Machine& machine, const Call& call, lock::Reply& reply,
                 std::optional<lock::Location>& location) {
  if (machine.policy().is_open()) return;
  const auto caller =
      lock::Privileges::of(machine.policy(), call.by, machine.stamp(), lock::Need::nothing).value();
  if (auto* groups = base::get_if<lock::Groups>(&reply)) {
    for (auto& group : groups->groups) {
      for (const auto& range : std::exchange(group.names, {}))
        std::ranges::move(caller.visible_parts(range), std::back_inserter(group.names));
    }
    std::erase_if(groups->moves, [&](const lock::MoveView& move) {
      return caller.visible_parts(move.names) != std::vector{move.names};
    });
  }
  if (!location) return;
  const auto name = lock::name_in(call.request);
  auto parts = caller.visible_parts(location->names);
  const auto own = std::ranges::find_if(parts, [&](const auto& part) { return lock::contains(part, name); });
  if (own == parts.end()) return location.reset();
  location->names = std::move(*own);
}

bool probes_links(const Call& call) {
  const auto* query = lock::query_in<lock::GetHealth>(call.request);
  return query != nullptr && query->probes_links;
}

}  // namespace

const lock::Identity& server_identity() {
  static const lock::Identity root{std::string(lock::kLocalRoot)};
  return root;
}

CallTable::CallTable(LocalGroups& groups, Ports ports, MakeRouter make_router)
    : groups_(groups),
      ports_(ports),
      make_router_(make_router),
      forwarding_(groups, ports, std::bind_front(&CallTable::deliver, this)) {
  groups.set_listener(*this);
}

void CallTable::receive(ConnectionId connection, const wire::Frame& frame, const lock::Identity& by) {
  const auto opened = open(connection, frame, by);
  if (!opened) return ports_.clients.close(connection, opened.error());
  Call& call = *opened.value();
  if (is_client_too_old(call)) return reply(call, refuse_old_client());
  if (cannot_merge_backup(groups_, call)) return reply(call, refusal(lock::Code::client_too_old));
  if (!reserve_memory(call, frame.payload.size())) return reply(call, no_room());
  if (const auto* ask = lock::admin_in<lock::AskRedisPort>(call.request)) return ask_redis_port(call, *ask);
  if (probes_links(call)) return probe_links(call);
  if (needs_router(groups_, call.request)) return attach_router(call).start();
  call.tickets.push_back(submit(opened.value(), call.pass_on));
}

base::Result<CallPtr> CallTable::open(ConnectionId connection, const wire::Frame& frame,
                                      const lock::Identity& by) {
  if (frame.type != wire::FrameType::request) return base::Error{"expected a request frame"};
  auto call = std::make_shared<Call>();
  if (const auto status = wire::decode_request_into(*call, frame.payload, frame.level); !status)
    return status.failure();
  if (!clients_[connection].try_emplace(call->call, call).second)
    return base::Error{"call " + std::to_string(call->call) + " is still in progress"};
  call->connection = connection;
  call->level = frame.level;
  call->by = by;
  call->is_query = base::holds_alternative<lock::Query>(call->request);
  call->arrived = ports_.clock.now();
  call->is_timed = !call->is_query || !lock::traits_of(call->request).is_standing;
  return call;
}

// Charges the call to its client for as long as it exists. Returns false if the client has no room.
bool CallTable::reserve_memory(Call& call, std::size_t payload_bytes) {
  auto bytes = (call.is_timed ? kCallBytes : kStandingQueryBytes) + payload_bytes;
  if (payload_bytes > kSmallPayloadBytes)
    bytes += kPayloadCopies * payload_bytes + lock::memory_of(call.request);
  if (!ports_.clients.has_room(call.connection, bytes)) return false;
  const auto* command = lock::command_in<lock::Sequenced>(call.request);
  if (payload_bytes >= kLargeWriteBytes && command != nullptr &&
      base::holds_alternative<lock::Transaction>(command->operation)) {
    std::erase_if(large_writes_, [](const auto& write) { return write.first.expired(); });
    std::size_t own = 0;
    for (const auto& [weak, its_bytes] : large_writes_) {
      if (const auto other = weak.lock(); other && other->is_open && other->by == call.by) own += its_bytes;
    }
    if (own >= kLargeWritesMemoryMax) return false;
    large_writes_.emplace_back(call.weak_from_this(), bytes);
  }
  call.memory = ports_.clients.charge(call.connection, bytes);
  return true;
}

void CallTable::ask_redis_port(Call& call, const lock::AskRedisPort& request) {
  const auto& machine = groups_.first().machine();
  auto refused = machine.access().refuse(call.by, lock::Right::administer, "*", machine.stamp());
  if (refused && !call.by.is_server) return reply(call, std::move(*refused));
  ports_.observer.ask_redis_port(
      request, while_open(call, [this, &call](lock::Reply state) { reply(call, std::move(state)); }));
}

void CallTable::probe_links(Call& call) {
  ports_.peers.probe_links([this, weak = call.weak_from_this()](const std::vector<std::string>& addresses) {
    lossy_links_ = addresses;
    if (const auto alive = weak.lock(); alive && alive->is_open)
      alive->tickets.push_back(submit(alive, false));
  });
}

CallHandler& CallTable::attach_router(Call& call) {
  ++routed_calls_;
  call.handler = make_router_(groups_, *this, call);
  return *call.handler;
}

void CallTable::submit_child(Call& parent, GroupId group, wire::ClientRequest request, bool may_forward) {
  auto child = make_call(group, std::move(request), parent.by);
  child->parent = &parent;
  parent.tickets.push_back(submit(std::move(child), may_forward));
}

void CallTable::request(GroupId group, lock::Request request, const lock::Identity& by, Then then) {
  auto on_final = [then = std::move(then)](const ReplySource&, lock::Reply reply) {
    if (!lock::is_interim(reply)) then(std::move(reply));
  };
  submit(make_call(group, {.request = std::move(request)}, by, std::move(on_final)), true);
}

// If the local replica is a follower, a call that needs the leader is forwarded only if `may_forward`. If
// there is no usable local replica, every call is forwarded.
node::Ticket CallTable::submit(CallPtr call, bool may_forward) {
  if (is_too_new(groups_, *call)) return refuse_for_level(std::move(call));
  std::optional<NodeId> leader;
  if (const Replica* replica = groups_.find_usable(call->group)) {
    if (may_forward && lock::traits_of(call->request).needs_leader) leader = replica->remote_leader();
    if (!leader || !groups_.level_of(*leader)) return submit_locally(std::move(call));
  } else if (groups_.other_servers_of(call->group).empty()) {
    ports_.wakeups.soon();
    return unroutable_.emplace_back(occupy_slot(std::move(call)));
  }
  const auto ticket = call->ticket = next_ticket();
  forwarding_.forward(std::move(call), leader);
  return ticket;
}

node::Ticket CallTable::submit_locally(CallPtr call) {
  const GroupId group = call->group;
  const auto ticket = occupy_slot(call);
  groups_.enqueue(group, node::SlotPtr(std::move(call)));
  return ticket;
}

// The refusal is final for the client, so a linearizable read of the first group confirms the level. This
// server may not know yet that the level has risen and that an earlier copy of the request was applied.
node::Ticket CallTable::refuse_for_level(CallPtr call) {
  auto on_read = [this, refused = std::move(call)](ReplySource source, lock::Reply&& read) {
    const auto level = groups_.first().machine().level();
    const auto needed = wire::level_needed(refused->request, lock::kMessageCodec);
    source.group = refused->group;
    if (!base::holds_alternative<lock::Settings>(read) || level >= needed)
      return deliver(*refused, source, lock::NotLeader{});
    deliver(*refused, source, refusal(lock::Code::cluster_level_too_low, needed, level));
  };
  return submit_locally(make_call(GroupId(0), {.request = lock::Query(lock::GetSettings{})},
                                  server_identity(), std::move(on_read)));
}

// Only the first group knows which groups are removed. The others would wait for them, and with them the
// replies to the renewals of sessions that were registered there.
void CallTable::send_messages(GroupId from, node::Delivery delivery) {
  const auto last = delivery.messages.first + delivery.messages.messages.size() - 1;
  request(delivery.to, lock::Command(std::move(delivery.messages)), server_identity(),
          [this, from, to = delivery.to, last](const lock::Reply& reply) {
            const auto* taken = base::get_if<lock::MessagesReceived>(&reply);
            auto through = taken ? std::optional(taken->through) : std::nullopt;
            const auto* placement = groups_.first().machine().placement();
            if (placement != nullptr && placement->is_gone(to)) through = last;
            groups_.enqueue(from, node::MessagesDelivered{to, through});
          });
}

void CallTable::on_reply(GroupId group, node::Ticket ticket, lock::Reply&& reply) {
  const bool is_final = !lock::is_interim(reply);
  // An earlier reply of the same step may have closed the client's connection. The Abandoned input for this
  // ticket is then still queued at the replica.
  if (!deliver_local(ticket, std::move(reply)) && is_final) groups_.find(group)->drop_abandonment(ticket);
}

void CallTable::on_erased(GroupId group) {
  std::vector<node::Ticket> tickets;
  for (const auto& call : slots_) {
    if (call && call->group == group) tickets.push_back(call->ticket);
  }
  std::ranges::sort(tickets);
  for (const auto ticket : tickets) deliver_local(ticket, lock::LeadershipLost{});
}

void CallTable::run() {
  for (const auto ticket : std::exchange(unroutable_, {})) deliver_local(ticket, lock::NotLeader{});
}

bool CallTable::deliver_local(node::Ticket ticket, lock::Reply&& reply) {
  // This reference keeps the call alive, whose callback may cancel it.
  const auto call = lock::is_interim(reply) ? slot_of(ticket) : free_slot(ticket);
  if (!call || call->ticket != ticket) return false;
  deliver(*call, {ticket, call->group, groups_.self()}, std::move(reply));
  return true;
}

void CallTable::deliver(Call& call, const ReplySource& source, lock::Reply&& reply) {
  if (call.on_reply) return call.on_reply(source, std::move(reply));
  // This reference keeps the handler alive, which may end its call.
  const CallPtr client = (call.parent != nullptr ? *call.parent : call).shared_from_this();
  if (!lock::is_interim(reply))
    lock::erase_if(client->tickets, [&](node::Ticket ticket) { return ticket == source.ticket; });
  if (client->handler) return client->handler->on_reply(source, std::move(reply));
  if (auto* first = base::get_if<lock::Metrics>(&reply))
    return reply_with_metrics(call, std::move(first->metrics));
  // A second group may have been added while the request was outstanding.
  if (needs_router(groups_, reply)) return attach_router(call).on_reply(source, std::move(reply));
  this->reply(call, std::move(reply));
}

// The first group has checked the caller's right to see metrics.
void CallTable::reply_with_metrics(Call& call, MetricRows first) {
  const auto add_own_rows = [this, &call](lock::Reply metrics) {
    auto& rows = base::get<lock::Metrics>(metrics).metrics;
    rows.push_back(
        {"lockd_answer_nanoseconds",
         "Time from a client request to its reply, excluding requests that wait for a lock or a change",
         lock::MetricKind::histogram,
         latency_ns_.sum(),
         {latency_ns_.buckets().begin(), latency_ns_.buckets().end()}});
    rows.push_back({"lockd_wait_milliseconds",
                    "Time from a request of this server's clients to its grant",
                    lock::MetricKind::histogram,
                    wait_ms_.sum(),
                    {wait_ms_.buckets().begin(), wait_ms_.buckets().end()}});
    for (auto& row : ports_.observer.metrics()) rows.push_back(std::move(row));
    reply(call, std::move(metrics));
  };
  groups_.collect_metrics(std::move(first), while_open(call, add_own_rows));
}

void CallTable::reply(Call& call, lock::Reply&& reply, std::optional<lock::Location> location) {
  if (!call.is_open) return;
  // The client repeats the query, or resumes the watch, when it has read its earlier replies.
  if (const auto bytes = call.is_query ? lock::memory_of(reply) : 0;
      bytes > kSmallPayloadBytes && !ports_.clients.has_room(call.connection, 2 * bytes))
    reply = no_room();
  // A queued acquire is not timed: it takes as long as other clients hold the lock.
  const bool is_timed = std::exchange(call.is_timed, false);
  if (!lock::is_interim(reply)) {
    const auto elapsed = ports_.clock.now() - call.arrived;
    if (is_timed) latency_ns_.add(static_cast<std::uint64_t>(elapsed.count()));
    if (!call.is_query && base::holds_alternative<lock::Granted>(reply))
      wait_ms_.add(static_cast<std::uint64_t>(std::chrono::floor<lock::Millis>(elapsed).count()));
    call.is_open = false;
    cancel_requests(call);
    clients_.at(call.connection).erase(call.call);
  }
  if (auto* health = base::get_if<lock::Health>(&reply)) {
    health->certificates = ports_.observer.certificates();
    health->redis_address = ports_.observer.redis_address();
    health->wall_time_us = ports_.observer.wall_time_us();
    if (probes_links(call)) health->lossy_links = lossy_links_;
  }
  if (const auto* refused = base::get_if<lock::Refused>(&reply))
    ports_.clients.refused(call.connection, *refused);
  if (location || base::holds_alternative<lock::Groups>(reply))
    hide_ranges(groups_.first().machine(), call, reply, location);
  adapt_reply(call.level, reply);
  const auto payload = wire::encode_reply({call.call, std::move(reply), std::move(location)}, call.level);
  ports_.clients.send(call.connection, wire::encode_frame(wire::FrameType::reply, payload, call.level,
                                                          groups_.tuning().fragment_bytes));
}

Then CallTable::while_open(Call& call, Then then) {
  return [weak = call.weak_from_this(), then = std::move(then)](lock::Reply reply) {
    if (const auto alive = weak.lock(); alive && alive->is_open) then(std::move(reply));
  };
}

void CallTable::on_disconnect(ConnectionId connection) {
  const auto calls = clients_.extract(connection);
  if (!calls) return;
  for (const auto& [number, call] : calls.mapped()) {
    call->is_open = false;
    cancel_requests(*call);
  }
}

void CallTable::cancel_requests(Call& call) {
  for (const auto ticket : call.tickets) cancel(ticket);
  call.tickets.clear();
}

void CallTable::cancel(node::Ticket ticket) {
  const auto call = free_slot(ticket);
  if (!call) return forwarding_.cancel(ticket);
  if (std::erase(unroutable_, ticket) == 0) groups_.enqueue(call->group, node::Abandoned{ticket});
}

// Half of the slots stay free, so that the search for one is short.
node::Ticket CallTable::occupy_slot(CallPtr call) {
  if (2 * ++occupied_ > slots_.size()) {
    for (auto& moved : std::exchange(slots_, std::vector<CallPtr>(2 * slots_.size()))) {
      if (moved) slot_of(moved->ticket).swap(moved);
    }
  }
  while (slot_of(next_ticket())) continue;
  call->ticket = last_ticket_;
  slot_of(last_ticket_) = std::move(call);
  return last_ticket_;
}

CallPtr CallTable::free_slot(node::Ticket ticket) {
  CallPtr& slot = slot_of(ticket);
  if (!slot || slot->ticket != ticket) return nullptr;
  --occupied_;
  return std::move(slot);
}

}  // namespace host
