// Random numbers from the kernel.
#pragma once

#include <cstdint>

namespace net {

// One system call. Each std::random_device would query the processor first, which is slow in a virtual
// machine.
std::uint64_t random_number();

}  // namespace net
