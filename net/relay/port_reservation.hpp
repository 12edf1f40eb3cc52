// Chooses ports of the loopback address for the servers of a test.
#pragma once

#include <cstdint>
#include <utility>

#include "core/base/result.hpp"

namespace net {

// While it exists, a server can listen on the port, but no other reservation can get it.
class PortReservation {
 public:
  // The port is below those that the system gives to outgoing connections, so a server that is down for a
  // moment finds it free again.
  static base::Result<PortReservation> of_free_port();

  PortReservation(PortReservation&& other) noexcept : fd_(std::exchange(other.fd_, -1)), port_(other.port_) {}
  PortReservation& operator=(PortReservation&&) = delete;
  ~PortReservation();

  std::uint16_t port() const { return port_; }

 private:
  PortReservation(int fd, std::uint16_t port) : fd_(fd), port_(port) {}

  int fd_;
  std::uint16_t port_;
};

// Returns the errno for which a server could not listen on the port, or 0. Like lockd, this ignores the
// closed connections of an earlier server.
int listen_error(std::uint16_t port);

}  // namespace net
