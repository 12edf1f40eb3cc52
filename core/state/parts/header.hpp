// The scalar values of the replicated state. Every part reads them; none of them is indexed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/group_map.hpp"
#include "core/api/limits.hpp"
#include "core/base/level.hpp"
#include "core/state/types/clock_shift.hpp"
#include "core/state/types/hold.hpp"
#include "core/state/types/record.hpp"
#include "core/state/types/rules.hpp"

namespace lock {

// The last number of each kind that was issued.
struct Counters {
  SessionId session;
  Token token;
  Revision revision;
  std::uint64_t arrival = 0;  // orders the wait queues
  std::uint64_t touch = 0;    // orders the records by their last use
  std::uint64_t audit = 0;
  FIELDS(session, token, revision, arrival, touch, audit);
};

// The grace period after a forced recovery, in which nothing is granted: the log may have lost holders.
struct Rest {
  LogTime since;
  LogTime until;
  FIELDS(since, until);
};

// The patterns of the quotas that are still being counted, each with the first name that is not counted yet.
using UncountedQuotas = std::map<std::string, std::string>;

struct Header {
  base::Level level;
  Limits limits;
  LogTime stamp = {};  // The time of the last applied entry.
  Counters last = {};
  // Nothing is granted during the grace period that follows a forced recovery.
  std::optional<Rest> grace_period = {};
  // The members whose disks cannot take a larger state.
  std::vector<base::NodeId> full_disks = {};
  Epoch epoch = {};
  UncountedQuotas uncounted_quotas = {};
  std::int64_t wall_offset = 0;  // See SetWallClock. It is 0 until a leader has set it.

  const Rules& rules() const { return Rules::at(level); }

  // Returns the time of this entry in milliseconds since 1970, or 0 if that is unknown. Rows keep it for
  // their age and the duration of a run. No lease depends on it.
  std::int64_t wall_time() const {
    return wall_offset == 0 ? 0 : wall_offset + static_cast<std::int64_t>(stamp.ms);
  }
  // Returns the age of an event with these two times, which includes the outages since. A wrong wall clock
  // never makes it less than the log clock has measured.
  Millis age_of(LogTime at, std::int64_t wall_at, LogTime now) const {
    const Millis measured = time_between(at, now);
    if (wall_at == 0 || wall_offset == 0) return measured;
    const Millis by_wall(wall_offset + static_cast<std::int64_t>(now.ms) - limited_time(wall_at));
    return std::max(measured, std::min(by_wall, kNoExpiry));
  }

  // Returns the part of a client's warning that the state keeps.
  std::string_view kept_warning(std::string_view text) const {
    return text.substr(0, rules().keeps_warnings ? kRemarkBytes : 0);
  }

  // Starts or extends the grace period; never shortens it.
  void grant_nothing_before(LogTime end) {
    if (end <= stamp || (grace_period && grace_period->until >= end)) return;
    grace_period = Rest{grace_period ? grace_period->since : stamp, end};
  }
};

}  // namespace lock
