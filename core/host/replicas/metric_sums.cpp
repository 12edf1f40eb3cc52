#include "core/host/replicas/metric_sums.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace host {
namespace {

bool is_of_the_first_group(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "lockd_raft_term",   "lockd_raft_leads",           "lockd_raft_members",
      "lockd_raft_voters", "lockd_raft_elections_total", "lockd_raft_elections_won_total",
      "lockd_level",       "lockd_disk_free_bytes",      "lockd_disk_is_full"};
  return name.ends_with("_index") || name.ends_with("_limit") || std::ranges::count(kNames, name) != 0;
}

}  // namespace

void add_up(MetricRows& sums, const MetricRows& other) {
  for (const auto& row : other) {
    const auto sum = std::ranges::find(sums, row.name, &lock::Metric::name);
    if (sum == sums.end() || is_of_the_first_group(row.name)) continue;
    // A bound holds for each group, so the fullest is shown beside it.
    const bool is_bounded = std::ranges::count(other, row.name + "_limit", &lock::Metric::name) != 0;
    sum->value = is_bounded ? std::max(sum->value, row.value) : sum->value + row.value;
    sum->buckets.resize(std::max(sum->buckets.size(), row.buckets.size()));
    for (std::size_t i = 0; i < row.buckets.size(); ++i) sum->buckets[i] += row.buckets[i];
  }
}

void keep_counters(MetricRows& kept, MetricRows erased) {
  std::erase_if(erased, [](const auto& row) { return row.kind == lock::MetricKind::gauge; });
  add_up(erased, kept);
  kept = std::move(erased);
}

}  // namespace host
