// Which Raft group has which names: every name belongs to one.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/transaction.hpp"
#include "core/base/fields.hpp"
#include "core/base/id.hpp"

namespace lock {

using base::GroupId;

// Names and, as scoped() writes them, keys; in the order of their bytes.
class Places {
 public:
  using Pieces = std::map<std::string, GroupId, std::less<>>;

  // All names are there.
  explicit Places(GroupId all = {}) : pieces_{{"", all}} {}
  // Each piece goes on to the next, the last to the end. The first begins with the empty name.
  explicit Places(Pieces pieces) : pieces_(std::move(pieces)) {}

  GroupId at(std::string_view name) const;
  void set(const KeyRange& names, GroupId group);
  // Of these names the first in a row that are there; nothing: none is.
  std::optional<KeyRange> first_at(GroupId group, const KeyRange& names) const;
  // The first of these names that another group has, or nullopt. An empty range counts as its first name.
  std::optional<std::string> first_not_at(GroupId group, const KeyRange& names) const;
  // Of these names all that are there, in their order.
  std::vector<KeyRange> all_at(GroupId group, KeyRange names) const;
  std::set<GroupId> groups_of(const KeyRange& names) const;

  const Pieces& pieces() const { return pieces_; }
  bool operator==(const Places&) const = default;
  FIELDS(pieces_);

 private:
  void join_at(const std::string& first);

  Pieces pieces_;
};

// Of `wanted` what none of `ranges` has, in its order.
std::vector<KeyRange> gaps(const KeyRange& wanted, const std::vector<KeyRange>& ranges);
// Whether every name of `wanted` is in exactly one of `ranges`, which lie within it.
bool is_partition(const KeyRange& wanted, std::vector<KeyRange> ranges);
// For people: "all", "from a before b".
std::string text_of(const KeyRange& names);

}  // namespace lock
