// Decides how long a driver waits for a connection, and then for the server's hello.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/client/types.hpp"

namespace client {

class ConnectTimeout {
 public:
  // Takes over the limit from the client. A connection may need a lookup and several addresses, which the
  // client does not know.
  explicit ConnectTimeout(Config& config)
      : first_(std::exchange(config.connect_timeout, std::chrono::hours(1))), current_(first_) {}

  Duration current() const { return current_; }
  void on_hello(Duration round_trip) {
    current_ = std::clamp(round_trip * 3 / 2, first_, kGrowthMax * first_);
  }
  void on_timeout(bool was_handshake) {
    current_ = std::max(current_,
                        std::min(2 * current_, (was_handshake ? kHandshakeGrowthMax : kGrowthMax) * first_));
  }

 private:
  // A session's renewal must have time for other servers.
  static constexpr int kGrowthMax = 3;
  // A TLS handshake costs both ends a millisecond. If all of them timed out because everyone is busy with
  // handshakes, starting over would never end.
  static constexpr int kHandshakeGrowthMax = 16;

  Duration first_, current_;
};

}  // namespace client
