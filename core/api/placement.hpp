// What the machine of a Raft group knows of the other groups of its cluster. A machine that is alone knows
// nothing of any.
//
// What groups have to tell each other they write: a letter is part of the state of its sender until its
// receiver has it, and is taken in once, in the order in which they were written.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "core/api/group_map.hpp"
#include "core/api/places.hpp"
#include "core/api/positions.hpp"
#include "core/api/types.hpp"
#include "core/base/fields.hpp"

namespace lock {

struct GroupMessage;

// The most that a cluster has.
inline constexpr std::uint64_t kGroups = 1'024;
static_assert(kNoGroup.value >= kGroups);

// Below this the first group numbers its sessions, as it did alone; behind it each of the others has so many.
inline constexpr std::uint64_t kSessionsOfFirst = std::uint64_t{1} << 52;
inline constexpr std::uint64_t kSessionsOfOther = std::uint64_t{1} << 42;

// The group that has opened a session keeps it alive, and says when it is over. To all others it is a guest.
constexpr GroupId home_of(SessionId id) {
  if (id.value < kSessionsOfFirst) return GroupId(0);
  return GroupId((id.value - kSessionsOfFirst) / kSessionsOfOther + 1);
}
constexpr SessionId before_first_session_of(GroupId group) {
  return group ? SessionId(kSessionsOfFirst + (group.value - 1) * kSessionsOfOther) : SessionId(0);
}
// Stands in a request for a session that is over. It has no home to ask, so any group refuses it.
inline constexpr SessionId kSessionOfNoGroup = before_first_session_of(GroupId(kGroups));

// To one other group.
struct Outbox {
  std::uint64_t last = 0;                                    // the number of the newest
  std::vector<std::shared_ptr<const GroupMessage>> waiting;  // up to it
  bool operator==(const Outbox&) const = default;
  FIELDS(last, waiting);
};

// A letter that was written.
struct SentMessage {
  GroupId to;
  std::uint64_t number = 0;
  bool operator==(const SentMessage&) const = default;
};

struct Placement {
  GroupId self;
  GroupId last;   // that was made; only the first group knows of all
  Places places;  // where a name is, or was when it left: that group knows more
  std::map<GroupId, std::uint64_t> received = {};  // the last letter of each
  std::map<GroupId, Outbox> outboxes = {};
  // Groups up to this one, but the first, are no more: the cluster goes on from what one server had of them
  // (uniting.hpp). Their numbers aren't given again, since they are in those of sessions.
  GroupId gone = {};
  // Above that of every group from which names have come here, and one more with each that leave.
  std::uint64_t moves = 0;
  bool knows_rules = false;  // of a group but the first: before that it takes no names
  GroupMap map = {};         // of the first group
  // All groups were added at level 3 or later (numbering.hpp). Otherwise each gives out one number in
  // kGroups.
  bool has_dense_lanes = false;
  // The group has had a part of the keys since level 2, where another group could write copies of them. A
  // write now could not be ordered against such a copy, so none is applied until the move is complete.
  bool has_torn_keys = false;
  bool operator==(const Placement&) const = default;
  FIELDS(self, last, places, received, outboxes, gone, moves, knows_rules, map,
         IGNORABLE_SINCE(3, has_dense_lanes, has_torn_keys));

  // The first group has taken over the sessions of those that are gone.
  GroupId home(SessionId id) const { return home_of(id) > gone ? home_of(id) : GroupId(0); }
};

}  // namespace lock
