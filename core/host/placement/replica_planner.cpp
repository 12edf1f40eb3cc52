// On which servers groups are, and which of them leads.
#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "core/host/placement/planner.hpp"

namespace host {
namespace {

constexpr base::Duration kAnswersWithin = std::chrono::seconds(1);
// After an election, or a server's return, others may follow: as when all are started anew one by one.
constexpr base::Duration kSteadyAfter = std::chrono::seconds(10);
// Each is a snapshot on its way. Evening out can wait, a missing replica less so.
constexpr std::size_t kRepairsAtOnce = 64, kEvenedOutAtOnce = 8;
constexpr std::size_t kTransfersAtOnce = 16;
constexpr lock::Millis kVoteChangedWithin{10'000};

std::string server_named(NodeId server) {
  return "server " + std::to_string(server.value);
}

std::string silence_of(NodeId server, base::Duration silent_for) {
  return server_named(server) + " has not answered for " +
         base::format_duration(std::chrono::floor<std::chrono::seconds>(silent_for));
}

}  // namespace

void Planner::follow_servers(const Round& round) {
  std::erase_if(answering_since_, [&](const auto& server) { return !round.silence.contains(server.first); });
  for (const auto& [server, silent_for] : round.silence) {
    if (silent_for < kAnswersWithin) {
      answering_since_.try_emplace(server, round.now);
    } else {
      answering_since_.erase(server);
    }
  }
}

bool Planner::is_steady(Instant now, NodeId server) const {
  const auto since = answering_since_.find(server);
  return since != answering_since_.end() && now - since->second >= kSteadyAfter;
}

// A server has one replica of a group at a time.
std::optional<NodeId> Planner::emptiest(const Round& round, const lock::Replicas& replicas,
                                        const std::vector<NodeId>& taken, bool must_answer) {
  std::optional<NodeId> best;
  for (const auto& [server, count] : round.replicas) {
    if (replicas.on(server) || std::ranges::count(taken, server) != 0) continue;
    if (must_answer && round.silence.at(server) >= kAnswersWithin) continue;
    if (!best || count < round.replicas.at(*best)) best = server;
  }
  return best;
}

void Planner::place(Round& round, GroupId group, std::vector<NodeId> servers, std::string why) {
  const auto& replicas = round.cluster.map.groups.at(group);
  for (const NodeId server : replicas.servers()) {
    if (const auto at = round.replicas.find(server); at != round.replicas.end()) --at->second;
  }
  for (const NodeId server : servers) ++round.replicas.at(server);
  ++round.moving;
  seen_[group].placed_anew = round.now;
  std::ranges::sort(servers);
  decide(round, group, lock::PlaceReplicas{group, std::move(servers), replicas.version}, std::move(why));
}

void Planner::repair(Round& round, GroupId group, const lock::Replicas& replicas) {
  if (round.moving >= kRepairsAtOnce || is_busy(round.now, group)) return;
  const auto& placement_policy = round.cluster.map.placement_policy;
  const bool is_on_all = placement_policy.replicas == 0;
  auto servers = replicas.servers();
  const std::size_t wanted = is_on_all ? std::min(round.silence.size(), lock::kVotersMax)
                             : placement_policy.is_manual
                                 ? std::max<std::size_t>(servers.size(), placement_policy.replicas)
                                 : placement_policy.replicas;
  std::string why;
  std::erase_if(servers, [&](NodeId server) {
    if (round.silence.contains(server)) return false;
    const bool stays =
        is_on_all && round.cluster.members.find(server) != nullptr && !round.cluster.members.is_voter(server);
    why = server_named(server) + (stays ? " doesn't vote" : " is being removed");
    return true;
  });
  const auto asked_for = is_on_all ? std::string("groups are on all servers that vote")
                                   : "groups are to be on " + std::to_string(wanted) + " servers";
  // Who doesn't answer goes first, then who has the most.
  for (; servers.size() > wanted; why = asked_for) {
    servers.erase(std::ranges::max_element(servers, {}, [&](NodeId server) {
      return std::pair(round.silence.at(server) >= kAnswersWithin, round.replicas.at(server));
    }));
  }
  while (servers.size() < wanted) {
    const auto more = emptiest(round, replicas, servers, !is_on_all);
    if (!more) break;
    servers.push_back(*more);
    if (why.empty()) why = asked_for;
  }
  // A group without a leader can't move.
  if (!is_on_all && !placement_policy.is_manual && is_ready(round.now, group)) {
    for (NodeId& server : servers) {
      const auto silent_for = round.silence.at(server);
      if (silent_for < placement_policy.replace_after) continue;
      const auto other = emptiest(round, replicas, servers, true);
      if (other) why = silence_of(std::exchange(server, *other), silent_for);
    }
  }
  if (!why.empty() && !servers.empty()) place(round, group, std::move(servers), std::move(why));
}

void Planner::even_out_replicas(Round& round) {
  for (const auto& [group, replicas] : round.cluster.map.groups) {
    if (round.moving >= kEvenedOutAtOnce) return;
    if (!replicas.is_placed || !is_ready(round.now, group)) continue;
    auto servers = replicas.servers();
    if (!std::ranges::all_of(servers, [&](NodeId server) { return is_steady(round.now, server); })) continue;
    const auto to = emptiest(round, replicas, {}, true);
    if (!to || !is_steady(round.now, *to)) continue;
    // Its leader stays where another has as many.
    NodeId& from = *std::ranges::max_element(servers, {}, [&, leader = seen_[group].leader](NodeId server) {
      return std::pair(round.replicas.at(server), server != leader);
    });
    const auto has = round.replicas.at(from), fewer = round.replicas.at(*to);
    if (has < fewer + 2) continue;
    auto why = server_named(from) + " has " + std::to_string(has) + " replicas, " + server_named(*to) +
               " has " + std::to_string(fewer);
    from = *to;
    place(round, group, std::move(servers), std::move(why));
  }
}

// Of the first group, which has all servers: a learner votes in the place of one that is gone.
void Planner::replace_voter(Round& round) {
  const auto& members = round.cluster.members;
  if (members.is_joint() || is_busy(round.now, GroupId(0))) return;
  std::optional<NodeId> gone, heir;
  for (const auto& [server, silent_for] : round.silence) {
    if (members.is_voter(server) && silent_for >= round.cluster.map.placement_policy.replace_after)
      gone = server;
    if (!heir && !members.is_voter(server) && is_steady(round.now, server)) heir = server;
  }
  if (!gone || !heir) return;
  decide(round, GroupId(0), lock::ChangeMembers{{*heir}, {}, {}, kVoteChangedWithin, {}, {*gone}},
         silence_of(*gone, round.silence.at(*gone)));
}

// The one that leads does most of the work, so busy groups are counted apart from the others. The first group
// stays where it is: its leader has the planner.
void Planner::spread_leaders(Round& round, bool busy_ones) {
  const auto counts = [&](const Seen& seen) {
    return seen.reported && seen.cold_since.has_value() != busy_ones;
  };
  const auto priority_of = [&](NodeId server) {
    const auto* member = round.cluster.members.find(server);
    return member == nullptr ? 0 : member->priority;
  };
  std::map<NodeId, std::size_t> led;
  for (const auto& [group, seen] : seen_) led[seen.leader] += counts(seen) ? 1 : 0;
  std::size_t transfers = 0;
  for (const auto& [group, replicas] : round.cluster.map.groups) {
    Seen& seen = seen_[group];
    if (!counts(seen) || !replicas.is_placed || !is_ready(round.now, group)) continue;
    if (round.now - seen.leader_since < kSteadyAfter) continue;
    auto servers = replicas.servers();
    const auto highest = priority_of(*std::ranges::max_element(servers, {}, priority_of));
    std::erase_if(servers, [&](NodeId server) {
      return priority_of(server) < highest || !is_steady(round.now, server);
    });
    const auto to = std::ranges::min_element(servers, {}, [&](NodeId server) { return led[server]; });
    if (to == servers.end() || led[seen.leader] < led[*to] + 2) continue;
    decide(round, group, lock::TransferLeadership{*to, group},
           server_named(seen.leader) + " leads " + std::to_string(led[seen.leader]) +
               (busy_ones ? " busy" : " quiet") + " groups, " + server_named(*to) + " leads " +
               std::to_string(led[*to]));
    --led[seen.leader];
    ++led[*to];
    // Its next report corrects that where the transfer fails.
    seen.leader = *to;
    seen.leader_since = round.now;
    if (++transfers == kTransfersAtOnce) return;
  }
}

}  // namespace host
