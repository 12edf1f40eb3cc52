// The map of a cluster: the servers of each Raft group, the names of each group, and the policy by which the
// cluster changes both. It is part of the first group's state, so every server has it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/groups.hpp"
#include "core/api/places.hpp"
#include "core/api/types.hpp"
#include "core/base/fields.hpp"
#include "core/base/level.hpp"
#include "core/base/result.hpp"

namespace lock {

using base::NodeId;

// A replica is a group's member on one server and has its own id. A server that leaves a group forgets its
// log and votes there, so it returns as a different member. The lower bits of the id are the server's. In the
// first group a member's id equals its server's.
inline constexpr std::uint64_t kServerNumbers = std::uint64_t{1} << 16;
constexpr NodeId server_of(GroupId group, NodeId replica) {
  return group ? NodeId(replica.value % kServerNumbers) : replica;
}
// The largest number of voters in one group.
inline constexpr std::size_t kVotersMax = 9;

// The last restore or recovery of a cluster at level 3 or later. Both members are 0 if there was none.
struct Epoch {
  Revision floor;  // All later revisions and audit numbers are higher. Lower ones may be of lost writes.
  LogTime began;
  bool operator==(const Epoch&) const = default;
  FIELDS(floor, began);

  // Returns whether a client that knows the revision `seen` may have seen a write that is lost.
  bool went_back(Revision seen, Revision current) const { return current < seen && seen <= floor; }
};

// Every founder derives the same initial state from this, whenever it learns of the group.
struct Founding {
  std::vector<NodeId> founders;
  LogTime stamp;
  base::Level level = base::kLevelFirst;
  std::optional<LogTime> grace_until;  // the end of the grace period after a forced recovery
  std::uint64_t audit = 0;             // Its audit entries have higher numbers.
  Epoch epoch = {};
  bool operator==(const Founding&) const = default;
  FIELDS(founders, stamp, level, grace_until, IGNORABLE_SINCE(3, audit, epoch));
};

// The replicas of any group but the first.
struct Replicas {
  std::vector<NodeId> wanted;   // ascending
  std::vector<NodeId> leaving;  // their servers keep them until the group has removed them
  NodeId last_id;               // the highest id assigned so far
  std::uint64_t version = 0;    // the map's version when `wanted` last changed
  bool is_placed = true;        // the group's members are the wanted ones
  Founding founding;
  bool operator==(const Replicas&) const = default;
  FIELDS(wanted, leaving, last_id, version, is_placed, founding);

  // Returns the wanted or leaving replica on that server, or 0.
  NodeId on(NodeId server) const;
  // Returns the servers of the wanted replicas in ascending order.
  std::vector<NodeId> servers() const;
};

PlacementPolicy changed_policy(const PlacementPolicy& now, const SetPlacementPolicy& change);
// Refuses an invalid policy.
Checked<> check(const PlacementPolicy& placement_policy);

// Records which group last reported importing each name. The reports are inter-group messages and can
// overtake one another, so of two imports of a name the later one has the higher count of moves. A group that
// exported a name knows its destination, so a stale directory costs only a forwarded request.
class Directory {
 public:
  struct Arrival {
    GroupId group;
    std::uint64_t moves = 0;
    bool operator==(const Arrival&) const = default;
    FIELDS(group, moves);
  };
  // The layout is that of Places::Pieces.
  using Pieces = std::map<std::string, Arrival, std::less<>>;
  struct Range {
    KeyRange names;
    GroupId group;
    bool operator==(const Range&) const = default;
  };

  Directory() : Directory(Pieces{{"", {}}}) {}
  explicit Directory(Pieces pieces);

  GroupId at(std::string_view name) const;
  // Returns the piece that contains the name.
  Range range_at(std::string_view name) const;
  std::set<GroupId> groups_of(const KeyRange& names) const;
  Arrival last_arrival_in(const KeyRange& names) const;
  // Returns the ranges in order. Adjacent ranges belong to different groups.
  std::vector<Range> ranges() const;
  void note(const KeyRange& names, Arrival arrival);
  // Returns an upper bound of the encoded size.
  std::uint64_t bytes() const { return bytes_; }

  const Pieces& pieces() const { return pieces_; }
  bool operator==(const Directory&) const = default;
  // These stand in for FIELDS, because reading has to recompute `bytes_`.
  void fields(auto& archive) const { archive(pieces_); }
  void fields(auto& archive) {
    archive(pieces_);
    *this = Directory(std::move(pieces_));
  }

 private:
  Pieces pieces_;
  std::uint64_t bytes_ = 0;
};

// A move that the map records until it has ended. The groups that own its names take turns.
struct RecordedMove {
  std::uint64_t id = 0;
  StartMove request;
  std::vector<GroupId> sources = {};  // The last one is moving its names. Empty: the move is waiting.
  bool is_aborted = false;
  bool operator==(const RecordedMove&) const = default;
  FIELDS(id, request, sources, is_aborted);
};

// The reply to an AddGroup, kept for its repetitions.
struct Addition {
  std::uint64_t request = 0;
  GroupId last;
  bool operator==(const Addition&) const = default;
  FIELDS(request, last);
};

struct GroupMap {
  std::uint64_t version = 0;           // rises with every change
  std::uint64_t replicas_version = 0;  // as of the last change of `groups`
  std::map<GroupId, Replicas> groups;
  Directory directory;
  PlacementPolicy placement_policy;
  std::vector<RecordedMove> moves = {};  // oldest first
  std::uint64_t last_move = 0;
  // A boundary among the keys was requested. Otherwise keys in two groups are in the middle of a move.
  bool has_split_keys = false;
  bool is_removing_groups = false;
  std::vector<Addition> additions = {};  // the most recent ones
  bool operator==(const GroupMap&) const = default;
  FIELDS(version, replicas_version, groups, directory, placement_policy,
         IGNORABLE_SINCE(3, moves, last_move, has_split_keys, is_removing_groups, additions));
};

// The part of the map that a client caches: the server that serves these names without forwarding.
struct Location {
  KeyRange names;
  std::string server;         // its address
  std::uint64_t version = 0;  // the map's version
  bool operator==(const Location&) const = default;
  FIELDS(names, server, version);
};

// Returns how many replicas are wanted on each of these servers.
std::map<NodeId, std::size_t> count_replicas(const GroupMap& map, const std::vector<NodeId>& servers);
// Returns the audit text of a move. `from` is nullopt for a move from any group.
std::string describe_move(const KeyRange& names, std::optional<GroupId> from, GroupId to);
// Returns a text such as "1, 2, 5".
std::string list_of(const std::vector<NodeId>& servers);

}  // namespace lock
