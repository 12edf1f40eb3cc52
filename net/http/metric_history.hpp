// The recent values of a few metrics of this server, so that the console's charts are filled on opening.
#pragma once

#include <chrono>
#include <deque>
#include <nlohmann/json_fwd.hpp>
#include <optional>

#include "core/api/admin.hpp"
#include "core/base/time.hpp"

namespace net::http {

class MetricHistory {
 public:
  static constexpr std::chrono::seconds kInterval{5};
  static constexpr std::size_t kPointsMax = 180;

  // Adds a point for the time since the previous sample, and drops the oldest point at the limit.
  void add(base::Instant now, lock::Metrics sample);
  nlohmann::json to_json(base::Instant now) const;

 private:
  // A value is nullopt if nothing was observed in the interval.
  struct Point {
    base::Instant at;
    std::optional<double> commands_per_s, request_p50_ms, request_p99_ms, sync_p50_ms, sync_p99_ms;
    std::uint64_t locks = 0, waiters = 0;
  };

  std::deque<Point> points_;
  lock::Metrics previous_;
};

}  // namespace net::http
