// What servers say to each other. Every message carries its sender's term.
#pragma once

#include <optional>
#include <vector>

#include "core/base/fields.hpp"
#include "core/base/variant.hpp"
#include "core/raft/types.hpp"

namespace raft {

// "Would you vote for me in `term`?", asked before the term is entered (Ongaro §9.6).
struct PreVote {
  Term term;  // the one the sender would enter
  Position last;
  bool operator==(const PreVote&) const = default;
  static constexpr base::Tag kTag{1, "pre_vote"};
  FIELDS(term, last);
};
struct PreVoteGranted {
  Term term;  // as asked
  bool operator==(const PreVoteGranted&) const = default;
  static constexpr base::Tag kTag{2, "pre_vote_granted"};
  FIELDS(term);
};
struct PreVoteRefused {
  Term term;            // the refuser's own: it teaches a sender that lags behind
  NodeId removed = {};  // the sender, where it is known to have left for good: it need not ask again
  bool hears_leader = false;  // Only health reports use this.
  bool operator==(const PreVoteRefused&) const = default;
  static constexpr base::Tag kTag{3, "pre_vote_refused"};
  FIELDS(term, removed, IGNORABLE_SINCE(4, hears_leader));
};

// Raft §5.2, §5.4.1.
struct RequestVote {
  Term term;
  Position last;
  // The leader asked for this election: whoever hears it doesn't mind (Ongaro §3.10, §4.2.3).
  bool transfer = false;
  bool operator==(const RequestVote&) const = default;
  static constexpr base::Tag kTag{4, "request_vote"};
  FIELDS(term, last, transfer);
};
struct VoteGranted {
  Term term;
  bool operator==(const VoteGranted&) const = default;
  static constexpr base::Tag kTag{5, "vote_granted"};
  FIELDS(term);
};
struct VoteRefused {
  Term term;
  bool operator==(const VoteRefused&) const = default;
  static constexpr base::Tag kTag{6, "vote_refused"};
  FIELDS(term);
};

// Raft §5.3. Never empty but as a probe for the place where the logs part.
struct Append {
  Term term;
  Position previous;
  Index commit;
  std::vector<Entry> entries;
  bool operator==(const Append&) const = default;
  static constexpr base::Tag kTag{7, "append"};
  FIELDS(term, previous, commit, entries);
};
// Everything up to `match` agrees with the leader's log and is durable.
struct AppendAccepted {
  Term term;
  Index match;
  bool operator==(const AppendAccepted&) const = default;
  static constexpr base::Tag kTag{8, "append_accepted"};
  FIELDS(term, match);
};
// The entry before the request's was not there, or had another term.
struct AppendRejected {
  Term term;
  Index previous;  // of the request that is refused; 0: it was of an older term
  Position hint;   // the refuser's last entry at or before `previous` whose term is at most the request's
  bool operator==(const AppendRejected&) const = default;
  static constexpr base::Tag kTag{9, "append_rejected"};
  FIELDS(term, previous, hint);
};

struct Heartbeat {
  Term term;
  Round round;
  Index commit;  // at most what the receiver is known to match
  // Leases rest on the answer. A frame of level 1 doesn't say, and its leader may serve them.
  bool wants_promise = true;
  // Whoever has the whole log is to wait for no other heartbeat.
  bool may_rest = false;
  // The last entry that the receiver has acknowledged, if it seems to have lost that entry. The term is 0 if
  // the leader's log no longer has the entry.
  std::optional<Position> acknowledged = {};
  std::optional<LogTime> time = {};  // the log clock, from which the next leader continues
  bool operator==(const Heartbeat&) const = default;
  static constexpr base::Tag kTag{10, "heartbeat"};
  FIELDS(term, round, commit, IGNORABLE_SINCE(2, wants_promise, may_rest),
         IGNORABLE_SINCE(4, acknowledged, time));
};
// Answered at once, whatever the disk does.
struct HeartbeatReply {
  Term term;
  Round round;    // 0: the heartbeat was of an older term
  Index matched;  // agrees with the leader's log, perhaps not yet durable
  Index durable;  // agrees with the leader's log and is durable; at most `matched`
  // For so long from now on this server elects nobody else; 0: it promises nothing.
  std::uint32_t promise_ms = 0;
  bool disk_is_full = false;  // has no room for a larger state
  bool rests = false;         // it will
  // The sender's server is not caught up. Only the first group sets this.
  bool is_catching_up = false;
  bool operator==(const HeartbeatReply&) const = default;
  static constexpr base::Tag kTag{11, "heartbeat_reply"};
  FIELDS(term, round, matched, durable, IGNORABLE_SINCE(2, promise_ms, disk_is_full, rests),
         IGNORABLE_SINCE(3, is_catching_up));
};

// A piece of a snapshot (Raft §7), sent ahead of the answers within a window.
struct InstallSnapshot {
  Term term;
  SnapshotMeta meta;
  std::uint64_t number = 0;
  bool last = false;
  base::Bytes bytes;
  bool operator==(const InstallSnapshot&) const = default;
  static constexpr base::Tag kTag{12, "install_snapshot"};
  FIELDS(term, meta, number, last, bytes);
};
// Every piece before `next` has arrived; 0: this snapshot's beginning isn't there. The last piece is answered
// by AppendAccepted. `snapshot` 0/0: the piece was of an older term.
struct PieceAccepted {
  Term term;
  Position snapshot;
  std::uint64_t next = 0;
  bool operator==(const PieceAccepted&) const = default;
  static constexpr base::Tag kTag{13, "piece_accepted"};
  FIELDS(term, snapshot, next);
};

// Stand for election at once (Ongaro §3.10).
struct TimeoutNow {
  Term term;
  std::optional<LogTime> time = {};  // as in Heartbeat
  bool operator==(const TimeoutNow&) const = default;
  static constexpr base::Tag kTag{14, "timeout_now"};
  FIELDS(term, IGNORABLE_SINCE(4, time));
};

// A follower's read: up to where must be applied before it is answered? (Ongaro §6.4)
struct ReadIndex {
  Term term;
  ReadId read;
  bool operator==(const ReadIndex&) const = default;
  static constexpr base::Tag kTag{15, "read_index"};
  FIELDS(term, read);
};
struct ReadIndexAnswer {
  Term term;
  ReadId read;
  std::optional<Index> index;  // nothing: the sender doesn't lead, or stopped leading
  // The log clock when the request arrived. Empty if there is no index.
  std::optional<LogTime> time = {};
  bool operator==(const ReadIndexAnswer&) const = default;
  static constexpr base::Tag kTag{16, "read_index_answer"};
  FIELDS(term, read, index, IGNORABLE_SINCE(2, time));
};

using Message = base::Variant<PreVote, PreVoteGranted, PreVoteRefused, RequestVote, VoteGranted, VoteRefused,
                              Append, AppendAccepted, AppendRejected, Heartbeat, HeartbeatReply,
                              InstallSnapshot, PieceAccepted, TimeoutNow, ReadIndex, ReadIndexAnswer>;

Term term_of(const Message& message);
const char* name_of(const Message& message);

}  // namespace raft

extern template struct base::VariantOperations<raft::Message>;
