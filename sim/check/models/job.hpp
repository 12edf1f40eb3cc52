// The record of a `once` job, as the model of a lock keeps it.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <utility>

#include "sim/check/history/history.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

inline constexpr std::int64_t kOverlongCode = 122;

struct Job {
  enum class Phase : std::uint8_t {
    none,      // The name has no record of a job.
    pending,   // The next caller runs the job.
    running,   // The hold `token` runs it.
    finished,  // The item `finish` has stored the outcome.
    lost,      // The last attempt has ended without an outcome.
    overlong,  // The last run has failed by reaching its maximum hold time.
  };

  Phase phase = Phase::none;
  std::uint32_t terms = 0;   // the item whose options bind the record
  std::uint32_t runner = 0;  // the item of the last run
  std::uint32_t finish = 0;
  std::uint64_t attempt = 0;
  Token token = 0;                 // of the last run; 0 before the first
  std::int64_t idle_from = kEver;  // the earliest time from which the record's retention may count
  bool revision_known = false;     // If false, its revision is above the last one that the model knows.
  bool is_unstarted = false;       // The current run uses no attempt if it ends without an outcome.
  bool may_be_overlong = false;    // The phase is `overlong` instead, if an operation shows that.

  bool has_outcome() const {
    return phase == Phase::finished || phase == Phase::lost || phase == Phase::overlong;
  }
  // Decides `may_be_overlong` by the state of the record.
  void observe(const std::string& state) {
    if (std::exchange(may_be_overlong, false) && state == "failed") phase = Phase::overlong;
  }
  auto operator<=>(const Job&) const = default;
};

// Returns whether a record with these terms serves the request. Otherwise the request replaces it.
inline bool serves(const Once& terms, const Once& request) {
  if (!request.period) return true;
  // A claim gets only the result of its own period.
  return terms.period && terms.period->begins >= request.period->begins &&
         terms.period->begins <= (request.claim ? request.period->begins : request.period->latest);
}

// Returns whether the model treats two requests with unknown outcomes in the same way.
inline bool have_one_effect(const Once& a, const Once& b) {
  if (!a.claim || !b.claim) return a == b;
  return a.keep_ms == b.keep_ms && a.attempts == b.attempts && a.replay == b.replay && a.refund == b.refund &&
         (a.max_hold_ms > 0) == (b.max_hold_ms > 0);
}

}  // namespace check
