// Computes a server's metrics from those of its replicas.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "core/host/replicas/replica.hpp"

namespace host {

using MetricRows = std::vector<lock::Metric>;

class MetricSums {
 public:
  // Adds the other replicas' metrics to the first group's. `then` receives the lock::Metrics at once, or when
  // the replicas that are stepping on other loops have finished.
  void collect(MetricRows first, const ReplicaMap& replicas, std::function<void(lock::Reply)> then);
  void on_stepped(GroupId group, const Replica& replica);
  // Keeps the counters of a replica that is being erased, because a counter never falls.
  void on_erase(const Replica& replica);

 private:
  struct Collection {
    MetricRows sums;
    std::set<GroupId> awaited;
    std::function<void(lock::Reply)> then;
  };

  void finish_or_keep(Collection collection);

  std::vector<Collection> collections_;
  MetricRows erased_counters_;
};

}  // namespace host
