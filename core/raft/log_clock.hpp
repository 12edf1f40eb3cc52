// The leader's replicated clock, and what the other servers know of it.
#pragma once

#include <cstdint>
#include <optional>

#include "core/raft/types.hpp"

namespace raft {

// Starts at a new leader's LogClockFloor and moves with that leader's monotonic clock, by at most `step_max`
// between two observations: elections, outages and pauses make a lease longer, never shorter.
// Where the leader rests there is no lease, and time passes as it does. Never falls.
class LogClock {
 public:
  LogClock(LogTime start, Instant now, Duration step_max) : start_(start), seen_(now), step_max_(step_max) {}

  void observe(Instant now, bool rests = false);
  LogTime time() const { return start_ + std::chrono::duration_cast<std::chrono::milliseconds>(elapsed_); }

 private:
  LogTime start_;
  Duration elapsed_{0};
  Instant seen_;
  Duration step_max_;
};

// The time from which this server would continue the log clock. A leader's reading counts like a stamp of
// that leader, and so only while the log ends in its term: a later leader may have begun at an earlier time.
class LogClockFloor {
 public:
  void learn(Term leader, std::optional<LogTime> reading, Term last_in_log);
  LogTime behind(Term last_in_log, LogTime last_stamp) const;

  // No lease runs in a quiescent group, and its clock passes like any other. A follower therefore continues
  // the last reading by its own clock, as long as its log still ends at `last`. Nullopt ends that.
  void set_quiescent(Instant now, Position last, std::optional<LogTime> reading);
  // Returns 0 unless the log has remained as it was when the group became quiescent.
  LogTime after_quiescence(Instant now, Position last, std::uint32_t drift_ppm) const;

 private:
  struct Quiescence {
    Instant since;
    Position last;
    LogTime time;
  };

  Term term_;
  LogTime time_;
  std::optional<Quiescence> quiescence_;
};

// A time that the log clock has not passed, whoever leads: over any interval that clock moves by at most what
// a clock of the permitted drift shows. What is left of a lease by this bound is never too much.
class LogClockBound {
 public:
  explicit LogClockBound(std::uint32_t drift_ppm) : drift_ppm_(drift_ppm) {}

  // A leader's clock showed `time` at `since` or later, when no later leader had been elected.
  // A reading of a later term replaces all others.
  void learn(Instant now, LogTime time, Instant since, Term term = {});
  // Nothing: none has told since this server started.
  std::optional<LogTime> at(Instant now) const;

 private:
  struct Reading {
    LogTime time;
    Instant since;
    Term term;
  };
  LogTime at(Instant now, const Reading& reading) const;

  std::uint32_t drift_ppm_;
  std::optional<Reading> lowest_;
};

}  // namespace raft
