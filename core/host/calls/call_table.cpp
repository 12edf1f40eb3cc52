#include "core/host/calls/call_table.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/api/memory.hpp"
#include "core/api/privileges.hpp"
#include "core/host/calls/reply_encoding.hpp"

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

// Replaces a reply that the client's level cannot express.
lock::Reply downgrade(const lock::Reply& reply) {
  // A client of level 1 backs off before it tries another server.
  if (base::holds_alternative<lock::Busy>(reply)) return lock::NotLeader{};
  return refusal(lock::Code::client_too_old);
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

}  // namespace

base::Result<std::shared_ptr<Call>> CallTable::open(ConnectionId connection, const wire::Frame& frame,
                                                    const lock::Identity& by) {
  auto call = std::make_shared<Call>();
  if (const auto status = wire::decode_request_into(*call, frame.payload, frame.level); !status)
    return status.failure();
  if (!calls_[connection].try_emplace(call->call, call).second)
    return base::Error{"call " + std::to_string(call->call) + " is still in progress"};
  call->connection = connection;
  call->level = frame.level;
  call->by = by;
  const auto* query = base::get_if<lock::Query>(&call->request);
  if (query == nullptr || !lock::traits_of(*query).is_standing) call->timed_since = ports_.clock.now();
  call->is_query = query != nullptr;
  return call;
}

bool CallTable::reserve_memory(Call& call, std::size_t payload_bytes) {
  auto bytes = (call.timed_since ? kCallBytes : kStandingQueryBytes) + payload_bytes;
  if (payload_bytes > kSmallPayloadBytes)
    bytes += kPayloadCopies * payload_bytes + lock::memory_of(call.request);
  const auto* command = lock::command_in<lock::Sequenced>(call.request);
  const bool is_large_write = payload_bytes >= kLargeWriteBytes && command != nullptr &&
                              base::holds_alternative<lock::Transaction>(command->operation);
  if (!ports_.clients.has_room(call.connection, bytes) || (is_large_write && !admit_large_write(call, bytes)))
    return reply(call, no_room()), false;
  call.memory = ports_.clients.charge(call.connection, bytes);
  return true;
}

bool CallTable::admit_large_write(Call& call, std::size_t bytes) {
  std::erase_if(large_writes_, [](const auto& write) { return write.first.expired(); });
  std::size_t own = 0;
  for (const auto& [weak, its_bytes] : large_writes_) {
    if (const auto other = weak.lock(); other && other->is_open && other->by == call.by) own += its_bytes;
  }
  if (own >= kLargeWritesMemoryMax) return false;
  large_writes_.emplace_back(call.weak_from_this(), bytes);
  return true;
}

void CallTable::on_disconnect(ConnectionId connection) {
  const auto calls = calls_.extract(connection);
  if (!calls) return;
  for (const auto& [number, call] : calls.mapped()) {
    call->is_open = false;
    cancel_requests(*call);
  }
}

// Two pointers fit into a std::function without an allocation.
OnReply CallTable::replies_to(Call& call) {
  return [this, &call](const ReplySource& source, lock::Reply&& reply) {
    const auto keep_alive = call.shared_from_this();
    if (!lock::is_interim(reply))
      lock::erase_if(call.tickets, [&](node::Ticket ticket) { return ticket == source.ticket; });
    if (call.handler) return call.handler->on_reply(source, std::move(reply));
    on_direct_reply_(call, source, std::move(reply));
  };
}

void CallTable::submit(Call& call) {
  call.on_reply = replies_to(call);
  call.tickets.push_back(dispatcher_.submit(call.shared_from_this(), call.pass_on));
}

void CallTable::submit(Call& call, GroupId group, wire::ClientRequest request, bool may_forward) {
  call.tickets.push_back(
      dispatcher_.submit(make_submission(group, std::move(request), call.by, replies_to(call)), may_forward));
}

void CallTable::cancel_requests(Call& call) {
  for (const auto ticket : call.tickets) dispatcher_.cancel(ticket);
  call.tickets.clear();
}

Then CallTable::while_open(Call& call, Then then) {
  return [weak = call.weak_from_this(), then = std::move(then)](lock::Reply reply) {
    if (const auto alive = weak.lock(); alive && alive->is_open) then(std::move(reply));
  };
}

void CallTable::reply(Call& call, lock::Reply&& reply, std::optional<lock::Location> location) {
  if (!call.is_open) return;
  // The client repeats the query, or resumes the watch, when it has read its earlier replies.
  if (const auto bytes = call.is_query ? lock::memory_of(reply) : 0;
      bytes > kSmallPayloadBytes && !ports_.clients.has_room(call.connection, 2 * bytes))
    reply = no_room();
  // A queued acquire is not timed: it takes as long as other clients hold the lock.
  const auto since = std::exchange(call.timed_since, std::nullopt);
  if (!lock::is_interim(reply)) {
    if (since) latency_ns_.add(static_cast<std::uint64_t>((ports_.clock.now() - *since).count()));
    call.is_open = false;
    cancel_requests(call);
    calls_.at(call.connection).erase(call.call);
  }
  if (auto* health = base::get_if<lock::Health>(&reply)) {
    health->certificates = ports_.observer.certificates();
    health->redis_address = ports_.observer.redis_address();
  }
  // Clients of 0.2.0 and 0.3.0 recompute the end of a hold from each renewal, unless one has listed a group.
  // A hold can visit another group, and gain time on its session's clock, without a renewal in between.
  if (auto* kept = base::get_if<lock::KeptAlive>(&reply);
      kept != nullptr && kept->visited.empty() && groups_.first().machine().placement() != nullptr)
    kept->visited.emplace_back(0);
  if (const auto* refused = base::get_if<lock::Refused>(&reply))
    ports_.clients.refused(call.connection, *refused);
  if (location || base::holds_alternative<lock::Groups>(reply))
    hide_ranges(groups_.first().machine(), call, reply, location);
  if (call.level < base::kLevelNewest && wire::level_needed(reply) > call.level) reply = downgrade(reply);
  const auto payload = encode_reply({call.call, std::move(reply), std::move(location)}, call.level);
  ports_.clients.send(call.connection, wire::encode_frame(wire::FrameType::reply, payload, call.level,
                                                          groups_.tuning().fragment_bytes));
}

lock::Metric CallTable::latency() const {
  return {"lockd_answer_nanoseconds",
          "Time from a client request to its reply, excluding requests that wait for a lock or a change",
          lock::MetricKind::histogram,
          latency_ns_.sum(),
          {latency_ns_.buckets().begin(), latency_ns_.buckets().end()}};
}

}  // namespace host
