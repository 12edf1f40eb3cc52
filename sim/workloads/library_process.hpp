// One process that uses the C++ library, of which it runs holder::SessionLocks.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/client/agent.hpp"

namespace sim {

struct LibraryUse {
  std::string name;
  bool is_shared = false;
  std::optional<Duration> wait;
  Duration work;  // under each lock
};

// Acquires the lock once or several times in one client, which it then destroys. Some waits are canceled, and
// a lost lock is sometimes acquired again without a release.
Task use_library(Agent& agent, LibraryUse use);

}  // namespace sim
