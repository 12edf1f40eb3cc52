// Who belongs to the cluster, and who leads it next: Raft §6; Ongaro ch. 4 and §3.10.
#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/random.hpp"
#include "core/raft/quorum.hpp"
#include "core/raft/raft.hpp"

namespace raft {
namespace {

using Reason = Obstacle::Reason;

Obstacle passing(Obstacle obstacle) {
  obstacle.may_pass = true;
  return obstacle;
}

// A cluster that is founded above the first level has had no change that drew them. A member needs one only to
// prove to another that its address has changed.
bool lacks_incarnations(const Configuration& configuration) {
  const auto lacks_one = [](const Member& one) { return !one.address.empty() && one.incarnation == 0; };
  return configuration.level > base::kLevelFirst && configuration.members.size() > 1 &&
         std::ranges::any_of(configuration.members, lacks_one);
}

}  // namespace

void Raft::sync_peers(Instant now) {
  for (const auto& member : configuration().members) meet(now, member.id);
}

void Raft::meet(Instant now, NodeId peer) {
  if (peer == config_.self) return;
  base::get<Leader>(role_).peers.try_emplace(peer, log_.last_index().next(), now + timeouts_.round_trip());
}

// Ids are never given out again, so what is committed here holds for ever: one that was removed while it was
// away may be told so by anyone, whoever leads now and is a stranger to it.
bool Raft::has_left(NodeId id) const {
  const auto& known = configuration();
  if (log_.configuration_index() > commit_ || known.members.empty()) return false;
  return id <= known.last_id && !known.find(id);
}

// A server that has left is kept until it holds the configuration that says so, and is told that this is
// committed; one that doesn't answer is given up, and will ask.
void Raft::part_with_leavers(Instant now) {
  auto& leader = base::get<Leader>(role_);
  std::erase_if(leader.peers, [&](const auto& peer) {
    const auto& [id, progress] = peer;
    if (configuration().find(id)) return false;
    if (progress.match() < log_.configuration_index())
      return is_too_old(id) || now - progress.heard() >= config_.tuning.election_max;
    send(id, Heartbeat{hard_.term, leader.round, std::min(commit_, progress.match())});
    return true;
  });
}

bool Raft::change_is_under_way() const {
  return log_.configuration_index() > commit_ || configuration().is_joint();
}

base::Result<base::Done, Obstacle> Raft::change(Instant now, const Change& change) {
  if (const auto obstacle = this->obstacle(now, change)) return *obstacle;
  auto next = changed(configuration(), change);
  CHECK(next.ok());
  if (next.value() != configuration()) propose_configuration(now, std::move(next).value());
  return base::Done{};
}

std::optional<Obstacle> Raft::obstacle(Instant now, const Change& change) const {
  if (!is_leader()) return Obstacle{Reason::not_leading};
  if (!takes_proposals()) return passing({Reason::transfer_in_progress});
  // Without it two leaders' changes could each find a majority that knows nothing of the other's (Ongaro
  // §4.1, as corrected in 2015).
  if (!commit_is_current()) return passing({Reason::leader_is_new});
  if (change_is_under_way()) return passing({Reason::change_in_progress});
  const auto next = changed(configuration(), change);
  if (!next.ok()) return next.failure();
  if (next.value() == configuration()) return std::nullopt;
  const auto after = settled(next.value());
  for (const NodeId id : change.promote) {
    if (!configuration().is_voter(id) && !has_caught_up(now, id, config_.tuning.caught_up_within))
      return passing(why_no_vote(now, id));
  }
  if (!is_quorum(after, [&](NodeId id) { return id == config_.self || answers(now, id); }))
    // Whoever has moved is on its way.
    return Obstacle{
        Reason::quorum_unreachable, {}, 0, awaits_first_answers(now) || !change.addresses.empty()};
  return lag_of_quorum(now, after);
}

// A majority that answers and lacks much would commit nothing until it has that.
std::optional<Obstacle> Raft::lag_of_quorum(Instant now, const Configuration& after) const {
  const auto follows = [&](NodeId id) {
    return id == config_.self || has_caught_up(now, id, config_.tuning.append_entries_max);
  };
  if (is_quorum(after, follows)) return std::nullopt;
  const auto lags = std::find_if(after.members.begin(), after.members.end(), [&](const Member& member) {
    return member.suffrage == Suffrage::voter && answers(now, member.id) && !follows(member.id);
  });
  CHECK(lags != after.members.end());
  return passing({Reason::quorum_lags, lags->id, why_no_vote(now, lags->id).number});
}

// Whether that peer has answered this leader, and not long ago. Whoever hasn't may be down for long.
bool Raft::answers(Instant now, NodeId id) const {
  const auto& peers = base::get<Leader>(role_).peers;
  const auto peer = peers.find(id);
  return peer != peers.end() && peer->second.has_answered() &&
         now - peer->second.replied() < config_.tuning.election_min && reads_log_to_its_end(id);
}

bool Raft::has_caught_up(Instant now, NodeId id, std::uint64_t within) const {
  if (!answers(now, id)) return false;
  const Index match = base::get<Leader>(role_).peers.at(id).match();
  return match && match.value + within >= commit_.value;
}

Obstacle Raft::why_no_vote(Instant now, NodeId id) const {
  if (is_too_old(id)) return {Reason::server_too_old, id, known_level(id).value};
  if (!answers(now, id)) return {Reason::server_unreachable, id};
  return {Reason::server_lags, id, commit_.value - base::get<Leader>(role_).peers.at(id).match().value};
}

bool Raft::awaits_first_answers(Instant now) const {
  const auto* leader = base::get_if<Leader>(&role_);
  if (leader && leader->rests) return true;
  return leader && std::any_of(leader->peers.begin(), leader->peers.end(), [&](const auto& peer) {
           return !peer.second.has_answered() && now - peer.second.heard() < config_.tuning.election_min;
         });
}

void Raft::propose_configuration(Instant now, Configuration configuration) {
  base::Random lots(config_.seed, "incarnations");
  for (auto& member : configuration.members) {
    if (configuration.level > base::kLevelFirst && member.incarnation == 0) member.incarnation = lots.next();
  }
  ++counters_.configurations_proposed;
  propose(now, std::move(configuration));
  sync_peers(now);
}

// Also finishes what a former leader has begun.
void Raft::follow_change(Instant now) {
  if (log_.configuration_index() > commit_ || !commit_is_current()) return;
  if (configuration().is_joint()) {
    if (takes_proposals()) propose_configuration(now, settled(configuration()));
    return;
  }
  part_with_leavers(now);
  if (takes_proposals() && lacks_incarnations(configuration()))
    return propose_configuration(now, configuration());
  if (configuration().is_voter(config_.self)) return promote_learners(now);
  // Removed, and known to be: the others need not wait out a time-out (Ongaro §4.2.2).
  if (const NodeId next = successor(now)) send(next, TimeoutNow{hard_.term, log_time()});
  become_follower(now, std::nullopt);
}

void Raft::promote_learners(Instant now) {
  for (const auto& member : configuration().members) {
    if (member.suffrage != Suffrage::learner || !member.promote || !takes_proposals()) continue;
    if (!has_caught_up(now, member.id, config_.tuning.caught_up_within)) continue;
    Change promotion;
    promotion.promote.push_back(member.id);
    // Refused where the cluster could stand still by it: then later.
    if (change(now, promotion).ok()) return;
  }
}

// Of the voters that answer the furthest. Those that lack no more than is under way anyhow count as equally
// far where their priorities differ. A voter with a full disk comes last.
NodeId Raft::successor(Instant now) const {
  NodeId best;
  std::tuple<bool, int, Index> reached;
  for (const auto& [id, progress] : base::get<Leader>(role_).peers) {
    const Member* member = configuration().find(id);
    if (!member || member->suffrage != Suffrage::voter || !answers(now, id)) continue;
    const int priority = has_caught_up(now, id, config_.tuning.caught_up_within) ? member->priority : -1;
    const std::tuple its(!progress.disk_is_full(), priority, progress.match());
    if (best && its <= reached) continue;
    best = id;
    reached = its;
  }
  return best;
}

base::Result<base::Done, Obstacle> Raft::transfer(Instant now, NodeId to) {
  auto* leader = base::get_if<Leader>(&role_);
  if (!leader) return Obstacle{Reason::not_leading};
  if (leader->transfer) return Obstacle{Reason::second_transfer};
  if (to == config_.self) return base::Done{};
  const auto named = leader->peers.find(to);
  if (named != leader->peers.end() && named->second.disk_is_full() && !host_.disk_is_full)
    return Obstacle{Reason::server_disk_full, to};
  if (!to) to = successor(now);
  if (!to) return Obstacle{Reason::no_successor};
  const Member* member = configuration().find(to);
  if (!member || member->suffrage != Suffrage::voter) return Obstacle{Reason::not_a_voter, to};
  if (!answers(now, to)) return why_no_vote(now, to);
  ++counters_.transfers_begun;
  leader->transfer = Transfer{to, now + config_.tuning.election_max + 2 * timeouts_.round_trip()};
  return base::Done{};
}

std::optional<NodeId> Raft::transfer_target() const {
  const auto* leader = base::get_if<Leader>(&role_);
  return leader && leader->transfer ? std::optional(leader->transfer->to) : std::nullopt;
}

// Once the target holds everything it can win (Ongaro §3.10).
void Raft::follow_transfer(Instant now) {
  auto& leader = base::get<Leader>(role_);
  if (!leader.transfer) return;
  if (now >= leader.transfer->deadline) {
    ++counters_.transfers_given_up;
    leader.transfer.reset();
    return;
  }
  const auto peer = leader.peers.find(leader.transfer->to);
  if (leader.transfer->sent || peer == leader.peers.end()) return;
  if (peer->second.match() != log_.last_index()) return;
  send(leader.transfer->to, TimeoutNow{hard_.term, log_time()});
  leader.transfer->sent = true;
  reads_.void_lease();
}

}  // namespace raft
