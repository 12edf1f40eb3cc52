// A group that has nothing to do falls silent: its leader says so with a heartbeat, and once all have
// answered that they have the whole log it sends no more. Whether the leader lives is asked of its server
// then, once for all of its groups (host/liveness.hpp), and told by lose_touch(). As with CockroachDB's
// quiescent ranges.
#include <algorithm>

#include "core/raft/raft.hpp"

namespace raft {
namespace {

// Who is asked now and then had better stay awake: the next request waits for no round.
constexpr std::chrono::seconds kQuietFor{1};

}  // namespace

bool Raft::rests() const {
  if (const auto* leader = base::get_if<Leader>(&role_)) return leader->rests;
  const auto* follower = base::get_if<Follower>(&role_);
  return follower && follower->rests;
}

bool Raft::has_the_whole_log(const Follower& follower) const {
  const auto last = log_.last_index();
  return follower.matched == last && commit_ == last && log_.durable_index() == last && writes_.empty() &&
         follower.reads.empty() && !follower.receiving;
}

// Before the heartbeats of this flush.
void Raft::follow_rest(Instant now) {
  auto& leader = base::get<Leader>(role_);
  const auto last = log_.last_index();
  const bool is_quiet =
      may_rest_ && commit_ == last && leader.reads.empty() && !leader.transfer && writes_.empty() &&
      std::ranges::all_of(leader.peers, [&](const auto& peer) { return peer.second.match == last; });
  if (!is_quiet) {
    wake(now);
    leader.quiet_since.reset();
  } else if (!leader.quiet_since) {
    leader.quiet_since = now;
  } else if (!leader.rests && asks_to_rest(now, leader)) {
    leader.rests = std::ranges::all_of(leader.peers, [&](const auto& peer) {
      return peer.second.rests && peer.second.round == leader.round;
    });
  }
}

bool Raft::asks_to_rest(Instant now, const Leader& leader) const {
  return leader.quiet_since && now - *leader.quiet_since >= kQuietFor;
}

void Raft::wake(Instant now) {
  if (!rests()) return;
  if (auto* leader = base::get_if<Leader>(&role_)) {
    leader->rests = false;
    leader->quiet_since.reset();
    leader->next_heartbeat = now;
    // Nobody was to say anything, and who is still there is as unknown as to a new leader.
    for (auto& [peer, progress] : leader->peers) {
      progress.heard = now;
      progress.round = Round(0);
    }
  } else {
    base::get<Follower>(role_).rests = false;
    heard_leader_ = now;
    reset_election_timer(now);
  }
}

}  // namespace raft
