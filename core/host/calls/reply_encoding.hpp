// Encodes replies and relay messages within the frame limit of the receiver's level.
#pragma once

#include <string>

#include "core/host/ports/ports.hpp"
#include "core/host/ports/tuning.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/peer/relay.hpp"

namespace host {

// Encodes a refusal in place of a reply that is too large: the ranges that groups report have no limit.
std::string encode_reply(const wire::ServerReply& reply, base::Level level);
// Drops a message that is too large for an older server. The next poll finds that like any other loss.
void send_relay(Peers& peers, const Tuning& tuning, NodeId to, base::Level level,
                const wire::RelayMessage& message);

}  // namespace host
