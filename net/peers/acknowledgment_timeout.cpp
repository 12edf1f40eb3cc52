#include "net/peers/acknowledgment_timeout.hpp"

#include <algorithm>
#include <cstdint>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

namespace net {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kTimeoutMin{2'000};
constexpr milliseconds kTimeoutMax{10'000};
constexpr milliseconds kUpdateInterval{100};
// TCP retransmits after 1, 3 and 7 retransmission timeouts, so this allows three attempts.
constexpr int kRetransmissionTimeouts = 8;

// Returns the kernel's estimate without the backoff, which grows during a partition, or zero after an error.
milliseconds retransmission_timeout(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return milliseconds::zero();
  const auto microseconds = std::uint64_t{info.tcpi_rto} >> std::min<unsigned>(info.tcpi_backoff, 32);
  return milliseconds(microseconds / 1'000);
}

}  // namespace

void AcknowledgmentTimeout::update(int socket) {
  const auto now = std::chrono::steady_clock::now();
  if (now < next_update_) return;
  next_update_ = now + kUpdateInterval;
  const auto timeout =
      std::clamp(kRetransmissionTimeouts * retransmission_timeout(socket), kTimeoutMin, kTimeoutMax);
  if (timeout == timeout_) return;
  const auto value = static_cast<unsigned>(timeout.count());
  if (::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &value, sizeof value) == 0) timeout_ = timeout;
}

}  // namespace net
