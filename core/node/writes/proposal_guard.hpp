// A leader rejects these commands before it proposes them, because the state machine cannot: a move that is
// too large to send, a message that is in the log already, and what level 2 would apply wrongly.
#pragma once

#include <optional>

#include "core/state/machine.hpp"

namespace node {

// Returns a refusal if the previewed step of a move, which may be null, would carry more than `bytes_max`.
std::optional<lock::Refused> refuse_oversized(const std::shared_ptr<const lock::GroupMessage>& message,
                                              std::size_t bytes_max);

// Returns the reply if all these messages were applied before. They may be large, and need no second entry.
std::optional<lock::MessagesReceived> reply_to_repeat(const lock::Machine& applied,
                                                      const lock::ReceiveMessages& messages);

// Level 2 applies a transaction in the group of its first key, whichever group owns the others. So its leader
// starts no move of keys, and proposes no transaction on keys that an earlier move has left in two groups.
// Returns the reply in place of such a proposal. Requires that all entries of earlier terms are applied.
std::optional<lock::Reply> guard_level_2(const lock::Machine& applied, const lock::Command& command);
bool is_transaction(const lock::Command& command);

}  // namespace node
