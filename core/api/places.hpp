// Assigns every name to exactly one Raft group.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/keys.hpp"
#include "core/base/fields.hpp"
#include "core/base/id.hpp"

namespace lock {

using base::GroupId;

// Holds names, and keys in the form that scoped() gives them, in byte order.
class Places {
 public:
  using Pieces = std::map<std::string, GroupId, std::less<>>;

  // Assigns all names to one group.
  explicit Places(GroupId all = {}) : pieces_{{"", all}} {}
  // Each piece extends to the next one, and the last is unbounded. The first begins with the empty name.
  explicit Places(Pieces pieces) : pieces_(std::move(pieces)) {}

  GroupId at(std::string_view name) const;
  // Returns the largest range around the name that belongs to one group.
  KeyRange range_at(std::string_view name) const;
  void set(const KeyRange& names, GroupId group);
  // Returns the first contiguous part of `names` that the group owns, or nullopt if it owns none.
  std::optional<KeyRange> first_at(GroupId group, const KeyRange& names) const;
  // Returns the first of `names` that another group owns, or nullopt. An empty range counts as its first
  // name.
  std::optional<std::string> first_not_at(GroupId group, const KeyRange& names) const;
  // Returns all parts of `names` that the group owns, in order.
  std::vector<KeyRange> all_at(GroupId group, KeyRange names) const;
  std::set<GroupId> groups_of(const KeyRange& names) const;

  const Pieces& pieces() const { return pieces_; }
  bool is_valid() const { return !pieces_.empty() && pieces_.begin()->first.empty(); }
  bool operator==(const Places&) const = default;
  FIELDS(pieces_);

 private:
  void join_at(const std::string& first);

  Pieces pieces_;
};

// A set of names, stored as ranges.
class RangeSet {
 public:
  void add(const KeyRange& names) { places_.set(names, GroupId(1)); }
  void remove(const KeyRange& names) { places_.set(names, GroupId(0)); }
  bool contains(std::string_view name) const { return places_.at(name) == GroupId(1); }
  // Returns the first contiguous part of `names` that is in the set.
  std::optional<KeyRange> first_in(const KeyRange& names) const {
    return places_.first_at(GroupId(1), names);
  }
  std::vector<KeyRange> all_in(const KeyRange& names) const { return places_.all_at(GroupId(1), names); }
  std::size_t ranges() const { return places_.pieces().size() / 2; }
  bool is_valid() const { return places_.is_valid(); }

  bool operator==(const RangeSet&) const = default;
  FIELDS(places_);

 private:
  Places places_;
};

// Returns the parts of `wanted` that none of `ranges` contains, in order.
std::vector<KeyRange> gaps(const KeyRange& wanted, const std::vector<KeyRange>& ranges);
// Returns whether `ranges` lie within `wanted` and contain each of its names exactly once.
bool is_partition(const KeyRange& wanted, std::vector<KeyRange> ranges);
// Returns a text for people, such as "all" or "from a before b".
std::string text_of(const KeyRange& names);

}  // namespace lock
