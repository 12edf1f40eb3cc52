// The requests that change and describe the Raft groups, those between groups, and their replies.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/identity.hpp"
#include "core/api/keys.hpp"
#include "core/api/policy.hpp"
#include "core/base/variant.hpp"

namespace lock {

// Adds Raft groups without names, through the log of the first group. The reply comes when they work.
struct AddGroup {
  Identity by = {};
  std::uint32_t count = 1;
  std::vector<base::NodeId> servers = {};  // The leader lists the candidates, in ascending order.
  std::string why = {};                    // for the audit trail
  std::uint64_t request = 0;               // A random number, by which a repetition is recognized; 0: none.
  bool operator==(const AddGroup&) const = default;
  using Replies = OneOf<struct GroupAdded>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{11, "add_group", base::kLevelSecond};
  FIELDS(by, count, servers, why, IGNORABLE_SINCE(3, request));
};
struct GroupAdded {
  base::GroupId group;  // the last of them
  bool operator==(const GroupAdded&) const = default;
  static constexpr base::Tag kTag{48, "group_added", base::kLevelSecond};
  FIELDS(group);
};

// Moves names to a group, together with the names that are held or waited for with one of them.
//
// As a command, it exports one step's worth of the names at once. As an operator's request, it gets
// NamesMoved when all names have moved; it becomes a StartMove.
struct MoveNames {
  KeyRange names;  // as scoped() writes them
  base::GroupId to;
  Identity by = {};
  std::vector<std::string> also = {};  // Further single names, as many as fit into the step.
  bool idle_only = false;              // Of `names.first` and `also`, the names in use stay.
  bool operator==(const MoveNames&) const = default;
  using Replies = OneOf<struct NamesMoved>;
  static constexpr Traits kTraits{.needs_leader = true, .exports_names = true};
  static constexpr base::Tag kTag{12, "move_names", base::kLevelSecond};
  FIELDS(names, to, by, SINCE(3, also, idle_only));
};
struct NamesMoved {
  bool all = true;                            // Otherwise more names remain to be moved.
  std::vector<base::GroupId> elsewhere = {};  // other groups that may have some of the names
  bool operator==(const NamesMoved&) const = default;
  static constexpr base::Tag kTag{49, "names_moved", base::kLevelSecond};
  FIELDS(all, elsewhere);
};

// Assigns a group to these servers, which are in ascending order.
struct PlaceReplicas {
  base::GroupId group;
  std::vector<base::NodeId> servers;
  std::uint64_t version = 0;  // Replicas::version must still be this; 0: any
  bool operator==(const PlaceReplicas&) const = default;
  static constexpr base::Tag kTag{1, "place_replicas"};
  FIELDS(group, servers, version);
};
// The group has committed the members of this Replicas::version. No client sends it.
struct ReplicasPlaced {
  base::GroupId group;
  std::uint64_t version = 0;
  bool operator==(const ReplicasPlaced&) const = default;
  static constexpr base::Tag kTag{2, "replicas_placed"};
  FIELDS(group, version);
};
// Replaces the fields of the PlacementPolicy that are given.
struct SetPlacementPolicy {
  std::optional<bool> is_manual = {};
  std::optional<std::uint32_t> replicas = {};
  std::optional<std::uint32_t> groups_max = {};
  std::optional<std::uint32_t> split_above = {};
  std::optional<std::uint32_t> merge_below = {};
  std::optional<Millis> split_after = {};
  std::optional<Millis> merge_after = {};
  std::optional<Millis> replace_after = {};
  std::optional<bool> splits_keys = {};
  std::optional<std::uint32_t> split_size = {};
  bool operator==(const SetPlacementPolicy&) const = default;
  static constexpr base::Tag kTag{3, "set_placement_policy"};
  FIELDS(is_manual, replicas, groups_max, split_above, merge_below, split_after, merge_after, replace_after,
         SINCE(3, splits_keys, split_size));
};
// Adds an operation in another group to the audit trail. It is refused if the group does not exist.
struct Announce {
  base::GroupId group;
  std::string what;
  bool operator==(const Announce&) const = default;
  static constexpr base::Tag kTag{4, "announce"};
  FIELDS(group, what);
};
// Records a move in the map, or joins an equal one. The reply is NamesMoved when the move has ended.
struct StartMove {
  KeyRange names;
  base::GroupId to;
  std::optional<base::GroupId> from = {};  // nullopt: all groups that own some of the names
  bool operator==(const StartMove&) const = default;
  static constexpr base::Tag kTag{5, "start_move", base::kLevelThird};
  FIELDS(names, to, from);
};
// The names stay where they are, unless their group has begun to switch them.
struct AbortMove {
  std::uint64_t move = 0;
  bool operator==(const AbortMove&) const = default;
  static constexpr base::Tag kTag{6, "abort_move", base::kLevelThird};
  FIELDS(move);
};
// Removes all groups but the first, which must own all names. The reply comes when they are gone.
struct RemoveGroups {
  bool operator==(const RemoveGroups&) const = default;
  static constexpr base::Tag kTag{7, "remove_groups", base::kLevelThird};
};
using MapChange = base::Variant<PlaceReplicas, ReplicasPlaced, SetPlacementPolicy, Announce, StartMove,
                                AbortMove, RemoveGroups>;
// Changes the map, through the log of the first group. A retry has no further effect.
struct ChangeMap {
  MapChange change;
  std::string why = {};  // for the audit trail
  Identity by = {};
  bool operator==(const ChangeMap&) const = default;
  using Replies = OneOf<struct MapChanged, struct NamesMoved>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{16, "change_map", base::kLevelSecond};
  FIELDS(change, why, by);
};
struct MapChanged {
  bool operator==(const MapChanged&) const = default;
  static constexpr base::Tag kTag{54, "map_changed", base::kLevelSecond};
};

// Returns the cluster's Raft groups as this server knows them.
struct GetGroups {
  bool only_leaders = false;  // The reply has only ids, servers and leaders, and needs no permission.
  bool operator==(const GetGroups&) const = default;
  using Replies = OneOf<struct Groups>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{12, "get_groups", base::kLevelSecond};
  FIELDS(IGNORABLE_SINCE(4, only_leaders));
};
// Controls how a cluster places, splits and merges its groups automatically.
struct PlacementPolicy {
  bool is_manual = false;
  std::uint32_t replicas = 0;          // servers per group; 0: all voters of the first group
  std::uint32_t groups_max = 1;        // groups that own names; 1: nothing is split or merged
  std::uint32_t split_above = 10'000;  // requests per second
  std::uint32_t merge_below = 100;
  Millis split_after{10'000};
  Millis merge_after{600'000};
  Millis replace_after{300'000};  // how long a server may be silent
  bool splits_keys = false;       // An automatic split may divide the keys.
  std::uint32_t split_size = 0;   // A group with more names and keys is split; 0: no limit.
  bool operator==(const PlacementPolicy&) const = default;
  FIELDS(is_manual, replicas, groups_max, split_above, merge_below, split_after, merge_after, replace_after,
         IGNORABLE_SINCE(3, splits_keys, split_size));
};
struct GroupView {
  base::GroupId id;
  std::string leader;                      // its address; empty: unknown
  std::vector<KeyRange> names;             // in order
  std::uint64_t sessions = 0;              // that it owns
  std::uint64_t locks = 0;                 // names that are held or waited for
  std::uint64_t records = 0;               // and keys
  std::vector<base::NodeId> servers = {};  // the voters, in ascending order
  bool operator==(const GroupView&) const = default;
  FIELDS(id, leader, names, sessions, locks, records, servers);
};
struct MoveView {
  std::uint64_t id = 0;
  KeyRange names;
  std::optional<base::GroupId> from;  // nullopt: the move is waiting for an earlier one
  base::GroupId to;
  std::string phase;           // waiting, copying, switching, cleaning or aborting
  std::uint64_t copied = 0;    // the records and keys that `from` has sent
  std::uint64_t progress = 0;  // changes with every step, in any phase
  bool operator==(const MoveView&) const = default;
  FIELDS(id, names, from, to, phase, copied, IGNORABLE_SINCE(4, progress));
};
struct Groups {
  std::vector<GroupView> groups;
  std::uint64_t version = 0;  // of the map
  PlacementPolicy placement_policy = {};
  // the groups that are moving, with their new servers
  std::map<base::GroupId, std::vector<base::NodeId>> moving = {};
  std::vector<MoveView> moves = {};
  bool operator==(const Groups&) const = default;
  static constexpr base::Tag kTag{53, "groups", base::kLevelSecond};
  FIELDS(groups, version, placement_policy, moving, IGNORABLE_SINCE(3, moves));
};
// Returns the reply to GetGroups::only_leaders.
inline Groups leaders_of(const Groups& all) {
  Groups part;
  for (const auto& group : all.groups)
    part.groups.push_back({.id = group.id, .leader = group.leader, .names = {}, .servers = group.servers});
  return part;
}

// Between servers: the request had no effect, and `group` knows more about the name. If that is the group
// that replies, it lacks the session, which must be registered there.
struct Elsewhere {
  base::GroupId group;
  std::string name = {};
  bool operator==(const Elsewhere&) const = default;
  static constexpr base::Tag kTag{50, "elsewhere", base::kLevelSecond};
  FIELDS(group, name);
};

// Asks a session's owning group to register it in the group `to`. The reply is SessionRegistered when that is
// done, or SessionExpired.
struct RegisterSession {
  SessionId session;
  base::GroupId to;
  bool operator==(const RegisterSession&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{13, "register_session", base::kLevelSecond};
  FIELDS(session, to);
};
struct SessionRegistered {
  bool operator==(const SessionRegistered&) const = default;
  static constexpr base::Tag kTag{51, "visit_begun", base::kLevelSecond};
};

struct GroupMessage;
// Applies the messages of another group, except those that were applied before.
struct ReceiveMessages {
  base::GroupId from;
  std::uint64_t first = 0;  // The messages are numbered consecutively from this.
  std::vector<std::shared_ptr<const GroupMessage>> messages;
  bool operator==(const ReceiveMessages&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{14, "receive_messages", base::kLevelSecond};
  FIELDS(from, first, messages);
};
struct MessagesReceived {
  std::uint64_t through = 0;
  bool operator==(const MessagesReceived&) const = default;
  static constexpr base::Tag kTag{52, "letters_taken", base::kLevelSecond};
  FIELDS(through);
};
// Removes delivered messages from the outbox.
struct AcknowledgeMessages {
  base::GroupId to;
  std::uint64_t through = 0;
  bool operator==(const AcknowledgeMessages&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{15, "acknowledge_messages", base::kLevelSecond};
  FIELDS(to, through);
};

// Takes the next step of a recorded move or of kRemovalOfGroups, if one is due. The group's leader proposes
// it.
struct ContinueMove {
  std::uint64_t move = 0;
  std::optional<Refused> failure = {};  // ends the move instead
  bool operator==(const ContinueMove&) const = default;
  static constexpr Traits kTraits{.needs_leader = true, .exports_names = true};
  static constexpr base::Tag kTag{18, "continue_move", base::kLevelThird};
  FIELDS(move, failure);
};
// Makes the numbers of all later audit entries of the group higher than this.
struct RaiseAuditFloor {
  std::uint64_t floor = 0;
  bool operator==(const RaiseAuditFloor&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{19, "raise_audit_floor", base::kLevelThird};
  FIELDS(floor);
};
// What the other groups together use of each cluster-wide quota, by its pattern.
struct SetUsageElsewhere {
  std::map<std::string, Usage> usage;
  bool operator==(const SetUsageElsewhere&) const = default;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{20, "set_usage_elsewhere", base::kLevelThird};
  FIELDS(usage);
};

}  // namespace lock
