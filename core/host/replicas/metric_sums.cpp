#include "core/host/replicas/metric_sums.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace host {
namespace {

bool is_first_group_only(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "lockd_raft_term",   "lockd_raft_leads",           "lockd_raft_members",
      "lockd_raft_voters", "lockd_raft_elections_total", "lockd_raft_elections_won_total",
      "lockd_level",       "lockd_disk_free_bytes",      "lockd_disk_is_full"};
  return name.ends_with("_index") || name.ends_with("_limit") || std::ranges::count(kNames, name) != 0;
}

// Metrics of a log's position, of its elections and of limits stay those of the first group.
void add_up(MetricRows& sums, const MetricRows& other) {
  for (const auto& row : other) {
    const auto sum = std::ranges::find(sums, row.name, &lock::Metric::name);
    if (sum == sums.end() || is_first_group_only(row.name)) continue;
    // A limit applies to each group separately, so the fullest group is shown.
    const bool has_limit = std::ranges::count(other, row.name + "_limit", &lock::Metric::name) != 0;
    const bool is_maximum = has_limit || row.name.ends_with("_age_seconds");
    sum->value = is_maximum ? std::max(sum->value, row.value) : sum->value + row.value;
    sum->buckets.resize(std::max(sum->buckets.size(), row.buckets.size()));
    for (std::size_t i = 0; i < row.buckets.size(); ++i) sum->buckets[i] += row.buckets[i];
  }
}

}  // namespace

void MetricSums::collect(MetricRows first, const ReplicaMap& replicas,
                         std::function<void(lock::Reply)> then) {
  Collection collection{std::move(first), {}, std::move(then)};
  add_up(collection.sums, erased_counters_);
  std::uint64_t led = 0;
  for (const auto& [group, replica] : replicas) {
    led += replica->status().is_leader ? 1 : 0;
    if (replica->is_stepping()) {
      collection.awaited.insert(group);
    } else if (group) {
      add_up(collection.sums, replica->node().metrics());
    }
  }
  const auto gauge = [&](const char* name, const char* help, std::uint64_t value) {
    collection.sums.push_back({name, help, lock::MetricKind::gauge, value, {}});
  };
  const auto& map = replicas.at(GroupId(0))->node().machine().map();
  gauge("lockd_groups", "Raft groups with a replica on this server", replicas.size());
  gauge("lockd_groups_led", "Raft groups that this server leads", led);
  gauge("lockd_groups_in_cluster", "Raft groups in the cluster, according to this server's group map",
        1 + map.groups.size());
  finish_or_keep(std::move(collection));
}

void MetricSums::on_stepped(GroupId group, const Replica& replica) {
  for (auto& collection : std::exchange(collections_, {})) {
    if (collection.awaited.erase(group) != 0) add_up(collection.sums, replica.node().metrics());
    finish_or_keep(std::move(collection));
  }
}

void MetricSums::finish_or_keep(Collection collection) {
  if (collection.awaited.empty()) return collection.then(lock::Metrics{std::move(collection.sums)});
  collections_.push_back(std::move(collection));
}

void MetricSums::on_erase(const Replica& replica) {
  auto rows = replica.node().metrics();
  std::erase_if(rows, [](const auto& row) { return row.kind == lock::MetricKind::gauge; });
  add_up(rows, erased_counters_);
  erased_counters_ = std::move(rows);
}

}  // namespace host
