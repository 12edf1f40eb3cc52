// The messages with which one server forwards client requests to another. Any of them may be lost, duplicated
// or delayed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/identity.hpp"
#include "core/base/fields.hpp"
#include "core/base/id.hpp"
#include "core/base/level.hpp"
#include "core/base/result.hpp"
#include "core/base/variant.hpp"
#include "core/wire/codec.hpp"

namespace wire {

struct RelayedRequest {
  std::uint64_t number = 0;  // higher than that of every earlier request
  lock::Identity by;         // the caller, as authenticated by the forwarding server
  std::string request;       // an encoded ClientRequest, at the level of the frame
  base::GroupId group = {};
  bool operator==(const RelayedRequest&) const = default;
  static constexpr base::Tag kTag{1, "relayed_request"};
  FIELDS(number, by.name, by.key, by.is_server, by.is_unauthenticated, request, group);
};
struct RelayedReply {
  std::uint64_t number = 0;
  std::string reply;         // an encoded ServerReply
  std::uint64_t before = 0;  // how many replies to the request were sent earlier
  bool operator==(const RelayedReply&) const = default;
  static constexpr base::Tag kTag{2, "relayed_reply"};
  FIELDS(number, reply, before);
};
// Lists the requests that still await a reply. Every other request up to `last` is abandoned.
struct RelayPoll {
  std::uint64_t last = 0;
  std::map<std::uint64_t, std::uint64_t> open;  // how many replies have arrived, by request number
  bool operator==(const RelayPoll&) const = default;
  static constexpr base::Tag kTag{3, "relay_poll"};
  FIELDS(last, open);
};
// The reply to a poll. It lists the requests that are unknown or will get no further reply.
struct RelayLost {
  std::vector<std::uint64_t> numbers;
  bool operator==(const RelayLost&) const = default;
  static constexpr base::Tag kTag{4, "relay_lost"};
  FIELDS(numbers);
};

struct RelayMessage {
  // Identifies the forwarding server's run, because its request numbers restart with the server.
  std::uint64_t run = 0;
  base::Variant<RelayedRequest, RelayedReply, RelayPoll, RelayLost> what;
  bool operator==(const RelayMessage&) const = default;
  FIELDS(run, what);
};

// Encodes a refusal in place of a reply that would not fit a relay message: the ranges that groups report
// have no limit.
std::string encode_reply(const ServerReply& reply, base::Level level);
std::string encode(const RelayMessage& m);
base::Result<RelayMessage> decode_relay(std::string_view bytes);

}  // namespace wire
