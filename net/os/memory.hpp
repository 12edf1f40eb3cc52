// The memory that this process can use.
#pragma once

#include <cstddef>
#include <string>

namespace net {

// Returns the least of the machine's memory and the limits of this process and its control groups.
std::size_t usable_memory();
// Returns the error for a std::bad_alloc.
std::string out_of_memory_message();

}  // namespace net
