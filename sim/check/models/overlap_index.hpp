// Finds out whether an interval overlaps that of another request, without comparing all pairs.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/check/util/timestamps.hpp"

namespace check {

class OverlapIndex {
 public:
  using RequestId = std::pair<std::uint64_t, std::int64_t>;  // a client and the time of its call

  void add(std::int64_t from, std::int64_t until, RequestId request) {
    all_.push_back({from, until, request, {}, {}});
  }
  // Must be called after the last add().
  void finalize() {
    std::ranges::sort(all_, {}, &Entry::from);
    Latest last;
    Latest other;
    for (auto& entry : all_) {
      const Latest its{entry.until, entry.request};
      if (its.until > last.until) {
        if (last.request != its.request) other = last;
        last = its;
      } else if (its.request != last.request && its.until > other.until) {
        other = its;
      }
      entry.last = last;
      entry.other = other;
    }
  }
  // Returns whether the interval of any request other than `self` overlaps [from, until].
  bool has_other(std::int64_t from, std::int64_t until, RequestId self) const {
    const auto next = std::ranges::upper_bound(all_, until, {}, &Entry::from);
    if (next == all_.begin()) return false;
    const auto& entry = *std::prev(next);
    return (entry.last.request == self ? entry.other : entry.last).until >= from;
  }

 private:
  struct Latest {
    std::int64_t until = kEver;
    RequestId request = {};
  };
  struct Entry {
    std::int64_t from;
    std::int64_t until;
    RequestId request;
    // Among all intervals up to this one: the latest end, and the latest end of a different request.
    Latest last;
    Latest other;
  };
  std::vector<Entry> all_;
};

}  // namespace check
