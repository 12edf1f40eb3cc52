// Consensus, without I/O (Ongaro and Ousterhout, "In search of an understandable consensus algorithm",
// extended version: "Raft"; Ongaro's dissertation: "Ongaro"). Values in, values out: copyable, comparable by
// its parts. README.md shows the caller's loop.
//
// Order of durability is data: a message leaves flush() only once the writes it vouches for were reported
// durable, so messages and writes of one Output may be carried out in any order.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/raft/counters.hpp"
#include "core/raft/election_timer.hpp"
#include "core/raft/image.hpp"
#include "core/raft/log.hpp"
#include "core/raft/message.hpp"
#include "core/raft/read_queue.hpp"
#include "core/raft/role.hpp"
#include "core/raft/snapshot_receiver.hpp"
#include "core/raft/timeouts.hpp"
#include "core/raft/types.hpp"
#include "core/raft/write_gate.hpp"

namespace raft {

// The read may be served once everything up to `index` is applied.
struct ReadReady {
  ReadId id;
  Index index;
};

struct Output {
  std::optional<Write> write;
  std::vector<Send> sends;
  std::vector<ReadReady> reads_ready;
  // Leadership was lost, or the leader: whether these would have been right is unknown.
  std::vector<ReadId> reads_failed;
};

// How a read learns that no newer leader has answered it already.
enum class ReadBy : std::uint8_t {
  round,  // a round of heartbeats that began after the read was asked (Ongaro §6.4)
  lease,  // the last such round is so recent that no other server can have been elected since (Ongaro
          // §6.4.1); rests on the bound on clock drift. Where no lease holds: by a round
};

// Names every member of a server, to tell two apart (sim/explore).
struct Anatomy;

class Raft {
 public:
  // Starts as a follower; an intact log and hard state are the caller's word. The seed is another at every
  // start: reads are told by it from those of before.
  Raft(Config config, Recovered recovered, Instant now);

  void receive(Instant now, NodeId from, const Message& message);
  // Time has passed; call when deadline() is reached (earlier or later is harmless).
  void tick(Instant now);
  // The connection to a peer has ended. Where that is the leader it may have died: whether others hear it is asked
  // soon, unless it was promised that nobody else is elected.
  void lose_touch(Instant now, NodeId peer);
  // Bulk data between this server and the peer is arriving slowly, so the peer is alive, and heartbeats or
  // their replies wait behind that data. This postpones timeouts. It confirms no read and refuses no vote.
  void on_backlog(Instant now, NodeId peer);
  // Write `id` and all before it are on disk.
  void durable(Instant now, WriteId id);

  // Whether propose() may be called: this server leads, and isn't handing leadership over.
  bool takes_proposals() const;
  // Appends to the log as leader. Stamped with the log clock at `now`.
  Position propose(Instant now, Payload payload);
  // As a leader: its clock goes on.
  void observe(Instant now);
  // Whether nothing but Raft itself may have to do with this group, and it may fall silent; see rests().
  void let_rest(bool may_rest) { host_.may_rest = may_rest; }
  // From now on this server doesn't lead, nor stands for election: it can't apply what is committed.
  void abstain() { abstains_ = true; }
  // An outdated server has lost entries that it had acknowledged, and possibly votes. It abstains, grants
  // no vote and takes no entry. A heartbeat can prove that state. The caller must not start the server
  // under its id again.
  void set_outdated() { is_outdated_ = abstains_ = true; }
  bool is_outdated() const { return is_outdated_; }
  // A linearizable read (Ongaro §6.4): answered by a later flush. At a follower the leader is asked. Only
  // while leader() is known.
  ReadId read(Instant now, ReadBy by = ReadBy::round);
  // From now on reads are answered once this entry of the leader's is committed, too; 0: none.
  void read_behind(Index index) { reads_.set_floor(index); }

  // Starts a change of the cluster's members (Raft §6); it is done when the configuration that is in force is
  // committed and not joint. Refused where there is an obstacle: this server doesn't lead, a
  // change is under way, no entry of this term is committed yet (Ongaro §4.1 and its erratum of 2015), who
  // would vote doesn't answer or lags, or as changed() says.
  base::Result<base::Done, Obstacle> change(Instant now, const Change& change);
  std::optional<Obstacle> obstacle(Instant now, const Change& change) const;
  // A new leader's first round may still be answered by some: until then it can't know who is alive. Over
  // within Tuning::election_min.
  bool awaits_first_answers(Instant now) const;
  bool change_is_under_way() const;
  // As change(): from this entry on the log is of that level. Every member must know it.
  base::Status raise(Instant now, base::Level level);
  // The highest level that a peer has said it knows, on a connection that still lives. Nothing was said: it
  // is taken for Config::level_min. No entry and no snapshot of a higher one is sent to it.
  void set_known_level(NodeId peer, std::optional<base::Level> level);
  base::Level known_level(NodeId peer) const;
  // Hands leadership to another voter that answers; 0: to the one that is furthest (see successor()). Its
  // outcome is seen in leader(). In one line, why not.
  base::Result<base::Done, Obstacle> transfer(Instant now, NodeId to);
  std::optional<NodeId> transfer_target() const;

