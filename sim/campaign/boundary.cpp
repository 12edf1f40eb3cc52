#include "sim/campaign/boundary.hpp"

#include <algorithm>
#include <optional>
#include <set>

namespace sim {

namespace {

constexpr std::int64_t kFirstGaps = 8;
constexpr int kStepsBeyondChange = 2;

std::int64_t multiple_at_most(std::int64_t value, std::int64_t step) {
  return value - (value % step + step) % step;
}

std::int64_t value_above(const SearchRange& range, std::int64_t value) {
  return std::min(range.high, multiple_at_most(value, range.step) + range.step);
}

std::int64_t value_below(const SearchRange& range, std::int64_t value) {
  return std::max(range.low, multiple_at_most(value - 1, range.step));
}

std::set<std::int64_t> evenly_spaced(const SearchRange& range) {
  std::set<std::int64_t> values{range.low, range.high};
  for (std::int64_t i = 1; i < kFirstGaps; ++i) {
    const auto exact = range.low + (range.high - range.low) * i / kFirstGaps;
    values.insert(std::max(range.low, multiple_at_most(exact, range.step)));
  }
  return values;
}

// The values `low` and `high` have different verdicts, and none between them was tried.
std::set<std::int64_t> around_change(const SearchRange& range, std::int64_t low, std::int64_t high) {
  if (const auto next = value_above(range, low); next < high)
    return {std::max(next, multiple_at_most(low + (high - low) / 2, range.step))};
  std::set<std::int64_t> values;
  for (int i = 0; i < kStepsBeyondChange; ++i) {
    low = value_below(range, low);
    high = value_above(range, high);
    values.insert({low, high});
  }
  return values;
}

std::vector<std::int64_t> missing_values(const SearchRange& range, const VerdictsByValue& tried) {
  const auto was_tried = [&](std::int64_t value) { return tried.contains(value); };
  auto values = evenly_spaced(range);
  if (std::ranges::all_of(values, was_tried)) {
    for (auto low = tried.begin(), high = std::next(low); high != tried.end(); ++low, ++high) {
      if (low->second != high->second) values.merge(around_change(range, low->first, high->first));
    }
  }
  std::erase_if(values, was_tried);
  return {values.begin(), values.end()};
}

Verdict verdict_of_search(const SearchResult& result, const VerdictsByValue& tried) {
  const auto has = [&](Verdict verdict) {
    return std::ranges::any_of(tried, [&](const auto& one) { return one.second == verdict; });
  };
  if (has(Verdict::not_deterministic)) return Verdict::not_deterministic;
  if (has(Verdict::error)) return Verdict::error;
  if (!result.is_finished || !result.undecided.empty() || result.boundaries.size() > 1)
    return Verdict::inconclusive;
  return has(Verdict::pass) ? Verdict::pass : Verdict::violation;
}

}  // namespace

std::vector<std::int64_t> values_to_try(const SearchRange& range, const VerdictsByValue& tried) {
  auto values = missing_values(range, tried);
  values.resize(std::min(values.size(), kSearchedValuesMax - std::min(kSearchedValuesMax, tried.size())));
  return values;
}

SearchResult result_of_search(const SearchRange& range, const VerdictsByValue& tried) {
  SearchResult result;
  std::optional<std::int64_t> previous;
  for (const auto& [value, verdict] : tried) {
    if (verdict != Verdict::pass && verdict != Verdict::violation) {
      result.undecided.push_back(value);
      continue;
    }
    if (previous && tried.at(*previous) != verdict)
      result.boundaries.push_back(verdict == Verdict::pass ? Boundary{value, *previous}
                                                           : Boundary{*previous, value});
    previous = value;
  }
  result.is_finished = missing_values(range, tried).empty();
  result.verdict = verdict_of_search(result, tried);
  return result;
}

}  // namespace sim
