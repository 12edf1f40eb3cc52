// Replication and commit: Raft §5.3, §5.4.2; Ongaro §6.2, §10.2.1.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/raft/quorum.hpp"
#include "core/raft/raft.hpp"

namespace raft {
namespace {

std::uint64_t size_of(const Entry& entry) {
  const auto* command = base::get_if<Command>(&entry.payload);
  return 32 + (command ? command->bytes.size() : 0);
}

}  // namespace

void Raft::replicate_all(Instant now) {
  for (auto& [peer, progress] : base::get<Leader>(role_).peers) replicate(now, peer, progress);
}

void Raft::replicate(Instant now, NodeId peer, Progress& progress) {
  if (base::holds_alternative<Installing>(progress.stage())) return send_pieces(now, peer, progress);
  // What comes before it is no longer here: a snapshot is wanted.
  if (!log_.reaches_back_to(progress.next())) return;
  const auto readable = log_.readable_through(known_level(peer));
  while (progress.may_append(readable, config_.tuning))
    progress.on_append_sent(send_append(peer, progress.next(), readable), base::get<Leader>(role_).round);
}

Replicating::Sent Raft::send_append(NodeId peer, Index next, Index readable) {
  const Index previous = next.previous();
  const auto term = log_.term_at(previous);
  CHECK(term);
  Append append{hard_.term, {previous, *term}, commit_, {}};
  Replicating::Sent sent{previous, 0};
  while (sent.last < readable && append.entries.size() < config_.tuning.append_entries_max) {
    const Entry& entry = log_.at(sent.last.next());
    const auto bytes = sent.bytes + size_of(entry);
    if (!append.entries.empty() && bytes > config_.tuning.append_bytes_max) break;
    append.entries.push_back(entry);
    sent = {entry.at.index, bytes};
  }
  ++counters_.appends_sent;
  counters_.append_entries.add(append.entries.size());
  counters_.append_bytes.add(sent.bytes);
  send(peer, std::move(append));
  return sent;
}

void Raft::advance_commit() {
  const auto& leader = base::get<Leader>(role_);
  // The leader is a disk like any other (Ongaro §10.2.1), unless it is on its way out of the cluster.
  const Index reached = reached_by_quorum(configuration(), [&](NodeId id) {
    if (id == config_.self) return log_.durable_index();
    const auto peer = leader.peers.find(id);
    return peer == leader.peers.end() ? Index(0) : peer->second.match();
  });
  // Only entries of its own term are committed by counting (Raft §5.4.2, figure 8).
  if (reached > commit_ && log_.term_at(reached) == hard_.term) commit_ = reached;
}

void Raft::start_round(Instant now) {
  auto& leader = base::get<Leader>(role_);
  leader.round = leader.round.next();
  leader.rounds.emplace_back(leader.round, now);
  leader.next_heartbeat = now + config_.tuning.heartbeat;
  const bool wants_promise = reads_.wants_promises(now);
  const bool may_rest = asks_to_rest(now, leader);
  log_clock_floor_.learn(hard_.term, leader.clock.time(), log_.last().term);
  for (auto& [peer, progress] : leader.peers) {
    progress.on_heartbeat_sent(leader.round);
    Heartbeat heartbeat{hard_.term, leader.round, std::min(commit_, progress.match()), wants_promise,
                        may_rest};
    heartbeat.time = leader.clock.time();
    if (progress.has_lost_entries())
      heartbeat.acknowledged = Position{progress.match(), log_.term_at(progress.match()).value_or(Term())};
    send(peer, heartbeat);
  }
  if (!commit_is_current()) return;
  if (const auto reads = reads_.bind(leader.round, commit_)) counters_.reads_per_round.add(reads);
}

// A leader that no quorum answers may have been replaced: it stops (Ongaro §6.2). So does one whose log a
// quorum can't read: with an entry that raised the level and was never committed it would lead for ever and
// commit nothing.
void Raft::check_quorum(Instant now) {
  const auto& leader = base::get<Leader>(role_);
  const bool heard = is_quorum(configuration(), [&](NodeId id) {
    const auto peer = leader.peers.find(id);
    return id == config_.self ||
           (peer != leader.peers.end() && now - peer->second.heard() < config_.tuning.election_min &&
            !is_too_old(id));
  });
  if (heard) return;
  ++counters_.quorum_lost;
  become_follower(now, std::nullopt);
}

Progress* Raft::answered(Instant now, NodeId from, Term term) {
  auto* leader = base::get_if<Leader>(&role_);
  if (!leader || term != hard_.term) return nullptr;
  const auto peer = leader->peers.find(from);
  if (peer == leader->peers.end()) return nullptr;
  peer->second.on_reply(now);
  return &peer->second;
}

void Raft::on(Instant now, NodeId from, const AppendAccepted& m) {
  Progress* progress = answered(now, from, m.term);
  if (!progress || m.match > log_.last_index()) return;
  progress->on_accepted(m.match);
  if (progress->match() > commit_) advance_commit();
}

void Raft::on(Instant now, NodeId from, const AppendRejected& m) {
  Progress* progress = answered(now, from, m.term);
  if (progress && progress->on_rejected(m, log_)) ++counters_.appends_rejected;
}

void Raft::on(Instant now, NodeId from, const HeartbeatReply& m) {
  Progress* progress = answered(now, from, m.term);
  if (!progress || m.matched > log_.last_index() || m.durable > m.matched) return;
  auto& leader = base::get<Leader>(role_);
  if (!m.round || m.round > leader.round) return;
  note_round_trip(now, m.round);
  if (progress->on_heartbeat_reply(m)) ++counters_.probes_restarted;
  if (progress->match() > commit_) advance_commit();
}

void Raft::note_round_trip(Instant now, Round round) {
  const auto& rounds = base::get<Leader>(role_).rounds;
  const auto at = std::find_if(rounds.begin(), rounds.end(), [&](const auto& r) { return r.first == round; });
  if (at == rounds.end() || now < at->second) return;
  timeouts_.on_round_trip(now - at->second);
  counters_.round_trip_ns.add(static_cast<std::uint64_t>((now - at->second).count()));
}

Round Raft::confirmed_round() const {
  const auto& leader = base::get<Leader>(role_);
  return reached_by_quorum(configuration(), [&](NodeId id) {
    if (id == config_.self) return leader.round;
    const auto peer = leader.peers.find(id);
    return peer == leader.peers.end() ? Round(0) : peer->second.round();
  });
}

// A promise begins when its heartbeat arrives, so it is safe to count from the start of that round. A peer
// promises nothing if that was not requested.
std::optional<Promise> Raft::promise_of_quorum() const {
  const auto& leader = base::get<Leader>(role_);
  if (!commit_is_current() || !configuration().is_voter(config_.self)) return std::nullopt;
  const Round confirmed = confirmed_round();
  const auto newest = std::find_if(leader.rounds.rbegin(), leader.rounds.rend(),
                                   [&](const auto& round) { return round.first <= confirmed; });
  if (newest == leader.rounds.rend()) return std::nullopt;
  const auto own = config_.tuning.election_min;
  const auto promised = reached_by_quorum(configuration(), [&](NodeId id) {
    if (id == config_.self) return own;
    const auto peer = leader.peers.find(id);
    const bool has_replied = peer != leader.peers.end() && peer->second.round() >= confirmed;
    return has_replied ? peer->second.promise() : Duration(0);
  });
  return Promise{newest->second, std::min(own, promised)};
}

// All reads that arrive while a round is under way share the next one (Ongaro §6.4).
void Raft::serve_reads(Instant now) {
  auto& leader = base::get<Leader>(role_);
  if (reads_.needs_round() && commit_is_current() && confirmed_round() == leader.round) start_round(now);
  if (reads_.empty() && leader.rounds.size() < 2) return;
  const Round confirmed = confirmed_round();
  while (leader.rounds.size() > 1 && leader.rounds[1].first <= confirmed) leader.rounds.pop_front();
  reads_.confirm(confirmed, commit_, [&](const PendingRead& read) {
    ++(read.asker ? counters_.reads_for_peers : counters_.reads_by_round);
    finish_read(read, read.index);
  });
}

void Raft::on(Instant, NodeId from, const ReadIndex& m) {
  const bool is_current = is_leader() && m.term == hard_.term;
  if (!is_current || !reads_.add_for_peer(from, m.read, log_time()))
    send(from, ReadIndexAnswer{hard_.term, m.read, std::nullopt});
}

// A leader that steps down continues its own clock, as of the last time at which it certainly led. If it was
// paused, a newer leader's clock is ahead. Until an entry of its term is committed, a server with later
// stamps may still be elected.
void Raft::remember_log_clock(Instant now) {
  const auto& leader = base::get<Leader>(role_);
  const auto& [round, started] = leader.rounds.front();
  const Term led = log_.last().term;
  log_clock_floor_.learn(led, leader.clock.time(), led);
  if (commit_is_current() && round <= confirmed_round())
    log_clock_.learn(now, leader.clock.time(), started, led);
}

}  // namespace raft
