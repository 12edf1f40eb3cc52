#include "sim/campaign/figure_totals.hpp"

#include <algorithm>

namespace sim {

void FigureTotals::add(std::uint64_t seed, const Figures& figures) {
  ++seeds_;
  for (const auto& [name, value] : figures) {
    if (const auto exit = exit_of_key(name)) {
      Ends& ends = exits_[exit->line][exit->end];
      ends = {ends.count + value, std::min(ends.first_seed, seed)};
      continue;
    }
    if (const auto millis = wait_of_key(name)) {
      waits_[*millis] += value;
      continue;
    }
    Seeds& seeds = by_value_[name][value];
    ++seeds.count;
    seeds.first = std::min(seeds.first, seed);
  }
}

std::uint64_t FigureTotals::wait_count() const {
  std::uint64_t count = 0;
  for (const auto& [millis, waits] : waits_) count += waits;
  return count;
}

bool FigureTotals::is_meaningful(const Figure& figure) const {
  constexpr std::uint64_t kWaitsPerSeed = 5, kWaitsAbove = 5;
  const auto count = wait_count();
  return figure.percentile == 0 ||
         (count >= kWaitsPerSeed * seeds_ && count * (100 - figure.percentile) >= kWaitsAbove * 100);
}

std::uint64_t FigureTotals::percentile_of_waits(std::uint32_t percentile) const {
  const auto count = wait_count();
  std::uint64_t below = 0;
  for (const auto& [millis, waits] : waits_) {
    below += waits;
    if (below > rank_of(percentile, count)) return millis;
  }
  return 0;
}

std::optional<FigureTotals::Total> FigureTotals::total_of(const Figure& figure) const {
  const auto found = by_value_.find(figure.name);
  if (found == by_value_.end()) return std::nullopt;
  const auto& values = found->second;
  const auto& [worst, its] = figure.is_harm ? *values.rbegin() : *values.begin();
  if (figure.kind == FigureKind::percentile_time)
    return Total{std::min(worst, percentile_of_waits(figure.percentile)), worst, its.first};
  std::uint64_t sum = 0, seeds = 0;
  for (const auto& [value, with] : values) {
    sum += value * with.count;
    seeds += with.count;
  }
  if (figure.kind != FigureKind::median_time)
    return Total{figure.kind == FigureKind::count ? sum : worst, worst, its.first};
  auto median = values.begin();
  for (auto below = median->second.count; below <= seeds / 2;) below += (++median)->second.count;
  return Total{median->first, worst, its.first};
}

}  // namespace sim
