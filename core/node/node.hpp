// One server: Raft, the state machine it feeds, and the requests that wait for either. Pure: a value in, a
// value out.
#pragma once

#include <concepts>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/api/identity.hpp"
#include "core/base/histogram.hpp"
#include "core/base/variant.hpp"
#include "core/node/writes/epoch.hpp"
#include "core/node/rates.hpp"
#include "core/node/step/ticket.hpp"
#include "core/node/reads/watch.hpp"
#include "core/raft/raft.hpp"
#include "core/state/machine.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

using base::Instant;
using base::NodeId;

// When a server takes a snapshot of its own state, so that its log can be forgotten.
struct SnapshotPolicy {
  // After so many applied entries, or so many bytes of them, since the last one.
  std::uint64_t entries = 100'000;
  std::uint64_t bytes = 32u << 20;
  // Where the last snapshot has more bytes, both bounds are as many times higher: else a busy cluster with a
  // million records would write them down every few seconds. A server that starts takes about as long for
  // such a log as for such a snapshot.
  std::uint64_t light_bytes = 64u << 20;
  // What is kept of the log behind it, for followers that are slow: whichever is less.
  std::uint64_t keep_entries = 10'000;
  std::uint64_t keep_bytes = 8u << 20;
  std::size_t piece_bytes = 128u << 10;
  // Beside a whole snapshot: for the log until it is written, and what the store's files need themselves.
  std::uint64_t spare_bytes = 32u << 20;
};

struct Config {
  raft::Config raft;
  base::ClusterId cluster;
  // The highest that this program knows; an earlier one in simulations of older programs.
  base::Level newest_level = base::kLevelNewest;
  // The cluster's level rises only when an operator says so, as long as this server is a member.
  bool holds_level = false;
  // Of any but the first `raft.self` is the number of a replica, and nothing is sent while there is nothing
  // to do: raft::Raft::rests().
  base::GroupId group;
  lock::Limits limits;
  SnapshotPolicy snapshots;
};

// What a server finds on its disk: `machine` is the snapshot's state.
struct Recovered {
  raft::Recovered raft;
  lock::Machine machine;
  std::uint64_t snapshot_bytes = 0;
};
// Reads the snapshot's pieces; an error where they are not what this program, or an older one, has written.
base::Result<Recovered> recovered(raft::Recovered raft, const lock::Limits& limits,
                                  base::Level newest = base::kLevelNewest);

// What the program of another server is, as it says itself.
struct Announcement {
  base::Level newest = base::kLevelFirst;
  bool holds_level = false;
  std::string version;
  bool operator==(const Announcement&) const = default;
};

struct Received {
  NodeId from;
  raft::Message message;
};
struct Submitted {
  Ticket ticket;
  lock::Request request;
  lock::Consistency consistency = lock::Consistency::linearizable;
  lock::Identity by = {};
};
// Nobody waits for this ticket any more.
struct Abandoned {
  Ticket ticket;
};
// It stands while the connection lives on which messages go to that peer; its end is told by nothing.
struct Announced {
  NodeId peer;
  std::optional<Announcement> announcement;
};
// That server says nothing any more, though the connection to it may still be there. Only told of whoever
// leads a group that rests.
struct Silent {
  NodeId peer;
};
// By how much the store's files can still grow.
struct DiskRoom {
  std::uint64_t bytes;
};
struct TimerFired {};
struct Durable {
  raft::WriteId write;
};
// That group has taken in the letters up to this number; nullopt if it couldn't be asked.
struct MessagesDelivered {
  base::GroupId to;
  std::optional<std::uint64_t> through;
};
// To a group but the first: the members that the map wants it to have.
struct WantedMembers {
  std::vector<raft::Member> members;  // by id
  NodeId last_id;
  std::uint64_t version = 0;  // as lock::Replicas has it
  base::Level level = {};     // that the first group has committed, and this one is to follow
  bool operator==(const WantedMembers&) const = default;
};
using Input = base::Variant<Received, Submitted, Abandoned, Announced, Silent, DiskRoom, TimerFired, Durable,
                            MessagesDelivered, WantedMembers>;

