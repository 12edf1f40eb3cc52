// Checks the replies and messages that Redis clients received.
#pragma once

#include "sim/check/redis/history.hpp"

namespace check::redis {

struct Finding {
  std::string what;
  std::vector<std::string> lines = {};
};

struct Report {
  std::optional<Finding> violation;
  std::uint64_t checked = 0;    // operations for which an order was found
  std::uint64_t undecided = 0;  // operations of key sets for which the search gave up
};

// Each key set needs one order of its operations, each between its request and its reply, in which the model
// gives every reply. Unless `clocks_are_bounded`, a key with a TTL may expire at any time.
Report check_operations(const History& history, bool clocks_are_bounded);

// A subscriber must receive the messages of its channels once each, in order and without gaps.
std::optional<Finding> check_messages(const History& history);

}  // namespace check::redis
