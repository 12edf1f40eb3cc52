// Measures the request rate of a group, and finds the name at which to split it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/base/time.hpp"
#include "core/host/ports/tuning.hpp"

namespace host {

class Load {
 public:
  struct Measurement {
    std::uint64_t rate = 0;            // The unit is requests per second.
    std::string split_point;           // See wire::GroupReport.
    std::string key_split_point = {};  // It may lie among the keys.
  };

  explicit Load(base::Instant now, std::size_t samples_max = Tuning{}.load_samples)
      : samples_max_(samples_max), since_(now) {}

  void count(const lock::Request& request);
  // Covers the time since the previous measurement, or repeats that one if it is too recent.
  const Measurement& measure(base::Instant now);

 private:
  std::string find_split_point();

  std::size_t samples_max_;
  base::Instant since_;
  std::uint64_t requests_ = 0;
  // It holds the name of every stride_-th request after since_.
  std::vector<std::string> sample_;
  std::uint64_t stride_ = 1;
  Measurement last_;
};

}  // namespace host
