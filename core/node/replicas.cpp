// On which servers the groups are: what the first group's leader writes into the map, and how the leader of
// another comes by the members that the map wants (lock/group_map.hpp).
#include <algorithm>
#include <utility>

#include "core/node/node.hpp"

namespace node {
namespace {

bool has(const std::vector<NodeId>& ids, NodeId id) {
  return std::ranges::find(ids, id) != ids.end();
}

}  // namespace

// Nobody who votes leaves before all who are wanted do.
raft::Change Node::change_towards(const WantedMembers& wanted) const {
  raft::Change change;
  const auto& mine = raft_.configuration();
  bool all_vote = true;
  for (auto member : wanted.members) {
    if (const auto* known = mine.find(member.id)) {
      all_vote = all_vote && known->suffrage == raft::Suffrage::voter;
      if (known->priority != member.priority) change.priorities.emplace_back(member.id, member.priority);
    } else if (member.id > mine.last_id) {
      all_vote = false;
      member.promote = true;
      change.add.push_back(std::move(member));
    }
  }
  for (const auto& member : mine.members) {
    const bool is_wanted = std::ranges::count(wanted.members, member.id, &raft::Member::id) != 0;
    if (!is_wanted && (all_vote || member.suffrage == raft::Suffrage::learner))
      change.remove.push_back(member.id);
  }
  // A leader that goes by an older map must not add whom this one has passed over: it is erased.
  change.last_id = wanted.last_id;
  return change;
}

void Node::follow_wanted_members(Instant now) {
  if (!wanted_ || !raft_.commit_is_current() || raft_.change_is_under_way()) return;
  // The map that this server has is older than that of a former leader.
  if (wanted_->last_id < raft_.configuration().last_id) return;
  const bool is_done =
      placed() != 0 && std::ranges::equal(wanted_->members, raft_.configuration().members, {},
                                          &raft::Member::priority, &raft::Member::priority);
  if (!is_done) (void)raft_.change(now, change_towards(*wanted_)).ok();
}

std::uint64_t Node::placed() const {
  if (!wanted_ || !raft_.commit_is_current() || raft_.change_is_under_way()) return 0;
  const auto& mine = raft_.configuration();
  const bool is_there =
      mine.last_id == wanted_->last_id && mine.voters() == mine.members.size() &&
      std::ranges::equal(mine.members, wanted_->members, {}, &raft::Member::id, &raft::Member::id);
  return is_there ? wanted_->version : 0;
}

bool Node::drains() const {
  return std::ranges::any_of(admin_, &Asking::drains);
}

std::vector<Candidate> Node::candidates(Instant now) const {
  std::vector<NodeId> coming, leaving;
  for (const auto& asking : admin_) {
    if (!asking.drains) continue;
    const auto& change = base::get<lock::ChangeMembers>(asking.request);
    coming.insert(coming.end(), change.promote.begin(), change.promote.end());
    leaving.insert(leaving.end(), change.remove.begin(), change.remove.end());
  }
  const auto& peers = base::get<raft::Leader>(raft_.role()).peers;
  const bool takes_all = machine_.map().placement_policy.replicas != 0;
  std::vector<Candidate> candidates;
  for (const auto& member : raft_.configuration().members) {
    if (member.suffrage == raft::Suffrage::leaving || has(leaving, member.id)) continue;
    if (member.id.value >= lock::kServerNumbers) continue;
    if (!takes_all && member.suffrage != raft::Suffrage::voter && !has(coming, member.id)) continue;
    const auto peer = peers.find(member.id);
    candidates.push_back({member.id, peer == peers.end() ? base::Duration(0) : now - peer->second.heard});
  }
  return candidates;
}

bool Node::can_place() const {
  return raft_.commit_is_current() && !raft_.change_is_under_way() && applied_ == raft_.commit();
}

void Node::propose_placing(const Asking& asking, lock::Command command) {
  lock::sign(command, asking.by);
  batch_.push_back(std::move(command));
  batch_tickets_.push_back(asking.ticket);
  placing_.reset();
}

// A group begins on servers that answer, where there is a choice.
bool Node::serve(Instant now, Asking& asking, const lock::AddGroup& request) {
  if (!can_place() || raft_.awaits_first_answers(now)) return false;
  auto all = candidates(now);
  const auto is_silent = [&](const Candidate& its) {
    return its.silent_for >= config_.raft.tuning.election_min;
  };
  const auto replicas = machine_.map().placement_policy.replicas;
  if (replicas != 0 &&
      all.size() - static_cast<std::size_t>(std::ranges::count_if(all, is_silent)) >= replicas)
    std::erase_if(all, is_silent);
  auto command = request;
  command.servers.clear();
  for (const auto& candidate : all) command.servers.push_back(candidate.server);
  propose_placing(asking, std::move(command));
  return true;
}

bool Node::serve(Instant now, Asking& asking, const lock::ChangeMap& request) {
  const auto* place = base::get_if<lock::PlaceReplicas>(&request.change);
  if (place == nullptr) return serve<lock::ChangeMap>(now, asking, request);
  if (!can_place()) return false;
  const auto refuse = [&](lock::Refused refused) {
    respond(asking.ticket, std::move(refused));
    return true;
  };
  if (place->version == 0 && machine_.map().placement_policy.replicas == 0)
    return refuse(refusal(lock::Code::replicas_not_set));
  const auto all = candidates(now);
  const auto least = std::min<std::size_t>(machine_.map().placement_policy.replicas, all.size());
  if (place->version == 0 && place->servers.size() < least)
    return refuse(refusal(lock::Code::too_few_replicas, least));
  for (const NodeId server : place->servers) {
    if (std::ranges::count(all, server, &Candidate::server) == 0)
      return refuse(refusal(lock::Code::server_not_eligible, server));
  }
  propose_placing(asking, request);
  return true;
}

std::optional<lock::Refused> Node::replicas_in_the_way(const std::vector<NodeId>& leaving) const {
  if (!placing_ || applied_ < std::max(*placing_, raft_.commit()))
    return refusal(lock::Code::placement_in_progress);
  for (const auto& [group, replicas] : machine_.map().groups) {
    for (const NodeId server : leaving) {
      if (!replicas.on(server)) continue;
      return refusal(lock::Code::server_has_replicas, group, server);
    }
  }
  return std::nullopt;
}

}  // namespace node
