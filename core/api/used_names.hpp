// The names for which a Raft group must recognize late copies of a session's requests.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/api/keys.hpp"
#include "core/base/fields.hpp"

namespace lock {

// Includes the first name of every request that a session has sent to this group, or to one from which this
// group has imported it. A late copy of a request can only be for one of these names, so other names move
// without the session.
struct UsedNames {
  bool is_known = false;               // Otherwise the session may have used any name.
  std::optional<KeyRange> range = {};  // the smallest one that contains them
  // From level 4, all of them in ascending order, if there are a few. It is empty for a single name.
  std::vector<std::string> names = {};
  bool operator==(const UsedNames&) const = default;
  FIELDS(is_known, range, IGNORABLE_SINCE(4, names));

  void add(const UsedNames& other, base::Level level);
  bool includes(const UsedNames& other) const;
  bool overlaps(const KeyRange& other) const;
  bool is_one_name() const;
};

inline UsedNames no_names() {
  return {true};
}

}  // namespace lock
