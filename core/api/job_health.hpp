// Decides whether a scheduled job needs attention. The CLI, the console and the metrics all show this result.
#pragma once

#include <optional>

#include "core/api/jobs.hpp"

namespace lock {

struct JobHealth {
  std::int64_t due = 0;             // the beginning of the next period that must run
  std::optional<Millis> late = {};  // how long that run is overdue
  bool is_overlong = false;         // The active run seems to hang.
  bool has_failed = false;          // The last run has failed or was lost.
  bool is_paused = false;

  bool is_ok() const { return !late && !is_overlong && !has_failed; }
  // Returns the first that applies of "overlong", "late", "failed" and "ok".
  const char* name() const;
};

// `now` is in milliseconds since 1970.
JobHealth health_of(const Job& job, std::int64_t now);

// Returns the duration of the longest successful run in the history.
std::optional<Millis> longest_success(const Job& job);

}  // namespace lock
