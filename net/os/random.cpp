#include "net/os/random.hpp"

#include <random>
#include <sys/random.h>

namespace net {

std::uint64_t random_number() {
  std::uint64_t number = 0;
  if (::getrandom(&number, sizeof number, GRND_NONBLOCK) == sizeof number) return number;
  // The kernel has no entropy yet, or a sandbox forbids the call.
  std::random_device device;
  return std::uint64_t{device()} << 32 | device();
}

}  // namespace net
