// Estimates the memory that a request or a reply occupies, for charging it to a client.
#pragma once

#include <cstddef>

#include "core/api/request.hpp"

namespace lock {

// Each includes the object itself, and counts shared bytes as its own.
std::size_t memory_of(const Request& request);
std::size_t memory_of(const Operation& operation);
std::size_t memory_of(const Query& query);
std::size_t memory_of(const Reply& reply);
std::size_t memory_of(const Changes& changes);

}  // namespace lock
