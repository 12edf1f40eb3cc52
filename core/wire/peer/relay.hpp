// What servers say to each other about the requests of clients that one of them has passed on to another.
// Any of it may be lost, or come twice or late.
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

namespace wire {

struct RelayedRequest {
  std::uint64_t number = 0;  // each is higher than all before it
  lock::Identity by;         // who asks, as the server has made sure of it that passes it on
  std::string request;       // an encoded ClientRequest, at the level of the frame
  base::GroupId group = {};
  bool operator==(const RelayedRequest&) const = default;
  static constexpr base::Tag kTag{1, "relayed_request"};
  FIELDS(number, by.name, by.key, by.is_server, by.is_stranger, request, group);
};
struct RelayedReply {
  std::uint64_t number = 0;
  std::string reply;         // an encoded ServerReply
  std::uint64_t before = 0;  // how many answers to it were sent before
  bool operator==(const RelayedReply&) const = default;
  static constexpr base::Tag kTag{2, "relayed_reply"};
  FIELDS(number, reply, before);
};
// All that is still waited for. What else was asked up to `last` is abandoned.
struct RelayPoll {
  std::uint64_t last = 0;
  std::map<std::uint64_t, std::uint64_t> open;  // by number, how many answers have come
  bool operator==(const RelayPoll&) const = default;
  static constexpr base::Tag kTag{3, "relay_poll"};
  FIELDS(last, open);
};
// Of a poll: what will not be answered any more, or was never heard of.
struct RelayLost {
  std::vector<std::uint64_t> numbers;
  bool operator==(const RelayLost&) const = default;
  static constexpr base::Tag kTag{4, "relay_lost"};
  FIELDS(numbers);
};

struct RelayMessage {
  // Of the server that passes on: its numbers begin anew when it starts.
  std::uint64_t run = 0;
  base::Variant<RelayedRequest, RelayedReply, RelayPoll, RelayLost> what;
  bool operator==(const RelayMessage&) const = default;
  FIELDS(run, what);
};

// The level that relays came with: whoever doesn't know it is passed nothing on.
constexpr base::Level kRelaysSince(2);

std::string encode(const RelayMessage& m);
base::Result<RelayMessage> decode_relay(std::string_view bytes);

}  // namespace wire
