// Counts what this program allocates with operator new. The counts do not depend on time.
#pragma once

#include <cstdint>

namespace heap {

std::uint64_t allocations();
std::uint64_t bytes_in_use();

}  // namespace heap
