#include "sim/workloads/general/variant.hpp"

#include "core/base/random.hpp"

namespace sim::general {

bool Variant::has(Feature feature) const {
  return base::Random(seed_ + static_cast<std::uint64_t>(feature), "feature").chance(600'000);
}

Mix Variant::vary(Mix mix) const {
  constexpr std::uint32_t kFactors[] = {0, 0, 1, 1, 1, 3};
  for (std::size_t i = 1; i < mix.size(); ++i)
    mix[i].weight *= kFactors[base::Random(seed_, mix[i].what).below(std::size(kFactors))];
  return mix;
}

}  // namespace sim::general
