#include "core/host/placement/planner.hpp"

#include <utility>

namespace host {

// Necessary work comes first, and is done under a manual placement policy too.
std::vector<Decision> Planner::decide(Instant now, const Cluster& cluster) {
  Round round{now, tuning_, cluster.map, cluster.members, groups_};
  for (const auto& [server, silent_for] : cluster.candidates) round.silence[server] = silent_for;
  for (const NodeId server : cluster.slow) replicas_.on_slow(now, server);
  replicas_.repair(round);
  ranges_.finish_key_move(round);
  borrowed_.give_back(round);
  if (!cluster.map.placement_policy.is_manual) {
    RangePlanner::split_and_merge(round);
    replicas_.balance(round);
  }
  return std::move(round.decisions);
}

std::optional<base::Duration> Planner::on_finished(Instant now, const Decision& decision, bool is_refused) {
  // A transfer that has timed out may still succeed, and no report counts it for its target until then.
  const auto* transfer = base::get_if<lock::TransferLeadership>(&decision.action);
  if (transfer != nullptr && is_refused) replicas_.on_slow(now, transfer->to);
  return groups_.on_finished(now, decision, is_refused);
}

// A group that is down counts with its last report to this leader.
std::map<GroupId, lock::SetUsageElsewhere> Planner::usage_updates(Instant now, const lock::GroupMap& map) {
  const auto exists = [&](GroupId group) { return !group || map.groups.contains(group); };
  std::map<std::string, lock::Usage> total;
  for (const auto& [group, state] : groups_.all()) {
    if (!exists(group)) continue;
    for (const auto& [pattern, usage] : state.report.usage) total[pattern] = total[pattern] + usage;
  }
  std::map<GroupId, lock::SetUsageElsewhere> updates;
  for (const auto& [group, state] : groups_.all()) {
    if (!exists(group) || !groups_.has_leader(now, group)) continue;
    lock::SetUsageElsewhere update;
    for (const auto& [pattern, usage] : state.report.usage) update.usage[pattern] = total[pattern] - usage;
    if (update.usage != state.report.usage_elsewhere) updates.emplace(group, std::move(update));
  }
  return updates;
}

}  // namespace host
