// The budget of a check and its possible results.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/check/history/history.hpp"

namespace check {

// Calls `action` for each index below `count`, in any order or in parallel, until a call returns true.
using ForEach = std::function<void(std::size_t count, const std::function<bool(std::size_t)>& action)>;

inline void for_each_sequentially(std::size_t count, const std::function<bool(std::size_t)>& action) {
  for (std::size_t i = 0; i < count && !action(i); ++i) {
  }
}

// Proposes the moment at which an operation took effect: kNever if it had none, and nullopt if that is not
// known. The proposal is verified like any other order, so a wrong one only costs time.
using Candidate = std::function<std::optional<std::int64_t>(const Operation&)>;

// The limits apply to each key. Both limit memory, and `configurations` also limits time. They count work,
// not time, so without `is_over` a history gets the same verdict on every machine.
struct Budget {
  std::uint64_t configurations = 20'000'000;
  std::uint64_t bytes = std::uint64_t{4} << 30;
  std::function<bool()> is_over = {};  // polled periodically; true leaves the remaining keys undecided
  ForEach for_each_key = for_each_sequentially;
  // Called when a violation is certain, before its counterexample is built. It may be called several times,
  // also from within `for_each_key`.
  std::function<void()> on_violation = [] {};
  Candidate candidate = {};  // It is tried before any search.
  bool lists_keys = false;   // After a violation, the other keys are checked too.
};

inline bool has_ended(const Budget& budget) {
  return budget.is_over && budget.is_over();
}

inline Budget at_most(Budget budget, std::uint64_t configurations) {
  budget.configurations = std::min(budget.configurations, configurations);
  return budget;
}

struct Linearizable {
  std::size_t keys = 0;
};
struct NotLinearizable {
  std::string key;
  std::string why;      // one sentence
  History core;         // the smallest set of operations found that still has no valid order
  std::string drawing;  // a timeline of `core`, one row per client
  // The call of `core` that `why` blames. Only the check of linearizability names one.
  std::optional<Operation> blamed = {};
  // With Budget::lists_keys, if each key is checked separately. Both are sorted, and the first has `key`.
  std::vector<std::string> failing_keys = {};
  std::vector<std::string> undecided_keys = {};
};
struct Undecided {
  std::string key;
  std::string why;
};
using Verdict = base::Variant<Linearizable, NotLinearizable, Undecided>;

}  // namespace check
