#include "core/node/writes/proposal_guard.hpp"

#include <algorithm>

#include "core/wire/codec.hpp"

namespace node {

std::optional<lock::Refused> refuse_oversized(const std::shared_ptr<const lock::GroupMessage>& message,
                                              std::size_t bytes_max) {
  const std::size_t bytes = message ? wire::encoded_size(message) : 0;
  if (bytes <= bytes_max) return std::nullopt;
  return refusal(lock::Code::move_too_large, bytes >> 10, bytes_max >> 10);
}

std::optional<lock::MessagesReceived> reply_to_repeat(const lock::Machine& applied,
                                                      const lock::ReceiveMessages& messages) {
  if (applied.placement() == nullptr) return std::nullopt;
  const auto& received = applied.placement()->received;
  const auto last = received.find(messages.from);
  if (last == received.end() || messages.first + messages.messages.size() > last->second + 1)
    return std::nullopt;
  return lock::MessagesReceived{last->second};
}

std::optional<lock::Reply> guard_level_2(const lock::Machine& applied, const lock::Command& command) {
  if (is_transaction(command))
    return applied.shards().find_unowned(base::get<lock::Sequenced>(command).operation, applied.level());
  const auto* move = base::get_if<lock::MoveNames>(&command);
  if (move == nullptr || move->to == applied.group()) return std::nullopt;
  const auto is_moved = [&](const lock::KeyRange& keys) { return lock::overlap(keys, move->names); };
  if (std::ranges::none_of(applied.shards().owned(lock::key_scope()), is_moved)) return std::nullopt;
  return refusal(lock::Code::key_move_needs_level);
}

bool is_transaction(const lock::Command& command) {
  const auto* request = base::get_if<lock::Sequenced>(&command);
  return request != nullptr && base::holds_alternative<lock::Transaction>(request->operation);
}

}  // namespace node
