// Calls write(2) until all bytes are written, also to a descriptor that is non-blocking.
#pragma once

#include <cerrno>
#include <poll.h>
#include <string_view>
#include <unistd.h>

namespace cli {

// Returns false and sets errno on failure.
inline bool write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    const auto n = ::write(fd, text.data(), text.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && errno == EAGAIN) {
      pollfd writable{fd, POLLOUT, 0};
      ::poll(&writable, 1, -1);
      continue;
    }
    if (n <= 0) return false;
    text.remove_prefix(static_cast<std::size_t>(n));
  }
  return true;
}

}  // namespace cli
