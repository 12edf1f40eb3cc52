// How a leader comes to be: Raft §5.2 and §5.4.1, with the pre-vote of Ongaro §9.6.
#include <algorithm>
#include <set>

#include "core/base/check.hpp"
#include "core/raft/quorum.hpp"
#include "core/raft/raft.hpp"

namespace raft {

bool Raft::hears_leader(Instant now) const {
  return is_leader() || rests() || timer_.protects_leader(now);
}

void Raft::await_election(Instant now) {
  timer_.reset(now, handicap());
  timer_.extend(timeouts_.election_extension());
}

bool Raft::is_up_to_date(Position last) const {
  const Position mine = log_.last();
  return last.term != mine.term ? last.term > mine.term : last.index >= mine.index;
}

bool Raft::is_elected(const std::set<NodeId>& granted) const {
  return is_quorum(configuration(), [&](NodeId id) { return granted.contains(id); });
}

Handicap Raft::handicap() const {
  const Member* self = configuration().find(config_.self);
  std::set<std::uint8_t> above;
  for (const auto& member : configuration().members) {
    if (self && configuration().is_voter(member.id) && member.priority > self->priority)
      above.insert(member.priority);
  }
  return {.rank = above.size(), .receives_snapshot = receives_snapshot()};
}

bool Raft::is_in_touch(Instant now) const {
  return is_leader() || rests() || timer_.is_in_touch(now);
}

void Raft::lose_touch(Instant now, NodeId peer) {
  if (is_leader() || leader() == peer) wake(now);
  if (!is_leader() && leader() == peer) timer_.on_disconnect(now, handicap());
}

void Raft::on_backlog(Instant now, NodeId peer) {
  if (auto* leading = base::get_if<Leader>(&role_)) {
    const auto progress = leading->peers.find(peer);
    if (progress != leading->peers.end()) progress->second.on_backlog(now);
  } else if (leader() == peer) {
    timer_.on_backlog(now, handicap());
  }
}

// A voter. Also one whose removal isn't known to be committed: it may be the only one that holds it, and then
// nobody else can win (Ongaro §4.2.2).
bool Raft::may_stand() const {
  if (told_that_it_left_ || abstains_) return false;
  const bool is_removed = !configuration().find(config_.self) && log_.configuration_index() > commit_;
  return configuration().is_voter(config_.self) || is_removed;
}

// A learner that hears no leader: no vote is to be had for an empty log, but whoever knows that it was let go
// says so.
void Raft::ask_whether_removed() {
  for (const auto& member : configuration().members) {
    if (member.id != config_.self && configuration().is_voter(member.id))
      send(member.id, PreVote{hard_.term.next(), Position{}});
  }
}

void Raft::start_pre_vote(Instant now) {
  timer_.reset(now, handicap());
  if (!may_stand()) {
    become_follower(now, std::nullopt);
    return ask_whether_removed();
  }
  set_role(PreCandidate{{config_.self}, now, false});
  ++counters_.pre_votes;
  if (is_elected({config_.self})) return start_election(now, false);
  for (const auto& member : configuration().members) {
    if (member.id != config_.self && configuration().is_voter(member.id))
      send(member.id, PreVote{hard_.term.next(), log_.last()});
  }
}

void Raft::start_election(Instant now, bool transfer) {
  enter_term({hard_.term.next(), config_.self});
  gate_.discard_messages();
  set_role(Candidate{});
  ++counters_.elections;
  timeouts_.on_election_started(now);
  await_election(now);
  // A transfer has stopped the group, so it must not fail only because the vote takes long to store. If the
  // measurement is outdated, the other servers still time out as usual.
  if (const auto write = std::min(timeouts_.last_write(), config_.tuning.write_max);
      transfer && write >= config_.tuning.election_min)
    timer_.extend(2 * write);
  for (const auto& member : configuration().members) {
    if (member.id != config_.self && configuration().is_voter(member.id))
      send(member.id, RequestVote{hard_.term, log_.last(), transfer});
  }
}

// One's own vote counts like any other: once it is on disk.
void Raft::count_own_vote(Instant now) {
  auto* candidate = base::get_if<Candidate>(&role_);
  if (!candidate || !gate_.is_hard_state_durable()) return;
  candidate->granted.insert(config_.self);
  if (is_elected(candidate->granted)) become_leader(now);
}

void Raft::become_leader(Instant now) {
  const auto time =
      std::max(log_clock_floor_.behind(log_.last().term, log_.last_stamp()),
               log_clock_floor_.after_quiescence(now, log_.last(), config_.tuning.clock_drift_ppm));
  Leader leader{.peers = {},
                .clock = LogClock(time, now, config_.tuning.election_min),
                .term_start = log_.last_index().next(),
                .round = Round(0),
                .rounds = {},
                .next_heartbeat = now,
                .transfer = std::nullopt,
                .quiet_since = std::nullopt};
  set_role(std::move(leader));
  ++counters_.elections_won;
  sync_peers(now);
  // Entries of earlier terms are committed only along with one of this term (Raft §5.4.2, §8). The log's very
  // first says who the members are: whoever joins later learns it from there.
  if (configuration().level < config_.level_min) {
    // The members stay the same, so this is safe even while a change is in progress. Every command of the
    // term follows this entry, and every read waits for it.
    auto raised = configuration();
    raised.level = config_.level_min;
    propose_configuration(now, std::move(raised));
  } else if (log_.last_index()) {
    propose(now, Noop{});
  } else {
    propose(now, Configuration(configuration()));
  }
  start_round(now);
}

// Two who ask at once are both granted their pre-votes, and then perhaps neither a majority: one makes room. Not
// for long: it may be the one that can win.
bool Raft::goes_before(Instant now, NodeId other, Position its_last) const {
  const auto* own = base::get_if<PreCandidate>(&role_);
  return own && !own->is_refused && now - own->since < kPreVoteHeadStart && its_last == log_.last() &&
         config_.self < other;
}

void Raft::on(Instant now, NodeId from, const PreVote& m) {
  if (has_left(from)) return send(from, PreVoteRefused{hard_.term, from});
  if (is_outdated_) return send(from, PreVoteRefused{hard_.term});
  if (m.term > hard_.term && is_up_to_date(m.last) && !hears_leader(now) && !goes_before(now, from, m.last)) {
    if (base::holds_alternative<PreCandidate>(role_)) become_follower(now, std::nullopt);
    timer_.yield_to_candidate(now);
    send(from, PreVoteGranted{m.term});
  } else {
    send(from, PreVoteRefused{hard_.term, {}, leader() && hears_leader(now)});
  }
}

void Raft::on(Instant now, NodeId from, const PreVoteGranted& m) {
  auto* candidate = base::get_if<PreCandidate>(&role_);
  if (!candidate || m.term != hard_.term.next() || is_outdated_) return;
  candidate->granted.insert(from);
  if (is_elected(candidate->granted)) start_election(now, false);
}

// The term that it teaches was taken in before.
void Raft::on(Instant now, NodeId, const PreVoteRefused& m) {
  if (auto* candidate = base::get_if<PreCandidate>(&role_)) candidate->is_refused = true;
  if (m.removed != config_.self) return;
  told_that_it_left_ = true;
  if (base::holds_alternative<PreCandidate>(role_)) become_follower(now, std::nullopt);
}

void Raft::on(Instant now, NodeId from, const RequestVote& m) {
  if (m.term < hard_.term || is_outdated_) return send(from, VoteRefused{hard_.term});
  // A term that has its leader elects no other: this candidate's messages are late.
  const bool free = hard_.vote ? *hard_.vote == from : !leader();
  if (!free || !is_up_to_date(m.last)) return send(from, VoteRefused{hard_.term});
  if (!hard_.vote) {
    CHECK(!is_leader());
    hard_.vote = from;
    gate_.mark_hard_state_changed();
    ++counters_.votes_granted;
    become_follower(now, std::nullopt);
    await_election(now);
  }
  send(from, VoteGranted{hard_.term});
}

void Raft::on(Instant now, NodeId from, const VoteGranted& m) {
  if (m.term == hard_.term && hard_.vote == config_.self && !leader()) timeouts_.on_vote(now);
  auto* candidate = base::get_if<Candidate>(&role_);
  if (!candidate || m.term != hard_.term) return;
  candidate->granted.insert(from);
  if (is_elected(candidate->granted)) become_leader(now);
}

void Raft::on(Instant, NodeId, const VoteRefused&) {}

// No pre-vote: the leader has made room (Ongaro §3.10).
void Raft::on(Instant now, NodeId from, const TimeoutNow& m) {
  if (m.term < hard_.term || leader() != from || !may_stand()) return;
  log_clock_floor_.learn(m.term, m.time, log_.last().term);
  start_election(now, true);
}

}  // namespace raft
