// The metrics of each scheduled job. Only the leader of the first group reports them, so that a cluster has
// one series per job, and a server that is cut off reports no outdated result.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "core/api/request.hpp"

namespace net {

inline constexpr std::size_t kJobsInMetricsMax = 1'000;

// Collects the jobs page by page.
class JobMetrics {
 public:
  // `server` are the server's other metrics, which say whether it reports jobs.
  explicit JobMetrics(lock::Metrics server);

  // Returns the query for the next page, or nullopt if the metrics are ready.
  const std::optional<lock::List>& next() const { return next_; }
  // Adds the reply to that query, or null if the query has failed. `now` is the time since 1970.
  void add(const lock::Listing* page, lock::Millis now);
  // Returns the server's metrics followed by those of the jobs.
  const lock::Metrics& all() const { return all_; }

 private:
  void add_job(const std::string& name, const lock::Job& job, lock::Millis now);

  lock::Metrics all_;
  std::optional<lock::List> next_;
  std::size_t jobs_ = 0;
  bool is_complete_ = true;
};

}  // namespace net
