// The messages between the Raft groups of one cluster (core/api/placement.hpp).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/placement.hpp"
#include "core/api/policy.hpp"
#include "core/base/fields.hpp"
#include "core/base/variant.hpp"
#include "core/state/types/audit_record.hpp"
#include "core/state/types/hold.hpp"
#include "core/state/types/record.hpp"
#include "core/state/types/session.hpp"

namespace lock {

// The whole state of some names, with the sessions involved in them. Times are by the sender's clock.
struct ExportedState {
  LogTime stamp;
  // The sender's latest token and revision. None of these names has had a higher one.
  Token token;
  Revision revision;
  std::map<SessionId, Session> sessions;
  std::map<Token, Hold> holds;
  std::map<Token, Block> blocks;
  std::map<std::string, RecordState> records;
  std::map<std::string, KeyState> keys;
  std::uint64_t audit = 0;  // the sender's last audit number; the receiver continues above it
  std::map<std::string, Job> jobs = {};
  std::map<std::string, PoolMember> members = {};
  // The receiver then takes the message only at that level, because its log would drop fields of the rows.
  bool is_of_fourth_level = false;
  bool is_of_fifth_level = false;
  bool is_of_sixth_level = false;
  FIELDS(stamp, token, revision, sessions, holds, blocks, records, keys, audit, SINCE(3, jobs, members),
         SINCE(4, is_of_fourth_level), SINCE(5, is_of_fifth_level), SPARSE_SINCE(6, is_of_sixth_level));
};

// The receiver owns these names from now on. Without names, the message registers a session that is about to
// send a request to the receiver.
struct RangeExported {
  std::vector<KeyRange> names;
  ExportedState part;
  std::uint64_t moves = 0;            // the sender's Placement::moves
  std::vector<KeyRange> copied = {};  // The receiver's copies of these names are current.
  static constexpr base::Tag kTag{1, "range_exported"};
  FIELDS(names, part, moves, SINCE(3, copied));
};
// These are the messages of a recorded move, in their order (state/shards/transfers.hpp).
struct MoveStarted {
  std::uint64_t move = 0;
  KeyRange names;
  GroupId to;
  static constexpr base::Tag kTag{6, "move_started", base::kLevelThird};
  FIELDS(move, names, to);
};
struct RangeCopied {
  std::uint64_t move = 0;
  KeyRange names;                // of the whole move
  std::vector<KeyRange> ranges;  // The records and keys of `part` replace all copies in these ranges.
  ExportedState part;
  static constexpr base::Tag kTag{7, "range_copied", base::kLevelThird};
  FIELDS(move, names, ranges, part);
};
struct MoveAborted {
  std::uint64_t move = 0;
  static constexpr base::Tag kTag{8, "move_aborted", base::kLevelThird};
  FIELDS(move);
};
// The source sends nothing more.
struct CopiesEnded {
  std::uint64_t move = 0;
  std::optional<Refused> failure;
  static constexpr base::Tag kTag{9, "copies_ended", base::kLevelThird};
  FIELDS(move, failure);
};
// Reports to the first group that one source's part of the move has ended.
struct MoveEnded {
  std::uint64_t move = 0;
  std::optional<Refused> failure;
  static constexpr base::Tag kTag{10, "move_ended", base::kLevelThird};
  FIELDS(move, failure);
};
// These remove an empty group (state/shards/retirement.hpp).
struct RetireGroup {
  static constexpr base::Tag kTag{11, "retire_group", base::kLevelThird};
};
struct GroupRetired {
  GroupId group;
  ExportedState part;  // sessions and counters
  std::map<std::uint64_t, AuditRecord> audit;
  bool is_last = false;  // Otherwise more sessions or audit entries follow.
  static constexpr base::Tag kTag{12, "group_retired", base::kLevelThird};
  FIELDS(group, part, audit, is_last);
};
// Reports an import to the first group, for its directory.
struct RangeImported {
  std::vector<KeyRange> names;
  GroupId at;
  std::uint64_t moves = 0;
  static constexpr base::Tag kTag{5, "range_imported"};
  FIELDS(names, at, moves);
};
// Reports the end of a session before names move, or asks for its confirmation
// (state/sessions/ended_sessions.hpp).
struct SessionEnding {
  SessionId session;
  bool expired = false;
  UsedNames used = no_names();
  std::optional<GroupId> confirm_to = {};  // the sender, if it asks for a confirmation
  static constexpr base::Tag kTag{14, "session_ending", base::kLevelFourth};
  FIELDS(session, expired, used, confirm_to);
};
struct SessionEndConfirmed {
  SessionId session;
  GroupId by;
  static constexpr base::Tag kTag{15, "session_end_confirmed", base::kLevelFourth};
  FIELDS(session, by);
};
// A session has ended, and the receiver need not remember it. Its owning group receives this if the session
// has expired in another group.
struct RemoteSessionEnded {
  SessionId session;
  bool expired = false;
  static constexpr base::Tag kTag{2, "remote_session_ended"};
  FIELDS(session, expired);
};
// Reports to a session's owning group that the sender has exported the session to group `to`.
struct RemoteSessionMoved {
  SessionId session;
  GroupId to;
  static constexpr base::Tag kTag{3, "remote_session_moved"};
  FIELDS(session, to);
};
// Carries the cluster's limits and access policy from the first group.
struct RulesChanged {
  LogTime stamp;  // the clock to which the expiry of access keys refers
  std::vector<Setting> settings;
  Policy::State policy;
  GroupId last;  // the newest group
  static constexpr base::Tag kTag{4, "rules_changed"};
  FIELDS(stamp, settings, policy, last);
};
// An operator has ended the grace period in the first group.
struct GracePeriodEnded {
  static constexpr base::Tag kTag{13, "grace_period_ended", base::kLevelThird};
};

struct GroupMessage {
  base::Variant<RangeExported, RemoteSessionEnded, RemoteSessionMoved, RulesChanged, RangeImported,
                MoveStarted, RangeCopied, MoveAborted, CopiesEnded, MoveEnded, RetireGroup, GroupRetired,
                GracePeriodEnded, SessionEnding, SessionEndConfirmed>
      what;
  FIELDS(what);
};

inline bool carries_rules(const std::shared_ptr<const GroupMessage>& message) {
  return base::holds_alternative<RulesChanged>(message->what);
}

}  // namespace lock