  // A peer lags behind the log: call offer_snapshot() before the next flush.
  bool wants_snapshot() const;
  // The state as of `applied`, frozen.
  void offer_snapshot(Instant now, Index applied, std::shared_ptr<const Image> image);
  // A piece that came in since the last call, in order; the caller must take each before the next input.
  // After the last: install_snapshot() where the whole is sound, refuse_snapshot() where not.
  std::optional<ArrivedPiece> take_piece() { return receiver_.take(); }
  void install_snapshot();
  void refuse_snapshot();
  bool receives_snapshot() const { return receiver_.snapshot() != nullptr; }

  // This server's own state as of `at`, in pieces from number 0, for its disk. With `completes` the log
  // forgets what lies before `keep_from`, at most what the snapshot stands for. Not while
  // receives_snapshot().
  void save_piece(std::uint64_t number, base::Bytes bytes);
  void save_last_piece(std::uint64_t number, base::Bytes bytes, Index at, Index keep_from);

  // Told to leaders: this server's disk has no room for a larger state.
  void tell_disk(bool is_full) { host_.disk_is_full = is_full; }
  // Replies to heartbeats report whether this server is caught up.
  void set_catching_up(bool is_catching_up) { host_.is_catching_up = is_catching_up; }
  bool is_catching_up() const { return host_.is_catching_up; }

  Output flush(Instant now);

  // When tick() is due at the latest; base::kNever while it rests.
  Instant deadline() const;

  NodeId self() const { return config_.self; }
  const Config& config() const { return config_; }
  // The one in force: the newest in the log, committed or not.
  const Configuration& configuration() const { return log_.configuration(); }
  Term term() const { return hard_.term; }
  std::optional<NodeId> vote() const { return hard_.vote; }
  Index commit() const { return commit_; }
  const Log& log() const { return log_; }
  const Role& role() const { return role_; }
  const ReadQueue& reads() const { return reads_; }
  const SnapshotReceiver& receiver() const { return receiver_; }
  const Counters& counters() const { return counters_; }
  const Timeouts& timeouts() const { return timeouts_; }
  // Whether it is known for certain to be no member any more: by the log, or since another said so.
  bool knows_that_it_left() const { return told_that_it_left_ || has_left(config_.self); }
  // No heartbeat is sent, or waited for: the caller has to know whether the leader's server lives, and to say
  // lose_touch() where it doesn't answer any more.
  bool rests() const;
  bool is_leader() const { return base::holds_alternative<Leader>(role_); }
  // The leader of this term as far as known; itself included.
  std::optional<NodeId> leader() const;
  // Whether leader() has been heard of so lately that others may be sent there.
  bool is_in_touch(Instant now) const;
  // The log clock at the last input; only while is_leader().
  LogTime log_time() const;
  // A time that the log clock hasn't passed, by what leaders have told: little more than it shows where the
  // last read was lately. Nothing: none was answered since this server started.
  std::optional<LogTime> log_time_at_most(Instant now) const { return log_clock_.at(now); }
  // The leader has committed an entry of its own term: its commit index is the cluster's.
  bool commit_is_current() const;
  // Returns the cluster's commit index as the leader has last reported it, which may be beyond this log.
  // Returns nullopt until this log has a committed entry of that leader, and while a snapshot arrives.
  std::optional<Index> cluster_commit() const;
  // Writes that were handed out and are not durable; messages that wait for them.
  std::size_t writes_under_way() const { return gate_.writes_under_way(); }
  // For how long the disk has been at the oldest of them.
  Duration write_age(Instant now) const { return gate_.write_age(now); }
  std::size_t sends_held() const { return gate_.messages_held(); }

 private:
  friend struct Anatomy;

  // raft.cpp
  void enter_term(HardState state);
  void step_down(Instant now, Term term, std::optional<NodeId> leader);
  void set_role(Role role);
  void become_follower(Instant now, std::optional<NodeId> leader);
  void finish_read(const PendingRead& read, std::optional<Index> index);
  void send(NodeId to, Message message) { gate_.send(to, std::move(message)); }

