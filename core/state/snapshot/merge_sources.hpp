// Finds the states that a merge can choose from, and the newest one for each name.
//
// A name moves from group to group. Placement::moves rises with each export and is carried to the importing
// group, so of two states that own a name, the one with the higher count is the newer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/state/machine.hpp"

namespace lock {

// Describes a state that owns names.
struct Origin {
  // Of two states with the same count of moves, the later kind is the newer.
  enum class Kind : std::uint8_t {
    pending_export,    // a message that the newest replica of its destination has not applied
    delivered_export,  // a message that it has applied
    older_replica,
    newest_replica
  };

  Kind kind = Kind::newest_replica;
  GroupId group;            // of an export, the destination
  std::size_t replica = 0;  // the index of the replica that has the state or the message
  std::uint64_t moves = 0;
  GroupId sender = {};  // of an export

  // The records of all other states count as just used, as they do after a move.
  bool keeps_last_use() const { return !group && kind == Kind::newest_replica; }
};

// Knows the newest state of each name.
class Provenance {
 public:
  // The oldest origin comes first.
  void add(const Origin& origin, const std::vector<KeyRange>& names);
  // Returns the position of the name's origin, or nullopt if no state owns the name.
  std::optional<std::size_t> position_of(std::string_view name) const;
  // Returns null if no state owns the name.
  const Origin* origin_of(std::string_view name) const;
  // Returns the names at which the origin changes.
  std::vector<std::string> boundaries() const;

 private:
  std::vector<Origin> origins_;
  Places positions_;  // It holds a position plus one in place of a group.
};

// The rows of a replica or of an export, with times by the clock of `stamp`.
struct MergeSource {
  Origin origin;
  LogTime stamp;
  Counters last;
  RangeSet owned;
  // If set, a key outside `owned` is a write of level 2. Otherwise such a row is a copy that a move has made.
  bool has_torn_keys = false;
  SessionTable::Rows sessions = {};
  LockTable::Holds holds = {};
  LockTable::Blocks blocks = {};
  RecordStore::Rows records = {};
  KeyStore::Rows keys = {};
  JobTable::Rows jobs = {};
  PoolTable::Rows members = {};
};

struct MergeSources {
  std::vector<MergeSource> all;  // in the order of `provenance`
  Provenance provenance;
  std::map<GroupId, Machine> newest;  // of each group that has not been removed
};

// Of two replicas of one group, the later one in the list is the newer.
MergeSources collect_sources(const std::vector<Machine>& replicas);

}  // namespace lock
