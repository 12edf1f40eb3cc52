// Pools with members. A member is an ordinary lock name that belongs to one pool, and a pool exists while it
// has members. A pool's name, its members and its waiters are always in one Raft group.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/traits.hpp"
#include "core/api/types.hpp"

namespace lock {

// A label such as `gpu=a100`, or `linux` with an empty value.
using Labels = std::map<std::string, std::string>;

// Returns whether `labels` have every label of `wanted`. An empty value in `wanted` matches any value.
inline bool matches(const Labels& wanted, const Labels& labels) {
  return std::ranges::all_of(wanted, [&](const auto& label) {
    const auto found = labels.find(label.first);
    return found != labels.end() && (label.second.empty() || label.second == found->second);
  });
}

struct PoolMember {
  std::string pool;  // In a reply, it is empty if the caller may not see the pool's name.
  Labels labels = {};
  // The reason why requests for the pool do not get the member. A request for its own name still does.
  std::optional<std::string> drained = {};
  // These two count only grants to requests for the pool.
  Token last_grant = {};
  std::uint64_t grants = 0;
  bool operator==(const PoolMember&) const = default;
  FIELDS(pool, labels, drained, last_grant, grants);
};

// Selects among the members of a pool.
struct MemberChoice {
  Labels labels = {};
  bool is_even = false;  // Prefers the free member that was granted longest ago to the first one by name.
  bool operator==(const MemberChoice&) const = default;
  FIELDS(labels, is_even);
};

enum class PoolAction : std::uint8_t { add = 1, remove = 2, drain = 3, enable = 4 };
constexpr PoolAction max_value(PoolAction) {
  return PoolAction::enable;
}

// Changes all of the members or none. Their holders are not affected, and waiters see the change at once.
// Adding an existing member changes only its labels. Removing a name that is not a member has no effect.
struct ChangePool {
  std::string pool;
  PoolAction action = PoolAction::add;
  std::vector<std::string> members = {};
  std::optional<Labels> labels = {};  // add: replaces the labels; nullopt keeps those of an existing member
  std::string note = {};              // drain: the reason, which is required; otherwise only audited
  bool operator==(const ChangePool&) const = default;
  using Replies = OneOf<struct Updated>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{13, "change_pool", base::kLevelThird};
  FIELDS(pool, action, members, labels, note);
};

}  // namespace lock