  // election.cpp
  bool hears_leader(Instant now) const;
  void await_election(Instant now);
  bool is_up_to_date(Position last) const;
  bool is_elected(const std::set<NodeId>& granted) const;
  Handicap handicap() const;
  bool may_stand() const;
  bool has_left(NodeId id) const;
  void ask_whether_removed();
  void start_pre_vote(Instant now);
  void start_election(Instant now, bool transfer);
  void become_leader(Instant now);
  void count_own_vote(Instant now);
  bool goes_before(Instant now, NodeId other, Position its_last) const;
  void on(Instant now, NodeId from, const PreVote& m);
  void on(Instant now, NodeId from, const PreVoteGranted& m);
  void on(Instant now, NodeId from, const PreVoteRefused& m);
  void on(Instant now, NodeId from, const RequestVote& m);
  void on(Instant now, NodeId from, const VoteGranted& m);
  void on(Instant now, NodeId from, const VoteRefused& m);
  void on(Instant now, NodeId from, const TimeoutNow& m);

  // follower.cpp
  Follower* follow(Instant now, NodeId leader);
  void forget_needless_snapshot();
  bool take_entry(const Entry& entry, const Follower& follower);
  void on(Instant now, NodeId from, const Append& m);
  void on(Instant now, NodeId from, const Heartbeat& m);
  void expire_reads(Instant now);
  void on(Instant now, NodeId from, const ReadIndexAnswer& m);

  // levels.cpp
  // Whether the peer's program knows every entry that there is.
  bool reads_log_to_its_end(NodeId peer) const;
  // Whether it has said that it doesn't: who hasn't said anything yet soon will.
  bool is_too_old(NodeId peer) const;

  // quiescence.cpp
  bool has_the_whole_log(const Follower& follower) const;
  void follow_rest(Instant now);
  bool asks_to_rest(Instant now, const Leader& leader) const;
  void wake(Instant now);

  // leader.cpp
  void replicate_all(Instant now);
  void replicate(Instant now, NodeId peer, Progress& progress);
  Replicating::Sent send_append(NodeId peer, Index next, Index readable);
  void advance_commit();
  void start_round(Instant now);
  void note_round_trip(Instant now, Round round);
  void check_quorum(Instant now);
  Progress* answered(Instant now, NodeId from, Term term);
  void on(Instant now, NodeId from, const AppendAccepted& m);
  void on(Instant now, NodeId from, const AppendRejected& m);
  void on(Instant now, NodeId from, const HeartbeatReply& m);
  Round confirmed_round() const;
  std::optional<Promise> promise_of_quorum() const;
  void serve_reads(Instant now);
  void remember_log_clock(Instant now);
  void on(Instant now, NodeId from, const ReadIndex& m);

  // membership.cpp
  void sync_peers(Instant now);
  void meet(Instant now, NodeId peer);
  void part_with_leavers(Instant now);
  void follow_change(Instant now);
  void promote_learners(Instant now);
  std::optional<Obstacle> lag_of_quorum(Instant now, const Configuration& after) const;
  bool answers(Instant now, NodeId id) const;
  // Answers, and lacks at most so many committed entries.
  bool has_caught_up(Instant now, NodeId id, std::uint64_t within) const;
  Obstacle why_no_vote(Instant now, NodeId id) const;
  void propose_configuration(Instant now, Configuration configuration);
  void follow_transfer(Instant now);
  NodeId successor(Instant now) const;

  // snapshots.cpp
  bool wants_snapshot(NodeId peer, const Progress& progress) const;
  void send_pieces(Instant now, NodeId peer, Progress& progress);
  void on(Instant now, NodeId from, const InstallSnapshot& m);
  void on(Instant now, NodeId from, const PieceAccepted& m);

  // What the caller has reported about its server.
  struct HostState {
    bool may_rest = false;
    bool disk_is_full = false;
    bool is_catching_up = false;
  };

  // The state of figure 2. A leader's next and match indexes are in its role.
  HardState hard_;
  Log log_;
  Index commit_;
  Role role_;

  Config config_;
  HostState host_;
  bool told_that_it_left_ = false;
  bool abstains_ = false;
  bool is_outdated_ = false;
  std::map<NodeId, base::Level> known_levels_;  // of peers that have said it

  WriteGate gate_;
  ReadQueue reads_;
  SnapshotReceiver receiver_;
  ElectionTimer timer_;
  Timeouts timeouts_;
  LogClockBound log_clock_;  // of others; a leader has its own
  LogClockFloor log_clock_floor_;

  Output output_;
  Counters counters_;
};

}  // namespace raft
