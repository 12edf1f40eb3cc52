// What the parts of the state need to export a range of names to another group, or to import one.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/transaction.hpp"

namespace lock {

// The names that leave a group in one step.
struct Selection {
  KeyRange range;
  // Names outside the range that share a hold, a block or a waiting request with a selected name.
  std::set<std::string, std::less<>> tied = {};

  bool has(std::string_view name) const { return contains(range, name) || tied.contains(name); }

  // Returns the tied names, followed by the keys of `map` that lie in the range.
  std::vector<std::string> names_for(const auto& map) const {
    std::vector<std::string> names(tied.begin(), tied.end());
    for (auto at = map.lower_bound(range.first); at != map.end() && contains(range, at->first); ++at)
      names.push_back(at->first);
    return names;
  }
};

// Converts times from the exporting group's clock to the importing group's. The rest of a lease is kept, so
// the lease grows by the time that the message was in transit.
struct ClockShift {
  LogTime exported_at;
  LogTime imported_at;

  void apply(LogTime& time) const {
    const std::uint64_t sum = time.ms + imported_at.ms;
    time = sum >= exported_at.ms ? LogTime{sum - exported_at.ms} : LogTime();
  }
  void apply(std::optional<LogTime>& time) const {
    if (time) apply(*time);
  }
  void operator()(auto&... times) const { (apply(times), ...); }
};

}  // namespace lock
