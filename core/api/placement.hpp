// What the state machine of a Raft group knows about the other groups of its cluster. The state machine of a
// one-group cluster has none of this.
//
// Groups communicate by inter-group messages. A message stays in its sender's state until the receiver has
// it. The receiver applies each message once, in the order of sending.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/api/group_map.hpp"
#include "core/api/places.hpp"
#include "core/api/policy.hpp"
#include "core/api/positions.hpp"
#include "core/api/types.hpp"
#include "core/api/used_names.hpp"
#include "core/base/fields.hpp"

namespace lock {

struct GroupMessage;

// The largest number of groups in a cluster.
inline constexpr std::uint64_t kGroups = 1'024;
static_assert(kNoGroup.value >= kGroups);

// The first group numbers its sessions below kSessionsOfFirst, as in a one-group cluster. Above that, each
// other group has kSessionsOfOther numbers.
inline constexpr std::uint64_t kSessionsOfFirst = std::uint64_t{1} << 52;
inline constexpr std::uint64_t kSessionsOfOther = std::uint64_t{1} << 42;

// Returns the owning group, which opened the session, keeps it alive and reports its end. In every other
// group the session is a remote session.
constexpr GroupId owning_group_of(SessionId id) {
  if (id.value < kSessionsOfFirst) return GroupId(0);
  return GroupId((id.value - kSessionsOfFirst) / kSessionsOfOther + 1);
}
constexpr SessionId before_first_session_of(GroupId group) {
  return group ? SessionId(kSessionsOfFirst + (group.value - 1) * kSessionsOfOther) : SessionId(0);
}
// Replaces an ended session in a request. It has no owning group, so any group refuses it.
inline constexpr SessionId kSessionOfNoGroup = before_first_session_of(GroupId(kGroups));

// The unacknowledged messages to one other group.
struct Outbox {
  std::uint64_t last = 0;                                    // the number of the newest message
  std::vector<std::shared_ptr<const GroupMessage>> waiting;  // ends with number `last`
  bool operator==(const Outbox&) const = default;
  FIELDS(last, waiting);
};

// Identifies a message that was put into an outbox.
struct SentMessage {
  GroupId to;
  std::uint64_t number = 0;
  bool operator==(const SentMessage&) const = default;
};

// Takes the place of the id of a move for the removal of groups (state/shards/retirement.hpp).
inline constexpr std::uint64_t kRemovalOfGroups = ~std::uint64_t{0};

// A group's part in a recorded move (state/shards/transfers.hpp).
struct Transfer {
  enum class Phase : std::uint8_t { copying = 1, switching, cleaning, receiving };
  friend constexpr Phase max_value(Phase) { return Phase::receiving; }

  KeyRange names;
  GroupId next;  // is told when this part has ended: the destination, or the first group
  Phase phase = Phase::copying;
  std::optional<Refused> failure = {};
  bool is_source = false;          // Only the source uses the following members.
  RangeSet unsent = {};            // The destination has no current copy of these names.
  std::string cursor = {};         // The current pass over `unsent` continues here.
  std::uint32_t passes = 0;        // that are complete
  std::uint64_t copied = 0;        // records and keys
  std::uint64_t last_message = 0;  // The next step waits until this one is acknowledged.
  std::uint64_t steps = 0;         // Both groups count them from level 4.
  bool operator==(const Transfer&) const = default;
  FIELDS(names, next, phase, failure, is_source, unsent, cursor, passes, copied, last_message,
         IGNORABLE_SINCE(4, steps));

  // Returns whether this is a source that has not switched any name yet.
  bool can_abort() const { return phase == Phase::copying || (phase == Phase::switching && cursor.empty()); }
};

// A session that has ended while another group may still have an active copy
// (state/sessions/ended_sessions.hpp). The lists are ascending.
struct EndedSession {
  std::vector<GroupId> groups;            // to which this one has exported the session or reported its end
  UsedNames used = {};                    // The end is reported before one of these names moves.
  std::vector<GroupId> informed = {};     // have been sent a report with all of `used`
  std::vector<GroupId> unconfirmed = {};  // have been sent an active copy, and have not confirmed its end
  std::optional<GroupId> asked_by = {};   // the group whose request for a confirmation came first
  bool was_closed = false;                // Otherwise it has expired.
  bool operator==(const EndedSession&) const = default;
  // A backup may be written at a lower level.
  FIELDS(groups, IGNORABLE_SINCE(4, used, informed, unconfirmed, asked_by, was_closed));
};

// The sessions whose EndedSession has been removed recently. Both lists are ascending.
struct ForgottenSessions {
  std::vector<SessionId> newer;
  std::vector<SessionId> older;
  LogTime newer_since;
  bool operator==(const ForgottenSessions&) const = default;
  FIELDS(newer, older, newer_since);
};

struct Placement {
  GroupId self;
  GroupId last;   // the newest group; only the first group knows of all
  Places places;  // a name's group, or the group to which it was exported, which knows more
  std::map<GroupId, std::uint64_t> received = {};  // the number of each sender's last message
  std::map<GroupId, Outbox> outboxes = {};
  // The groups up to this one, except the first, no longer exist: they were removed, or merged by a restore
  // or a recovery. Their numbers are not reused, because session ids contain them.
  GroupId gone = {};
  // This count exceeds that of every group from which names were imported, and rises with each export.
  std::uint64_t moves = 0;
  bool knows_rules = false;  // any group but the first imports no names until this is set
  GroupMap map = {};         // kept by the first group only
  // All groups were added at level 3 or later (state/parts/numbering.hpp). Otherwise each gives out one
  // number in kGroups.
  bool has_dense_lanes = false;
  // The group has had a part of the keys since level 2, where another group could write copies of them. A
  // write now could not be ordered against such a copy, so none is applied until the move is complete.
  bool has_torn_keys = false;
  std::map<std::uint64_t, Transfer> transfers = {};  // by the id of their move
  std::map<SessionId, EndedSession> ended_sessions = {};
  std::map<std::string, Usage> usage_elsewhere = {};  // of the cluster-wide quotas
  bool is_retired = false;                            // The group serves no more requests.
  // Set while the group is handing everything over: the number of the last audit entry that it has sent.
  std::optional<std::uint64_t> retiring = {};
  ForgottenSessions forgotten = {};
  bool operator==(const Placement&) const = default;
  FIELDS(self, last, places, received, outboxes, gone, moves, knows_rules, map,
         IGNORABLE_SINCE(3, has_dense_lanes, has_torn_keys, transfers, ended_sessions, usage_elsewhere,
                         is_retired),
         IGNORABLE_SINCE(4, retiring, forgotten));

  bool is_gone(GroupId group) const { return group && group <= gone; }
  // The first group owns the sessions of the groups up to `gone`.
  GroupId owning_group(SessionId id) const {
    return owning_group_of(id) > gone ? owning_group_of(id) : GroupId(0);
  }
};

}  // namespace lock
