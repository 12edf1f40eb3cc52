#include "net/relay/port_reservation.hpp"

#include <cerrno>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "net/os/random.hpp"

namespace net {
namespace {

bool bind_to_loopback(int fd, std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return ::bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
}

bool allow_address_reuse(int fd) {
  const int on = 1;
  return ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0;
}

}  // namespace

// A server can bind the port beside this socket, because it sets SO_REUSEADDR first.
base::Result<PortReservation> PortReservation::of_free_port() {
  constexpr int kFirst = 20'000, kCount = 12'000, kAttempts = 1000;
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    const auto port = static_cast<std::uint16_t>(kFirst + random_number() % kCount);
    const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) break;
    if (bind_to_loopback(fd, port) && allow_address_reuse(fd)) return PortReservation(fd, port);
    ::close(fd);
  }
  return base::Error{"not enough free ports on 127.0.0.1 between 20000 and 31999", base::ErrorCode::system};
}

PortReservation::~PortReservation() {
  if (fd_ >= 0) ::close(fd_);
}

int listen_error(std::uint16_t port) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return errno;
  const int error = allow_address_reuse(fd) && bind_to_loopback(fd, port) && ::listen(fd, 1) == 0 ? 0 : errno;
  ::close(fd);
  return error;
}

}  // namespace net
