// Random numbers of a given shape, by integers alone: the same on every machine and compiler.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/variant.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim {

class Distribution {
 public:
  // Always the same.
  Distribution(std::int64_t value = 0) : shape_(Fixed{value}) {}
  // Both included; low <= high.
  static Distribution uniform(std::int64_t low, std::int64_t high);
  // Log-normal by its median and its 99th percentile; 0 < p50 <= p99 <= 1000 p50. The longest in a thousand
  // is the end.
  static Distribution lognormal(std::int64_t p50, std::int64_t p99);

  // One draw, whatever the shape; plain: the middle.
  std::int64_t sample(RandomStream& draws) const;
  std::int64_t least() const;
  std::int64_t middle() const;
  std::int64_t greatest() const;

  bool operator==(const Distribution&) const = default;

 private:
  struct Fixed {
    std::int64_t value;
    bool operator==(const Fixed&) const = default;
  };
  struct Uniform {
    std::int64_t low;
    std::int64_t high;
    bool operator==(const Uniform&) const = default;
  };
  struct Quantiles {
    std::vector<std::int64_t> edges;
    bool operator==(const Quantiles&) const = default;
  };

  base::Variant<Fixed, Uniform, Quantiles> shape_;
};

}  // namespace sim
