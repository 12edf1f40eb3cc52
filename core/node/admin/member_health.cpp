#include "core/node/admin/member_health.hpp"

#include <algorithm>
#include <set>
#include <vector>

namespace node {
namespace {

// Returns by how many the voters that are caught up exceed a majority.
std::size_t spare_voters(base::GroupId group, const std::vector<NodeId>& voters,
                         const std::set<NodeId>& caught_up) {
  const auto available = static_cast<std::size_t>(std::ranges::count_if(
      voters, [&](NodeId voter) { return caught_up.contains(lock::server_of(group, voter)); }));
  return available - std::min(available, voters.size() / 2 + 1);
}

// The map does not say how far a group has come with its move, so its former voters count too. Replica ids
// rise, so the last wanted replicas are the new ones.
std::vector<NodeId> former_voters(const lock::Replicas& replicas) {
  auto voters = replicas.wanted;
  voters.resize(voters.size() - std::min(voters.size(), std::max<std::size_t>(replicas.leaving.size(), 1)));
  voters.insert(voters.end(), replicas.leaving.begin(), replicas.leaving.end());
  return voters;
}

}  // namespace

bool is_caught_up(const Context& context, const raft::Member& member) {
  const auto& raft = context.raft();
  if (member.id == raft.self()) return !raft.is_catching_up();
  const auto& peers = base::get<raft::Leader>(raft.role()).peers;
  const auto peer = peers.find(member.id);
  if (peer == peers.end()) return false;
  const auto& progress = peer->second;
  const auto& tuning = context.config().raft.tuning;
  if (!progress.has_answered() || context.now() - progress.heard() >= tuning.election_max) return false;
  return !progress.is_catching_up() && !progress.has_lost_entries() &&
         !base::holds_alternative<raft::Installing>(progress.stage());
}

std::optional<std::uint32_t> can_lose(const Context& context) {
  if (!context.raft().is_leader()) return std::nullopt;
  std::set<NodeId> caught_up;
  std::vector<NodeId> voters, outgoing;
  for (const auto& member : context.raft().configuration().members) {
    if (is_caught_up(context, member)) caught_up.insert(member.id);
    if (member.suffrage == raft::Suffrage::voter) voters.push_back(member.id);
    if (member.outgoing) outgoing.push_back(member.id);
  }
  auto least = spare_voters(base::GroupId(0), voters, caught_up);
  if (!outgoing.empty()) least = std::min(least, spare_voters(base::GroupId(0), outgoing, caught_up));
  for (const auto& [group, replicas] : context.machine().map().groups) {
    least = std::min(least, spare_voters(group, replicas.wanted, caught_up));
    if (!replicas.is_placed) least = std::min(least, spare_voters(group, former_voters(replicas), caught_up));
  }
  return static_cast<std::uint32_t>(least);
}

lock::Millis grace_left(const Context& context) {
  const auto& grace = context.machine().rest();
  if (!grace) return lock::Millis(0);
  // The period lasts until an entry with a later stamp is applied.
  return std::max(lock::time_between(context.read_time(), grace->until), lock::Millis(1));
}

lock::Health with_readiness(lock::Health health, const Context& context, const CatchUp& catch_up) {
  health.waiting_for = catch_up.server_waits_for();
  health.caught_up = health.waiting_for.empty();
  health.grace_left = grace_left(context);
  const auto& raft = context.raft();
  if (!raft.is_leader()) return health;
  for (const auto& member : raft.configuration().members) {
    if (raft.configuration().is_voter(member.id)) health.voters.push_back(member.id);
  }
  health.changing = raft.change_is_under_way();
  health.can_lose = can_lose(context);
  return health;
}

}  // namespace node
