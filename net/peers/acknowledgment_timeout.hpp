// Makes the kernel close a connection whose data stays unacknowledged, so that after a partition new messages
// do not wait behind ever slower retransmissions. The timeout grows with the round-trip time, because on a
// congested link one lost packet already takes more than a second to replace.
#pragma once

#include <chrono>

namespace net {

class AcknowledgmentTimeout {
 public:
  // Sets the timeout of an open TCP socket. It makes system calls at most ten times per second.
  void update(int socket);

 private:
  std::chrono::steady_clock::time_point next_update_;
  std::chrono::milliseconds timeout_{0};
};

}  // namespace net
