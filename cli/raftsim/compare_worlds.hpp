// What the two worlds made of one story, side by side.
#pragma once

#include <string>

#include "sim/world/world.hpp"

namespace raftsim {

struct Side {
  std::string verdict;
  const sim::RunResult& outcome;
};

// A table for people. Latencies are from an operation's first send to its answer, waiting for a lock
// included. `has_history` means that the real run has recorded the operations of all its clients.
std::string compare(const Side& real, const Side& simulated, bool has_history);

}  // namespace raftsim
