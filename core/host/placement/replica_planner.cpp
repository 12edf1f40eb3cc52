#include "core/host/placement/replica_planner.hpp"

#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"

namespace host {
namespace {

constexpr lock::Millis kVoterChangeTimeout{10'000};

std::string server_named(NodeId server) {
  return "server " + std::to_string(server.value);
}

std::string silence_of(NodeId server, base::Duration silent_for) {
  return server_named(server) + " has not replied for " +
         base::format_duration(std::chrono::floor<std::chrono::seconds>(silent_for));
}

}  // namespace

void ReplicaPlanner::repair(Round& round) {
  std::vector<NodeId> servers;
  for (const auto& [server, silent_for] : round.silence) servers.push_back(server);
  replica_counts_ = lock::count_replicas(round.map, servers);
  moving_ = 0;
  track_servers(round);
  for (const auto& [group, replicas] : round.map.groups) {
    const auto& state = round.groups[group];
    if (replicas.is_placed) continue;
    if (state.report.placed == replicas.version && !round.is_busy(group)) {
      round.decide(group, lock::ReplicasPlaced{group, replicas.version}, {});
    } else if (state.last_placed && round.now - *state.last_placed < round.tuning.decision_timeout) {
      // A move to a server that is being removed may never end, and must not delay its own repair.
      const auto is_candidate = [&](NodeId server) { return round.silence.contains(server); };
      if (std::ranges::all_of(replicas.servers(), is_candidate)) ++moving_;
    }
  }
  for (const auto& [group, replicas] : round.map.groups) repair(round, group, replicas);
}

void ReplicaPlanner::balance(Round& round) {
  if (round.map.placement_policy.replicas != 0) {
    replace_voter(round);
    balance_replicas(round);
  }
  spread_leaders(round, true);
  spread_leaders(round, false);
}

void ReplicaPlanner::track_servers(const Round& round) {
  std::erase_if(responsive_since_, [&](const auto& server) { return !round.silence.contains(server.first); });
  for (const auto& [server, silent_for] : round.silence) {
    if (round.is_responsive(server)) {
      responsive_since_.try_emplace(server, round.now);
    } else {
      responsive_since_.erase(server);
    }
  }
  std::erase_if(slow_at_,
                [&](const auto& server) { return round.now - server.second > round.tuning.steady_after; });
}

bool ReplicaPlanner::is_steady(const Round& round, NodeId server) const {
  const auto since = responsive_since_.find(server);
  return since != responsive_since_.end() && round.now - since->second >= round.tuning.steady_after;
}

// A transfer stops the group for two syncs of its target.
bool ReplicaPlanner::may_take_leadership(const Round& round, NodeId server) const {
  return is_steady(round, server) && !slow_at_.contains(server);
}

// Returns the server with the fewest replicas that has none of this group, or nullopt if there is none.
std::optional<NodeId> ReplicaPlanner::emptiest(const Round& round, const lock::Replicas& replicas,
                                               const std::vector<NodeId>& taken, bool must_respond) const {
  std::optional<NodeId> best;
  for (const auto& [server, count] : replica_counts_) {
    if (replicas.on(server) || std::ranges::count(taken, server) != 0) continue;
    if (must_respond && !round.is_responsive(server)) continue;
    if (!best || count < replica_counts_.at(*best)) best = server;
  }
  return best;
}

void ReplicaPlanner::place(Round& round, GroupId group, std::vector<NodeId> servers, std::string why) {
  const auto& replicas = round.map.groups.at(group);
  for (const NodeId server : replicas.servers()) {
    if (const auto at = replica_counts_.find(server); at != replica_counts_.end()) --at->second;
  }
  for (const NodeId server : servers) ++replica_counts_.at(server);
  ++moving_;
  round.groups[group].last_placed = round.now;
  std::ranges::sort(servers);
  round.decide(group, lock::PlaceReplicas{group, std::move(servers), replicas.version}, std::move(why));
}

void ReplicaPlanner::repair(Round& round, GroupId group, const lock::Replicas& replicas) {
  if (moving_ >= round.tuning.repairs_at_once || round.is_busy(group)) return;
  const auto& policy = round.map.placement_policy;
  const bool is_on_all = policy.replicas == 0;
  auto servers = replicas.servers();
  const std::size_t wanted = is_on_all          ? std::min(round.silence.size(), lock::kVotersMax)
                             : policy.is_manual ? std::max<std::size_t>(servers.size(), policy.replicas)
                                                : policy.replicas;
  std::string why;
  std::erase_if(servers, [&](NodeId server) {
    if (round.silence.contains(server)) return false;
    const bool stays = is_on_all && round.members.find(server) != nullptr && !round.members.is_voter(server);
    why = server_named(server) + (stays ? " is not a voter" : " is being removed");
    return true;
  });
  const auto policy_reason = is_on_all ? std::string("the policy places groups on all voters")
                                       : "the policy places groups on " + std::to_string(wanted) + " servers";
  // Unresponsive servers are dropped first, then those with the most replicas.
  for (; servers.size() > wanted; why = policy_reason) {
    servers.erase(std::ranges::max_element(servers, {}, [&](NodeId server) {
      return std::pair(!round.is_responsive(server), replica_counts_.at(server));
    }));
  }
  while (servers.size() < wanted) {
    const auto more = emptiest(round, replicas, servers, !is_on_all);
    if (!more) break;
    servers.push_back(*more);
    if (why.empty()) why = policy_reason;
  }
  // A group without a leader can't move.
  if (!is_on_all && !policy.is_manual && round.is_ready(group)) {
    for (NodeId& server : servers) {
      const auto silent_for = round.silence.at(server);
      if (silent_for < policy.replace_after) continue;
      const auto other = emptiest(round, replicas, servers, true);
      if (other) why = silence_of(std::exchange(server, *other), silent_for);
    }
  }
  if (!why.empty() && !servers.empty()) place(round, group, std::move(servers), std::move(why));
}

void ReplicaPlanner::balance_replicas(Round& round) {
  for (const auto& [group, replicas] : round.map.groups) {
    if (moving_ >= round.tuning.rebalances_at_once) return;
    if (!replicas.is_placed || !round.is_ready(group)) continue;
    auto servers = replicas.servers();
    if (!std::ranges::all_of(servers, [&](NodeId server) { return is_steady(round, server); })) continue;
    const auto to = emptiest(round, replicas, {}, true);
    if (!to || !is_steady(round, *to)) continue;
    // The leader keeps its replica if another server has as many.
    NodeId& from =
        *std::ranges::max_element(servers, {}, [&, leader = round.groups[group].leader](NodeId server) {
          return std::pair(replica_counts_.at(server), server != leader);
        });
    const auto has = replica_counts_.at(from), fewer = replica_counts_.at(*to);
    if (has < fewer + 2) continue;
    auto why = server_named(from) + " has " + std::to_string(has) + " replicas, " + server_named(*to) +
               " has " + std::to_string(fewer);
    from = *to;
    place(round, group, std::move(servers), std::move(why));
  }
}

// In the first group, which has all servers, a learner takes the vote of a failed server.
void ReplicaPlanner::replace_voter(Round& round) {
  const auto& members = round.members;
  if (members.is_joint() || round.is_busy(GroupId(0))) return;
  std::optional<NodeId> failed, successor;
  for (const auto& [server, silent_for] : round.silence) {
    if (members.is_voter(server) && silent_for >= round.map.placement_policy.replace_after) failed = server;
    if (!successor && !members.is_voter(server) && is_steady(round, server)) successor = server;
  }
  if (!failed || !successor) return;
  round.decide(GroupId(0), lock::ChangeMembers{{*successor}, {}, {}, kVoterChangeTimeout, {}, {*failed}},
               silence_of(*failed, round.silence.at(*failed)));
}

// A leader does most of the work, so busy groups are counted separately from the others. The first group
// keeps its leader, which runs the planner.
void ReplicaPlanner::spread_leaders(Round& round, bool busy_ones) {
  const auto counts = [&](const GroupTracker::State& state) {
    return state.reported && state.cold_since.has_value() != busy_ones;
  };
  const auto priority_of = [&](NodeId server) {
    const auto* member = round.members.find(server);
    return member == nullptr ? 0 : member->priority;
  };
  std::map<NodeId, std::size_t> led;
  for (const auto& [group, state] : round.groups.all()) led[state.leader] += counts(state) ? 1 : 0;
  std::size_t transfers = 0;
  for (const auto& [group, replicas] : round.map.groups) {
    GroupTracker::State& state = round.groups[group];
    if (!counts(state) || !replicas.is_placed || !round.is_ready(group)) continue;
    if (round.now - state.leader_since < round.tuning.steady_after) continue;
    auto servers = replicas.servers();
    const auto highest = priority_of(*std::ranges::max_element(servers, {}, priority_of));
    std::erase_if(servers, [&](NodeId server) {
      return priority_of(server) < highest || !may_take_leadership(round, server);
    });
    const auto to = std::ranges::min_element(servers, {}, [&](NodeId server) { return led[server]; });
    if (to == servers.end() || led[state.leader] < led[*to] + 2) continue;
    round.decide(group, lock::TransferLeadership{*to, group},
                 server_named(state.leader) + " leads " + std::to_string(led[state.leader]) +
                     (busy_ones ? " busy" : " quiet") + " groups, " + server_named(*to) + " leads " +
                     std::to_string(led[*to]));
    --led[state.leader];
    ++led[*to];
    // The group's next report corrects this if the transfer fails.
    state.leader = *to;
    state.leader_since = round.now;
    if (++transfers == round.tuning.transfers_at_once) return;
  }
}

}  // namespace host
