// The figures of all seeds of a scenario together.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/engine/figures.hpp"

namespace sim {

class FigureTotals {
 public:
  // The order of the seeds does not matter.
  void add(std::uint64_t seed, const Figures& figures);
  std::uint64_t seeds() const { return seeds_; }

  struct Total {
    std::uint64_t value;  // the sum of a count, the median of the medians, or the longest time
    std::uint64_t worst;  // the highest value of one seed, or the lowest if that is the worst
    std::uint64_t worst_seed;
  };
  // Returns nullopt if no seed has a value.
  std::optional<Total> total_of(const Figure& figure) const;
  // Returns true if a seed has ended before the time that it was measuring.
  bool is_lower_bound(const Figure& figure) const { return by_value_.contains(lower_bound_key(figure.name)); }
  // Returns false for a median or a percentile without five waits per seed, and five in all above it.
  bool is_meaningful(const Figure& figure) const;

  struct Ends {
    std::uint64_t count = 0;
    std::uint64_t first_seed = ~std::uint64_t{0};
  };
  // The keys are the line and the end of a ScriptEnd.
  using Exits = std::map<std::string, std::map<std::string, Ends>>;
  const Exits& exits() const { return exits_; }

 private:
  std::uint64_t wait_count() const;
  std::uint64_t percentile_of_waits(std::uint32_t percentile) const;

  struct Seeds {
    std::uint64_t count = 0;
    std::uint64_t first = ~std::uint64_t{0};
  };
  std::map<std::string, std::map<std::uint64_t, Seeds>, std::less<>> by_value_;
  Exits exits_;
  std::uint64_t seeds_ = 0;
  std::map<std::uint64_t, std::uint64_t> waits_;  // how many took so many milliseconds
};

}  // namespace sim
