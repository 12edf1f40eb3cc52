#include "core/node/writes/shard_outbox.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/state/snapshot/message_codec.hpp"
#include "core/state/types/group_message.hpp"
#include "core/wire/codec.hpp"

namespace node {
namespace {

constexpr base::Duration kDeliveryRetryDelay = std::chrono::milliseconds(50);

bool exports_names(const lock::GroupMessage& message) {
  const auto* exported = base::get_if<lock::RangeExported>(&message.what);
  return exported != nullptr && !exported->names.empty();
}

// The state machine replaces rules that wait behind others (state/shards/rules_broadcast.cpp).
bool may_be_replaced(const lock::Outbox& outbox, std::size_t at) {
  const auto first = outbox.waiting.begin();
  return lock::carries_rules(outbox.waiting[at]) &&
         std::any_of(first, first + static_cast<std::ptrdiff_t>(at), lock::carries_rules);
}

// No message has the number 0, so the receiver only replies how many it has.
lock::ReceiveMessages probe(base::GroupId from) {
  return {
      from, 0, {std::make_shared<const lock::GroupMessage>(lock::GroupMessage{lock::RemoteSessionEnded{}})}};
}

}  // namespace

void ShardOutbox::on_elected() {
  const auto* placement = context_.machine().placement();
  if (placement == nullptr) return;
  for (const auto& [to, outbox] : placement->outboxes) {
    if (!outbox.waiting.empty()) destinations_.try_emplace(to);
  }
}

void ShardOutbox::on_stepped_down() {
  for (const auto& delayed : std::exchange(delayed_, {}))
    context_.respond(delayed.ticket, lock::LeadershipLost{});
  destinations_.clear();
}

void ShardOutbox::on_written(const std::vector<base::GroupId>& groups) {
  for (const auto group : groups) destinations_.try_emplace(group);
}

std::optional<lock::AcknowledgeMessages> ShardOutbox::on_delivered(const MessagesDelivered& delivered) {
  const auto found = destinations_.find(delivered.to);
  if (found == destinations_.end() || !context_.raft().is_leader()) return std::nullopt;
  auto& destination = found->second;
  const auto through = delivered.through.value_or(0);
  destination.is_current = delivered.through.has_value();
  // A group that has not received the access rules yet accepts nothing.
  destination.retry_at = through == 0 ? std::optional(context_.now() + kDeliveryRetryDelay) : std::nullopt;
  if (through <= destination.delivered) return std::nullopt;
  destination.delivered = through;
  return lock::AcknowledgeMessages{delivered.to, through};
}

void ShardOutbox::send() {
  if (!may_send()) return;
  const auto& placement = *context_.machine().placement();
  std::erase_if(destinations_,
                [&](const auto& to) { return placement.outboxes.at(to.first).waiting.empty(); });
  for (auto& [to, destination] : destinations_) {
    const auto& outbox = placement.outboxes.at(to);
    const auto acknowledged = outbox.last - outbox.waiting.size();
    destination.delivered = std::max(destination.delivered, acknowledged);
    if (destination.retry_at && context_.now() < *destination.retry_at) continue;
    destination.retry_at.reset();
    if (destination.delivered == outbox.last) continue;
    lock::ReceiveMessages request{placement.self, destination.delivered + 1, {}};
    std::size_t bytes = 0;
    for (auto at = destination.delivered - acknowledged; at < outbox.waiting.size(); ++at) {
      if (may_be_replaced(outbox, at)) break;
      bytes += lock::encoded_size(*outbox.waiting[at]);
      if (bytes > context_.tuning().delivery_bytes && !request.messages.empty()) break;
      request.messages.push_back(outbox.waiting[at]);
      // An export may carry many names, so it ends the request.
      if (request.messages.size() == context_.tuning().delivery_messages ||
          exports_names(*outbox.waiting[at]))
        break;
    }
    if (request.messages.empty()) continue;
    // Sending a large message can cost this server its leadership, so it is never sent a second time
    // unless the receiver says that it lacks it.
    const bool is_current = std::exchange(destination.is_current, false);
    if (!is_current && request.messages.size() == 1 &&
        lock::encoded_size(*request.messages[0]) > context_.tuning().delivery_bytes)
      request = probe(placement.self);
    destination.retry_at = context_.now() + context_.tuning().delivery_timeout;
    context_.effects().deliveries.push_back({to, std::move(request)});
  }
}

bool ShardOutbox::are_delivered(const std::vector<lock::SentMessage>& messages) const {
  return std::ranges::all_of(messages, [&](const lock::SentMessage& message) {
    const auto destination = destinations_.find(message.to);
    if (destination != destinations_.end() && destination->second.delivered >= message.number) return true;
    const auto& outbox = context_.machine().placement()->outboxes.at(message.to);
    return outbox.last - outbox.waiting.size() >= message.number;
  });
}

void ShardOutbox::respond_after_delivery(Ticket ticket, lock::Answer& answer) {
  if (are_delivered(answer.posted)) return context_.respond(ticket, std::move(answer.reply));
  delayed_.push_back({ticket, std::move(answer.reply), std::move(answer.posted)});
}

void ShardOutbox::release_replies() {
  std::erase_if(delayed_, [&](DelayedReply& delayed) {
    if (!are_delivered(delayed.messages)) return false;
    context_.respond(delayed.ticket, std::move(delayed.reply));
    return true;
  });
}

Instant ShardOutbox::deadline() const {
  Instant next = base::kNever;
  if (!may_send()) return next;
  for (const auto& [to, destination] : destinations_)
    next = std::min(next, destination.retry_at.value_or(next));
  return next;
}

}  // namespace node
