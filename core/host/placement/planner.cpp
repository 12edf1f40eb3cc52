#include "core/host/placement/planner.hpp"

#include <utility>

namespace host {
namespace {

// Reports come every second.
constexpr base::Duration kReportCountsFor = std::chrono::seconds(3);
// A decision that takes longer has lost its way, and doesn't hold up the others.
constexpr base::Duration kCarriedOutWithin = std::chrono::seconds(30);
// Until reports and the directory tell of names that have moved.
constexpr base::Duration kNamesSettleWithin = std::chrono::seconds(2);

}  // namespace

void Planner::take(Instant now, NodeId from, const wire::Report& report,
                   const lock::PlacementPolicy& placement_policy) {
  for (const auto& its : report.groups) {
    if (its.group.value >= lock::kGroups) continue;
    Seen& seen = seen_[its.group];
    if (std::exchange(seen.leader, from) != from) seen.leader_since = now;
    seen.reported = now;
    seen.report = its;
    const auto note = [&](std::optional<Instant>& since, bool holds) {
      since = holds ? std::optional(since.value_or(now)) : std::nullopt;
    };
    note(seen.hot_since, its.rate > placement_policy.split_above);
    note(seen.cold_since, its.rate < placement_policy.merge_below);
  }
}

bool Planner::is_busy(Instant now, GroupId group) {
  return seen_[group].busy_until > now;
}

bool Planner::is_ready(Instant now, GroupId group) {
  const auto& reported = seen_[group].reported;
  return reported && now - *reported < kReportCountsFor && !is_busy(now, group);
}

void Planner::decide(Round& round, GroupId group, Decision::Action action, std::string why) {
  const auto until = round.now + kCarriedOutWithin;
  (base::holds_alternative<lock::AddGroup>(action) ? adding_until_ : seen_[group].busy_until) = until;
  if (const auto* move = base::get_if<lock::MoveNames>(&action)) seen_[move->to].busy_until = until;
  round.decisions.push_back({group, std::move(action), std::move(why)});
}

void Planner::done(Instant now, const Decision& decision) {
  if (base::holds_alternative<lock::AddGroup>(decision.action)) return adding_until_.reset();
  const auto* move = base::get_if<lock::MoveNames>(&decision.action);
  if (move == nullptr) return seen_[decision.group].busy_until.reset();
  for (const GroupId group : {decision.group, move->to}) {
    Seen& seen = seen_[group];
    seen.busy_until = now + kNamesSettleWithin;
    seen.hot_since = seen.cold_since = std::nullopt;
  }
}

// What has to be comes first: a server that is to be removed is left also where the cluster is steered by
// hand.
std::vector<Decision> Planner::decide(Instant now, const Cluster& cluster) {
  Round round{now, cluster, {}, {}};
  std::vector<NodeId> servers;
  for (const auto& [server, silent_for] : cluster.candidates) {
    round.silence[server] = silent_for;
    servers.push_back(server);
  }
  round.replicas = lock::count_replicas(cluster.map, servers);
  follow_servers(round);
  for (const auto& [group, replicas] : cluster.map.groups) {
    const Seen& seen = seen_[group];
    if (replicas.is_placed) continue;
    if (seen.report.placed == replicas.version && !is_busy(now, group)) {
      decide(round, group, lock::ReplicasPlaced{group, replicas.version}, {});
    } else if (seen.placed_anew && now - *seen.placed_anew < kCarriedOutWithin) {
      ++round.moving;
    }
  }
  for (const auto& [group, replicas] : cluster.map.groups) repair(round, group, replicas);
  finish_key_move(round);
  if (cluster.map.placement_policy.is_manual) return std::move(round.decisions);
  plan_names(round);
  if (cluster.map.placement_policy.replicas != 0) {
    replace_voter(round);
    even_out_replicas(round);
  }
  spread_leaders(round, true);
  spread_leaders(round, false);
  return std::move(round.decisions);
}

}  // namespace host