struct Response {
  Ticket ticket;
  lock::Reply reply;
};

// For logs, metrics and the simulator's triggers.
struct BecameLeader {
  raft::Term term;
};
struct SteppedDown {
  raft::Term term;  // the one it led
};
// A configuration has come into force, committed or not.
struct Reconfigured {
  raft::Configuration configuration;
};
// From now on the log is of another level, committed or not.
struct LevelChanged {
  base::Level level;
};
// This server is no member any more, and that is committed.
struct Removed {};
// A member's program knows no level as high as the cluster's: it gets no entry until it is replaced.
struct PeerTooOld {
  NodeId peer;
  std::string version;
  base::Level knows;
  base::Level needed;
};
// A log entry or a snapshot chunk is larger than that server's program reads, and is not sent.
struct MessageTooLarge {
  NodeId server;
  std::uint64_t bytes = 0;
  std::uint64_t bytes_max = 0;
};
// A member lacks what it had acknowledged to this leader.
struct PeerForgot {
  NodeId peer;
};
// A committed entry says something that this program doesn't know: it applies nothing more, and answers no
// question, until it is replaced by a newer one.
struct Halted {
  raft::Index at;
  std::string why;
};
struct SnapshotSaved {
  raft::SnapshotMeta meta;
  std::uint64_t bytes = 0;
};
struct SnapshotInstalled {
  raft::SnapshotMeta meta;
};
// A leader sent one that can't be read.
struct SnapshotRefused {
  std::string why;
};
// These members' disks have no room for a larger state; of none: all have again.
struct DisksFull {
  std::vector<NodeId> members;
};
// The disk has been at one write for longer than Tuning::write_max. A leader hands over where another
// answers.
struct DiskStalled {
  base::Duration since;
  bool leads = false;
};
// It has done that write.
struct DiskResumed {};
using Note = base::Variant<DisksFull, BecameLeader, SteppedDown, Reconfigured, LevelChanged, Removed,
                           PeerTooOld, MessageTooLarge, PeerForgot, Halted, SnapshotSaved, SnapshotInstalled,
                           SnapshotRefused, DiskStalled, DiskResumed, lock::Event>;

// To be asked of that group's leader, and answered by MessagesDelivered.
struct Mail {
  base::GroupId to;
  lock::ReceiveMessages messages;
};
// A member that may have replicas of the other groups.
struct Candidate {
  NodeId server;
  base::Duration silent_for{0};
  bool operator==(const Candidate&) const = default;
};

struct Effects {
  std::optional<raft::Write> write;
  std::vector<raft::Send> sends;
  std::vector<Response> responses;
  std::vector<Note> notes;
  std::vector<Mail> mail;
  // Who belongs to the cluster from now on; where that has changed, and in the first step.
  std::optional<raft::Configuration> members;
  Instant wake_at;  // step with TimerFired then, at the latest
};

// What a node has done since it started, beside Raft's own counters.
struct Counters {
  std::uint64_t entries_applied = 0;
  std::uint64_t commands_applied = 0;
  std::uint64_t steps_that_left_a_backlog = 0;
  std::uint64_t answers = 0;
  std::uint64_t redirections = 0;
  std::uint64_t queries_linearizable = 0;
  std::uint64_t queries_lease = 0;
  std::uint64_t queries_stale = 0;
  std::uint64_t clock_readings = 0;  // asked of leaders for want of another read
  std::uint64_t watch_messages = 0;
  std::uint64_t watch_resets = 0;    // of these
  std::uint64_t waits_answered = 0;  // since the record changed
  std::uint64_t put_off = 0;         // requests over a quota
  std::uint64_t snapshots_saved = 0;
  std::uint64_t snapshot_bytes = 0;  // of the one on the disk
  base::Histogram batch_commands;    // of one entry
  base::Histogram step_inputs;
};

class Node {
 public:
  // Replays nothing: what was committed behind the snapshot is learnt again from the cluster.
  Node(Config config, Recovered recovered, Instant now);

