// Who was there at the same time as others, of many, without a look at each pair.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/check/util/timestamps.hpp"

namespace check {

class Presence {
 public:
  using Who = std::pair<std::uint64_t, std::int64_t>;  // a client, and when he asked

  void add(std::int64_t from, std::int64_t until, Who who) { all_.push_back({from, until, who, {}, {}}); }
  // When all are added.
  void settle() {
    std::ranges::sort(all_, {}, &Stay::from);
    Latest last;
    Latest other;
    for (auto& stay : all_) {
      const Latest its{stay.until, stay.who};
      if (its.until > last.until) {
        if (last.who != its.who) other = last;
        last = its;
      } else if (its.who != last.who && its.until > other.until) {
        other = its;
      }
      stay.last = last;
      stay.other = other;
    }
  }
  // Whether anybody but him was there at any time from one moment to the other.
  bool has_other(std::int64_t from, std::int64_t until, Who him) const {
    const auto behind = std::ranges::upper_bound(all_, until, {}, &Stay::from);
    if (behind == all_.begin()) return false;
    const auto& stay = *std::prev(behind);
    return (stay.last.who == him ? stay.other : stay.last).until >= from;
  }

 private:
  struct Latest {
    std::int64_t until = kEver;
    Who who = {};
  };
  struct Stay {
    std::int64_t from;
    std::int64_t until;
    Who who;
    // Of all who came until then: who stayed longest, and who did of the others.
    Latest last;
    Latest other;
  };
  std::vector<Stay> all_;
};

}  // namespace check
