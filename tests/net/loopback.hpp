// Free ports without asking for them.
#pragma once

#include <string>
#include <unistd.h>

namespace testing_net {

// An address of 127.0.0.0/8 that no other process of the tests has: all its ports are free. There are two.
// A server of the machine that listens on 0.0.0.0 takes its port here too, so tests avoid lockd's usual
// ports.
inline std::string own_loopback_address(unsigned which = 0) {
  const auto pid = static_cast<unsigned>(::getpid());
  // A process id has at most 22 bits; the second octet keeps clear of 127.0.
  return "127." + std::to_string(64 + 64 * which + (pid >> 16)) + "." + std::to_string(pid >> 8 & 255) + "." +
         std::to_string(pid & 255);
}

// Returns an endpoint that refuses connections. No test listens on such a low port of its own address.
inline std::string refusing_endpoint(int port = 1) {
  return own_loopback_address() + ":" + std::to_string(port);
}

}  // namespace testing_net
