// Searches a range of values for the places at which the verdict changes.
//
// The search tries nine evenly spaced values. It halves each gap between two different verdicts until they
// are one step apart, and then tries two more steps on each side, where verdicts are most likely to
// alternate.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/campaign/report.hpp"

namespace sim {

// A search that has not finished after so many values is inconclusive.
inline constexpr std::size_t kSearchedValuesMax = 100;
// The ends of a range are at most this far from 0.
inline constexpr std::int64_t kSearchedMagnitudeMax = 1'000'000'000'000'000;

// Its values are both ends, and the multiples of `step` between them. Requires low < high and step > 0.
struct SearchRange {
  std::int64_t low = 0, high = 0, step = 1;
};

using VerdictsByValue = std::map<std::int64_t, Verdict>;

// Returns an empty list if the search is over.
std::vector<std::int64_t> values_to_try(const SearchRange& range, const VerdictsByValue& tried);

// No value that was tried between these two has passed or failed.
struct Boundary {
  std::int64_t passing = 0, failing = 0;
  bool operator==(const Boundary&) const = default;
};

struct SearchResult {
  std::vector<Boundary> boundaries;     // ascending; several if the verdicts change in both directions
  std::vector<std::int64_t> undecided;  // the values that neither passed nor failed
  bool is_finished = false;
  // A pass needs a passing value, at most one boundary and no undecided value. It is a violation if all fail.
  Verdict verdict = Verdict::inconclusive;
};
SearchResult result_of_search(const SearchRange& range, const VerdictsByValue& tried);

}  // namespace sim
