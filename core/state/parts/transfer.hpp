// What the parts of the state need to export a range of names to another group, or to import one.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/keys.hpp"
#include "core/api/places.hpp"
#include "core/state/types/clock_shift.hpp"

namespace lock {

// The names that leave a group in one step.
struct Selection {
  KeyRange range;
  // Names outside the range that share a hold, a block or a waiting request with a selected name.
  std::set<std::string, std::less<>> tied = {};

  // The parts of the range whose records and keys the receiver has already.
  std::vector<KeyRange> copied = {};
  // The parts of the range that other groups own. `copied` includes them, so that their copies stay.
  RangeSet foreign = {};

  bool has(std::string_view name) const {
    return (contains(range, name) && !foreign.contains(name)) || tied.contains(name);
  }

  // Returns the tied names, followed by the keys of `map` that lie in the range.
  std::vector<std::string> names_for(const auto& map) const {
    std::vector<std::string> names(tied.begin(), tied.end());
    for (auto at = map.lower_bound(range.first); at != map.end() && contains(range, at->first); ++at)
      names.push_back(at->first);
    return names;
  }
};

}  // namespace lock
