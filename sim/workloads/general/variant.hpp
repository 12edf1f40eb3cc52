// The part of the general workload that one run uses. A run that omits some features reaches states that the
// full set would keep it from (Groce et al., "Swarm Testing", ISSTA 2012).
#pragma once

#include <cstdint>

#include "sim/client/operation_mix.hpp"

namespace sim::general {

enum class Feature : std::uint8_t {
  modes,
  several_names,
  pools,
  mixed_names,  // jobs on the names of locks, and the reverse
  detached,
  max_hold,
  lock_delay,
  queueing,
  reentry,
  nested_sessions,
  periods,
  fresh,
  short_retention,
  contradictions,  // options that differ from those of the other clients
  extremes,        // valid values at their limits, and ids that were never issued
  pipelining,
  impatience,  // short timeouts, give-ups, and closing a session with pending requests
  unlimited_waits,
  labels,
  provisional,
  owners,
  marks,  // releases that set two marks
};

class Variant {
 public:
  // All clients of a workload get the same seed, so they agree on the variant.
  explicit Variant(std::uint64_t seed) : seed_(seed) {}

  bool has(Feature feature) const;
  // Returns the mix with some weights set to zero and some raised. The first weight stays as it is.
  Mix vary(Mix mix) const;

 private:
  std::uint64_t seed_;
};

}  // namespace sim::general