  // All commands among the inputs share one log entry, all writes one Write. Sends, responses and the write
  // of one Effects may be carried out in any order, the writes of successive steps in theirs.
  Effects step(Instant now, std::span<const Input> inputs);

  const raft::Raft& raft() const { return raft_; }
  const lock::Machine& machine() const { return machine_; }
  raft::Index applied() const { return applied_; }
  const Counters& counters() const { return counters_; }
  // Requests whose answers are under way, those included that nobody waits for any more; not those that stand
  // until something changes. A leak where it stays above none though the cluster is well.
  std::size_t answers_owed() const;
  // Everything there is to count and to measure of this server.
  std::vector<lock::Metric> metrics() const;
  // Of the first group's leader. Whoever is about to be removed is none of them, nor who doesn't vote unless
  // the map asks for a number of replicas.
  std::vector<Candidate> candidates(Instant now) const;
  // Whether a change of the members waits for groups to leave a server.
  bool drains() const;
  // Of another group's leader: the WantedMembers::version whose members are committed; 0: none.
  std::uint64_t placed() const;

 private:
  // Where the answers to the commands of an entry go, by place in it.
  struct Proposal {
    raft::Term term;
    std::vector<Ticket> tickets;
  };
  // A query that waits for its read to be confirmed.
  struct Reading {
    Ticket ticket;
    lock::Identity by;
    // Or of a command that the log can't say yet: whether that is still so.
    base::Variant<lock::Query, base::Level> query;
  };
  using Asked = std::pair<lock::SessionId, lock::Sequence>;
  struct Asking {
    Ticket ticket;
    lock::Identity by;
    lock::Admin request;
    Instant since;  // when it came
    bool begun = false;
    bool drains = false;  // nothing else is in the way of a removal but the groups on those servers
  };
  // This server's own state on its way to its disk.
  struct Saving {
    lock::Image image;
    raft::Index at;
    std::uint64_t number = 0;  // of the next piece
    std::string cursor;
    std::uint64_t bytes = 0;
  };
  // A client's, told on from where it has come.
  struct Backup {
    raft::SnapshotMeta meta;
    lock::Image image;
    Instant asked;  // for the last piece
    bool may_make_room = false;  // for a new one, where there are too many
  };
  // All of it handed out: done when the write is durable.
  struct Saved {
    raft::WriteId write;
    raft::SnapshotMeta meta;
    std::uint64_t bytes = 0;
  };

  // node.cpp
  void take(const Submitted& submitted);
  std::optional<lock::Refused> refuse_opener(const Submitted& submitted) const;
  std::optional<lock::Busy> refuse_over_rate(const Submitted& submitted);
  void serve(Instant now);
  bool gathers() const;
  void propose_batch(Instant now, std::size_t begin, std::size_t end);
  bool guards_level_2() const;
  // Whether may_propose() can judge the batch only when more of the log is applied.
  bool awaits_applied_state() const;
  void propose_screened(Instant now);
  bool may_propose(Ticket ticket, const lock::Command& command);
  void propose_tick(Instant now);
  void follow_leadership();
  void follow_members();
  void follow_forgetful();
  void refuse_batch();
  Instant wake_at(Instant now) const;
  bool is_idle() const;
  // The stamp at which a tick of the log clock is due; nothing while none is needed.
  std::optional<base::LogTime> tick_due() const;

  // apply.cpp
  void apply_committed();
  std::size_t apply(const raft::Entry& entry);
  void halt(std::string why);
  void answer_queued(const Asked& asked, const lock::Reply& reply);
  void deliver(lock::Answer& answer, const Proposal* proposal, const std::vector<lock::Command>& commands);
  void take_note(lock::Event event);

  // queries.cpp
  void start_reads(Instant now);
  void read_clock(Instant now);
  void finish_reads(const raft::Output& output);
  void answer_applied();
  // `is_confirmed`: everything is applied here that any server had told when it was asked.
  void answer(const Reading& reading, bool is_confirmed);
  void answer(Ticket ticket, const lock::Identity& by, const lock::Query& query, bool is_confirmed);
  std::optional<lock::Refused> refuse(const lock::Identity& by, const lock::Query& query) const;
  lock::NameView view(const lock::GetStatus& query, const lock::Identity& by) const;
  void answer(Ticket ticket, base::Level needed);
  // By which ages and times left are told: never too much left.
  base::LogTime read_time() const;
  void abandon(Ticket ticket);

