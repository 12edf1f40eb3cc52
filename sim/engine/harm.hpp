// Something that happened to a client against its interest, and that therefore needs a cause.
#pragma once

#include <cstdint>
#include <string>

#include "sim/engine/event_queue.hpp"

namespace sim {

struct Harm {
  // Says which disturbances can be the cause.
  enum class Needs : std::uint8_t {
    majority,      // One answered request would have prevented it.
    every_server,  // Likewise, but the client has only one endpoint.
    own_machine,   // Its own timer would have prevented it.
    nothing,       // No outage explains it: the client or a server chose it.
  };

  Place place = kNobody;
  Time from{0};  // The harm could have been prevented from then until `at`.
  Time at{0};
  std::string what;         // continues the client's name, as in "'s command was killed"
  std::string detail = {};  // as in "its lease is 15s"
  Needs needs = Needs::majority;
  Duration wind_down{0};  // With `own_machine`, the time that the client may take after its timer.
};

// The times that sim/checks.md allows a client. They repeat the client's constants on purpose: code that is
// checked must not be able to move its own limits.
namespace promised {
constexpr Duration kTimerSlack = std::chrono::milliseconds(10);
constexpr Duration kBackoff = std::chrono::milliseconds(400);
constexpr Duration kReplyTimeout = std::chrono::milliseconds(1500);
constexpr Duration kCancelGrace = std::chrono::seconds(2);
constexpr Duration kReleaseTimeout = std::chrono::seconds(2);
}  // namespace promised

// A holder renews after a third of its lease, so that much of it is no reason for a request.
constexpr Duration renewal_window(Duration lease) {
  return lease - lease / 3;
}

}  // namespace sim
