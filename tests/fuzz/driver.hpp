// Runs a target in a child process, so that every kind of failure is reported in the same way: an exception,
// a signal, a sanitizer's report, a leak and an endless loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tests/fuzz/targets.hpp"

namespace fuzz {

struct Budget {
  std::uint64_t seed = 1;
  std::uint64_t cases = 10'000;
};

// Reads LOCKD_FUZZ_SEED and LOCKD_FUZZ_CASES.
Budget budget_from_environment();

struct Failure {
  std::string step;  // such as "mutation 17"
  std::string reason;
  std::string input;
};

// Runs the corpus, the inputs at the limits, the mutations and the large inputs, up to the first failure.
std::optional<Failure> run_target(const Target& target, Budget budget);

// Saves the input in `folder`, and returns a text that says what failed and how to repeat it.
std::string report(const Target& target, Budget budget, const Failure& failure, const std::string& folder);

}  // namespace fuzz
