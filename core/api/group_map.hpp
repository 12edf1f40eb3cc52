// The map of a cluster: on which servers each Raft group is, which group has which names, and how far the
// cluster may change that by itself. Part of the first group's state, so every server has it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/admin.hpp"
#include "core/api/places.hpp"
#include "core/api/types.hpp"
#include "core/base/fields.hpp"
#include "core/base/level.hpp"
#include "core/base/result.hpp"

namespace lock {

using base::NodeId;

// A replica is a group's member on one server, and has a number of its own. A server that has left a group
// has forgotten its log and its votes there, so it comes back as another member. The lower bits name the
// server. In the first group a member's number is that of its server.
inline constexpr std::uint64_t kServerNumbers = std::uint64_t{1} << 16;
constexpr NodeId server_of(GroupId group, NodeId replica) {
  return group ? NodeId(replica.value % kServerNumbers) : replica;
}
// Who votes in one group, at most.
inline constexpr std::size_t kVotersMax = 9;

// From it every founder makes the same first state, whenever it learns of the group.
struct Founding {
  std::vector<NodeId> founders;
  LogTime stamp;
  base::Level level = base::kLevelFirst;
  std::optional<LogTime> rests_until;  // after a forced recovery
  bool operator==(const Founding&) const = default;
  FIELDS(founders, stamp, level, rests_until);
};

// Of a group but the first.
struct Replicas {
  std::vector<NodeId> wanted;   // rising
  std::vector<NodeId> leaving;  // their servers keep them until the group is known to do without
  NodeId last_id;               // the highest that was given out
  std::uint64_t version = 0;    // of the map when `wanted` was changed
  bool is_placed = true;        // the group's members are the wanted ones
  Founding founding;
  bool operator==(const Replicas&) const = default;
  FIELDS(wanted, leaving, last_id, version, is_placed, founding);

  // Wanted or leaving; 0: none.
  NodeId on(NodeId server) const;
  // Of those that are wanted, rising.
  std::vector<NodeId> servers() const;
};

// How far a cluster arranges its groups by itself.
struct PlacementPolicy {
  bool is_manual = false;
  std::uint32_t replicas = 0;          // servers of each group; 0: all that vote in the first
  std::uint32_t groups_max = 1;        // that have names; 1: nothing is split or merged
  std::uint32_t split_above = 10'000;  // requests a second
  std::uint32_t merge_below = 100;
  Millis split_after{10'000};
  Millis merge_after{600'000};
  Millis replace_after{300'000};  // of a server's silence
  bool operator==(const PlacementPolicy&) const = default;
  FIELDS(is_manual, replicas, groups_max, split_above, merge_below, split_after, merge_after, replace_after);
};
PlacementPolicy changed_policy(const PlacementPolicy& now, const SetPlacementPolicy& change);
// In one line, why it can't be.
Checked<> check(const PlacementPolicy& placement_policy);

// Where names were last said to have arrived. Groups say so by letters, which overtake one another: of two
// arrivals of a name the later has the higher count of moves. A group that has handed a name on knows where
// to, so a directory that lags behind costs a detour and nothing else.
class Directory {
 public:
  struct Arrival {
    GroupId group;
    std::uint64_t moves = 0;
    bool operator==(const Arrival&) const = default;
    FIELDS(group, moves);
  };
  // As Places::Pieces.
  using Pieces = std::map<std::string, Arrival, std::less<>>;
  struct Range {
    KeyRange names;
    GroupId group;
    bool operator==(const Range&) const = default;
  };

  Directory() : Directory(Pieces{{"", {}}}) {}
  explicit Directory(Pieces pieces);

  GroupId at(std::string_view name) const;
  // The piece in which it lies.
  Range range_at(std::string_view name) const;
  std::set<GroupId> groups_of(const KeyRange& names) const;
  Arrival last_arrival_in(const KeyRange& names) const;
  // In their order; neighbours are of different groups.
  std::vector<Range> ranges() const;
  void note(const KeyRange& names, Arrival arrival);
  // An upper bound of its encoded size.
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

struct GroupMap {
  std::uint64_t version = 0;           // rises with every change
  std::uint64_t replicas_version = 0;  // as of the last change of `groups`
  std::map<GroupId, Replicas> groups;
  Directory directory;
  PlacementPolicy placement_policy;
  bool operator==(const GroupMap&) const = default;
  FIELDS(version, replicas_version, groups, directory, placement_policy);
};

// A piece of the map as clients keep it: where requests for these names are answered without a detour.
struct Location {
  KeyRange names;
  std::string server;         // its address
  std::uint64_t version = 0;  // of the map
  bool operator==(const Location&) const = default;
  FIELDS(names, server, version);
};

// How many replicas are wanted on each of these servers.
std::map<NodeId, std::size_t> count_replicas(const GroupMap& map, const std::vector<NodeId>& servers);
// "1, 2, 5"
std::string list_of(const std::vector<NodeId>& servers);

}  // namespace lock
