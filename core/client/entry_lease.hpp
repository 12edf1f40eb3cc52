// Keeps the lease with which a detached entry was acquired, for renewals that state none.
//
// The servers store only the end of a lease. So a lease above the default is the last number of the entry's
// origin, which they store without reading it. That number is a varint with its highest bit set.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "core/client/types.hpp"

namespace client {

inline constexpr lock::Millis kDefaultLease = std::chrono::seconds(60);

// Returns the number with which an origin must end, or nullopt if the lease needs none.
std::optional<std::uint64_t> lease_mark(lock::Millis lease);
// Returns the origin of a client that has nothing else to put there.
std::string origin_with_lease(lock::Millis lease);
// Returns the longest lease of the entries, and at least the default.
lock::Millis lease_to_renew(const lock::EntryList& list);
// Does the same for the outcome of a GetEntries. Returns the default if there is no such hold, which the
// renewal reports. Returns nullopt after any other failure.
std::optional<lock::Millis> lease_to_renew(const Outcome& outcome);

}  // namespace client