  // standing.cpp
  void wait(Ticket ticket, const lock::Identity& by, const lock::WaitStatus& wait);
  void answer_waits(const std::string& name);
  void stand(Ticket ticket, const lock::Identity& by, const lock::Watch& watch, bool is_confirmed);
  void tell_watches();
  lock::Reset reset_of(const std::string& name, const lock::Identity& by) const;
  // Whoever may not see any more what he waits for or watches is told so.
  void judge_standing();
  void bounce_waits();
  void bounce_watches();
  lock::Reply redirection();
  lock::Health health() const;
  void respond(Ticket ticket, lock::Reply reply);

  // snapshots.cpp
  void receive(Instant now, const Received& received);
  void install(const raft::SnapshotMeta& meta, lock::Machine machine);
  void tell_of_snapshot();
  bool snapshot_is_due() const;
  void start_saving();
  void save_piece();
  void saved(raft::WriteId durable);
  void stop_saving();
  void discard(lock::Machine machine);
  void shed_some();
  raft::Index keep_from() const;
  void offer_snapshot(Instant now);

  // room.cpp
  void follow_room(Instant now);
  std::vector<NodeId> full_disks(Instant now) const;

  // backups.cpp
  lock::Reply backup(const lock::GetBackup& query);
  void forget_backups();
  bool forget_a_backup();

  // admin.cpp
  void serve_admin(Instant now);
  bool serve(Instant now, Asking& asking);
  bool begin(Instant now, Asking& asking, const raft::Change& change, lock::Millis patience);
  bool serve(Instant now, Asking& asking, const lock::AddMember& request);
  bool serve(Instant now, Asking& asking, const lock::ChangeMembers& request);
  bool serve(Instant now, Asking& asking, const lock::TransferLeadership& request);
  bool serve(Instant now, Asking& asking, const lock::TakeSnapshot& request);
  bool serve(Instant now, Asking& asking, const lock::GetMembers& request);
  bool serve(Instant now, Asking& asking, const lock::GetMetrics& request);
  // From here on it is a command like any other: its answer comes when it is applied.
  template <std::convertible_to<lock::Command> Request>
  bool serve(Instant, Asking& asking, Request request) {
    request.by = asking.by;
    batch_.push_back(std::move(request));
    batch_tickets_.push_back(asking.ticket);
    return true;
  }
  bool serve(Instant now, Asking& asking, const lock::RaiseLevel& request);
  std::optional<lock::Refused> refuse(const Asking& asking) const;

  // groups.cpp
  void take(const MessagesDelivered& arrived);
  void note_letters(const std::vector<base::GroupId>& to);
  bool may_send_letters() const;
  void send_letters(Instant now);
  bool have_arrived(const std::vector<lock::SentMessage>& posted) const;
  void tell_withheld();
  // Who waits for what names have taken along is to ask there.
  void send_after(const std::vector<lock::KeyRange>& names);
  // Blocking queries about names that another group owns now.
  void redirect_standing();
  std::optional<lock::Elsewhere> elsewhere(const lock::Query& query) const;

  // replicas.cpp
  void follow_wanted_members(Instant now);
  raft::Change change_towards(const WantedMembers& wanted) const;
  bool serve(Instant now, Asking& asking, const lock::AddGroup& request);
  bool serve(Instant now, Asking& asking, const lock::ChangeMap& request);
  bool can_place() const;
  void propose_placing(const Asking& asking, lock::Command command);
  std::optional<lock::Refused> replicas_in_the_way(const std::vector<NodeId>& leaving) const;

  // stalled_disk.cpp
  void follow_stall(Instant now);

