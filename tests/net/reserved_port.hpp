// A port of 127.0.0.1 for tests whose servers cannot use an address of tests/net/loopback.hpp.
#pragma once

#include <cstdint>
#include <netinet/in.h>
#include <stdexcept>
#include <string>
#include <sys/socket.h>
#include <unistd.h>

namespace testing_net {

// The kernel assigns the port to no other socket, also while a server restarts. lockd can listen on it,
// because both sockets have SO_REUSEADDR and this one does not listen.
class ReservedPort {
 public:
  // With 0, the kernel chooses the port.
  explicit ReservedPort(std::uint16_t port = 0) {
    const int yes = 1;
    socklen_t size = sizeof address_;
    address_.sin_family = AF_INET;
    address_.sin_port = htons(port);
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* address = reinterpret_cast<sockaddr*>(&address_);
    if (::setsockopt(socket_, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
        ::bind(socket_, address, size) != 0 || ::getsockname(socket_, address, &size) != 0)
      throw std::runtime_error("cannot reserve a port");
  }
  ReservedPort(const ReservedPort&) = delete;
  ReservedPort& operator=(const ReservedPort&) = delete;
  ~ReservedPort() { ::close(socket_); }

  // Occupies the port, like a program that never replies.
  void listen() const {
    if (::listen(socket_, 1) != 0) throw std::runtime_error("cannot listen on port " + text());
  }
  std::string text() const { return std::to_string(ntohs(address_.sin_port)); }

 private:
  int socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address_{};
};

}  // namespace testing_net
