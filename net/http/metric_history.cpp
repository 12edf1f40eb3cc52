#include "net/http/metric_history.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <numeric>

namespace net::http {

namespace {

lock::Metric metric_named(const lock::Metrics& sample, std::string_view name) {
  const auto found = std::ranges::find(sample.metrics, name, &lock::Metric::name);
  return found == sample.metrics.end() ? lock::Metric{} : *found;
}

// Covers the nanoseconds that a histogram observed between two samples, and interpolates within a bucket.
std::optional<double> quantile_ms(const lock::Metrics& before, const lock::Metrics& after,
                                  std::string_view name, double quantile) {
  auto counts = metric_named(after, name).buckets;
  const auto earlier = metric_named(before, name).buckets;
  for (std::size_t i = 0; i < std::min(counts.size(), earlier.size()); ++i)
    counts[i] -= std::min(counts[i], earlier[i]);
  double rank = quantile * static_cast<double>(std::reduce(counts.begin(), counts.end()));
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const auto count = static_cast<double>(counts[i]);
    if (count > 0 && rank <= count) return std::ldexp(1 + rank / count, static_cast<int>(i) - 1) / 1e6;
    rank -= count;
  }
  return std::nullopt;
}

nlohmann::json rounded_or_null(const std::optional<double>& value) {
  return value ? nlohmann::json(std::round(*value * 1000) / 1000) : nlohmann::json();
}

}  // namespace

void MetricHistory::add(base::Instant now, lock::Metrics sample) {
  Point point;
  point.at = now;
  point.locks = metric_named(sample, "lockd_locks").value;
  point.waiters = metric_named(sample, "lockd_waiters").value;
  if (!points_.empty() && now > points_.back().at) {
    const auto before = metric_named(previous_, "lockd_commands_applied_total").value;
    const auto after = metric_named(sample, "lockd_commands_applied_total").value;
    const std::chrono::duration<double> elapsed = now - points_.back().at;
    // The counter falls when a group leaves this server.
    if (after >= before) point.commands_per_s = static_cast<double>(after - before) / elapsed.count();
    point.request_p50_ms = quantile_ms(previous_, sample, "lockd_answer_nanoseconds", 0.5);
    point.request_p99_ms = quantile_ms(previous_, sample, "lockd_answer_nanoseconds", 0.99);
    point.sync_p50_ms = quantile_ms(previous_, sample, "lockd_disk_sync_nanoseconds", 0.5);
    point.sync_p99_ms = quantile_ms(previous_, sample, "lockd_disk_sync_nanoseconds", 0.99);
  }
  if (points_.size() == kPointsMax) points_.pop_front();
  points_.push_back(point);
  previous_ = std::move(sample);
}

nlohmann::json MetricHistory::to_json(base::Instant now) const {
  auto points = nlohmann::json::array();
  for (const auto& point : points_) {
    points.push_back({{"age_ms", std::chrono::floor<lock::Millis>(now - point.at).count()},
                      {"commands_per_s", rounded_or_null(point.commands_per_s)},
                      {"request_p50_ms", rounded_or_null(point.request_p50_ms)},
                      {"request_p99_ms", rounded_or_null(point.request_p99_ms)},
                      {"sync_p50_ms", rounded_or_null(point.sync_p50_ms)},
                      {"sync_p99_ms", rounded_or_null(point.sync_p99_ms)},
                      {"locks", point.locks},
                      {"waiters", point.waiters}});
  }
  return {{"interval_ms", lock::Millis(kInterval).count()}, {"points", points}};
}

}  // namespace net::http