  // levels.cpp
  void take(const Announced& announced);
  // That every member has said it knows; 0: somebody has said nothing.
  base::Level common_level() const;
  std::vector<NodeId> level_held_by() const;
  base::Level wanted_level() const;
  void follow_level(Instant now);
  // Returns true if the command needs a higher level than the log has.
  bool set_aside_later_level(Ticket ticket, const lock::Command& command);

  Config config_;
  raft::Raft raft_;
  lock::Machine machine_;
  raft::Index applied_;
  std::optional<raft::Term> leads_;             // as of the last step
  std::optional<raft::Configuration> members_;  // as last told
  bool removed_ = false;
  std::map<NodeId, Announcement> announced_;
  std::set<NodeId> forgetful_;  // told of in this term
  bool halted_ = false;
  std::optional<Instant> disk_stalled_;  // while it is: when leadership was last offered to another
  Counters counters_;
  Instant now_;  // of the present step
  // A follower's last read: its term, and when.
  std::optional<std::pair<raft::Term, Instant>> clock_asked_;
  std::pair<base::LogTime, Instant> stamp_seen_;  // the machine's stamp, and when it was first seen here

  // What arrived in this step; commands and their tickets may have to wait: for the entry that is
  // under way (gathers()), or the end of a transfer.
  std::vector<lock::Command> batch_;
  std::vector<Ticket> batch_tickets_;
  std::map<lock::Consistency, std::vector<Reading>> new_reads_;
  std::vector<Ticket> health_asked_;
  std::vector<Response> turned_away_;  // told behind all inputs: whoever leaves among them isn't
  Effects effects_;

  Rates rates_;  // of requests, by quota
  CounterPacer pacer_;

  // What waits while this server leads.
  std::map<raft::Index, Proposal> proposals_;
  std::map<Asked, std::vector<Ticket>> queued_;  // Acquires in a queue, by whoever asked for them
  // Of the groups for which there are letters.
  struct Mailing {
    std::uint64_t arrived = 0;
    std::optional<Instant> again;  // they are on their way until then
    bool is_current = false;       // `arrived` is from a reply to the last thing that was sent
  };
  std::map<base::GroupId, Mailing> mailings_;
  // Answers that are true only once letters have arrived.
  struct Withheld {
    Ticket ticket;
    lock::Reply reply;
    std::vector<lock::SentMessage> until;
  };
  std::vector<Withheld> withheld_;
  std::optional<WantedMembers> wanted_;
  // The last entry that puts a group on a server; nothing: its command is still in batch_.
  std::optional<raft::Index> placing_ = raft::Index(0);
  // What waits on any server.
  std::map<raft::ReadId, std::vector<Reading>> reads_;
  std::map<raft::Index, std::vector<Reading>> confirmed_;  // until so much is applied
  struct Waiter {
    lock::Identity by;
    lock::WaitStatus wait;
  };
  std::map<std::string, std::map<Ticket, Waiter>> awaited_;  // by name
  Watches watches_;
  // Where a ticket stands: in queued_, awaited_ or watches_.
  struct Awaiting {
    std::string name;
  };
  struct Watching {
    std::string name;
    lock::Identity by;
  };
  std::map<Ticket, base::Variant<Asked, Awaiting, Watching>> standing_;
  std::vector<Asking> admin_;
  bool installed_ = false;  // a snapshot, in this step
  std::set<Ticket> gone_;   // abandoned while an answer was under way

  // Snapshots.
  std::uint64_t applied_bytes_ = 0;                                 // since the last one
  std::uint64_t room_ = std::numeric_limits<std::uint64_t>::max();  // on the disk
  bool disk_is_full_ = false;
  std::vector<NodeId> full_disks_;            // as last noted
  std::optional<raft::Position> disks_told_;  // the entry that says so, until it is applied
  std::optional<Saving> saving_;
  std::optional<Saved> saved_;
  std::optional<lock::ImageReader> arriving_;
  std::uint64_t arriving_bytes_ = 0;
  std::map<std::uint64_t, Backup> backups_;  // by entry
  // What is over and may be large, taken apart a little in each step.
  std::vector<lock::Machine> discarded_;
};

}  // namespace node
