// The context in which a part validates one of its rows, both when it reads a snapshot and when it checks its
// own invariants.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/cow_map.hpp"
#include "core/base/number_set.hpp"
#include "core/state/parts/header.hpp"
#include "core/state/parts/shard_state.hpp"

namespace lock {

// A description of what is invalid, or null.
using Invalid = const char*;

inline void check_valid(Invalid invalid) {
  if (invalid != nullptr) base::check_failed(invalid, __FILE__, __LINE__);
}

struct Validator {
  Validator(const Header& header, ShardState shard_state)
      : head(header), shards(std::move(shard_state)), widest(widest_limits(header.limits)) {}

  bool was_issued(SessionId id) const { return id && shards.may_have_issued(id, head.last.session); }
  bool was_issued(Token token) const { return token && token <= head.last.token; }
  bool was_issued(Revision revision) const { return revision && revision <= head.last.revision; }
  bool fits(std::size_t text_bytes) const { return text_bytes <= widest.text_bytes; }
  bool is_duration(Millis duration, Millis max) const {
    return duration >= widest.ttl_min && duration <= max;
  }
  // Returns whether `end` is absent, or in the future and at most `max` away.
  bool is_deadline(const std::optional<LogTime>& end, Millis max) const {
    return !end || (*end > head.stamp && *end <= head.stamp + max);
  }
  bool is_valid(const OnceTerms& terms) const {
    const auto& period = terms.period;
    return (!period || (period->begins < period->ends && fits(period->schedule.size()))) &&
           is_duration(terms.keep, widest.record_ttl_max) && fits(terms.input.size()) && terms.attempts > 0 &&
           terms.attempts <= widest.attempts_max;
  }

  bool shed(std::size_t& budget) {
    return arrivals.shed(budget) && revisions.shed(budget) && touches.shed(budget) && slots.shed(budget);
  }

  Header head;
  ShardState shards;
  // A limit may have been lowered since a row was written, so rows are compared with the widest limits.
  Limits widest;
  // The numbers that the rows so far have used; each must be unique.
  base::NumberSet arrivals, revisions, touches;
  base::CowMap<std::pair<std::string, std::uint32_t>, bool> slots;
};

}  // namespace lock
