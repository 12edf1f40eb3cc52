// Groups failures that seem to have the same cause, judging by their violations.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/engine/violation.hpp"

namespace sim {

// Turns "client 12's acquire returned" into "client #'s acquire returned".
std::string without_numbers(const std::string& text);

// Violations of one check have the same key if their texts differ only in numbers and names.
std::string cause_key(const Violation& violation);

struct Cause {
  Violation violation;               // of the first seed
  std::vector<std::uint64_t> seeds;  // the lowest few, ascending
  std::uint64_t failures = 0;

  void add(std::uint64_t seed, const Violation& of_seed);
};
using Causes = std::map<std::string, Cause>;  // by key

}  // namespace sim
