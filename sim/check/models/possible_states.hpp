// The states that a name certainly had, or cannot have had, at each time of its history.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/check/history/history.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

// An open interval of time.
struct Interval {
  std::int64_t from = kEver;
  std::int64_t until = kNever;
  Token holder = 0;  // set if the interval describes a hold
};

class Intervals {
 public:
  void add(Interval interval) { all_.push_back(interval); }
  void finalize();
  // Returns the first time from `at` on that lies in no interval, ignoring those of the holders in `allowed`,
  // which is sorted.
  std::int64_t first_outside(std::int64_t at, const std::vector<Token>& allowed) const;

 private:
  std::vector<Interval> all_;        // sorted by start
  std::vector<std::int64_t> reach_;  // the running maximum of their ends
};

class PossibleStates {
 public:
  // The earliest time at which each token's hold may have ended. It covers all names, since one request may
  // acquire several.
  using Ends = std::map<Token, std::int64_t>;
  static Ends ends_of(const History& history);

  void learn(const Operation& operation);
  // Must be called after the last learn().
  void finalize(const Ends& ends);

  // Returns the first time at which the name can have had this state, or nullopt if there is none up to
  // `until`, the end of the read.
  std::optional<std::int64_t> moment_of(const StatusSeen& seen, std::int64_t until) const;
  // These return whether the record can have been written, or the hold granted, by `until`.
  bool explains(const RecordSeen& seen, std::int64_t until) const { return written(seen).from <= until; }
  bool explains(Token holder, std::int64_t until) const { return held(holder).from <= until; }

 private:
  struct Written {
    std::int64_t vanishes;  // the earliest time at which the record can disappear
    std::int64_t by;        // the time of completion; kNever if unknown
  };
  Interval written(const RecordSeen& seen) const;
  std::int64_t job_written_from(const RecordSeen& seen) const;
  Interval held(Token holder) const;

  std::map<Revision, const Operation*> writes_;            // writes with a known outcome
  std::vector<const Operation*> unknown_writes_;           // writes whose outcome and revision are unknown
  std::multimap<Token, const Operation*> running_writes_;  // that may become `lost`
  std::map<Token, Interval> grants_;                       // from the request to the reply
  std::int64_t earliest_unknown_grant_ = kNever;
  std::int64_t earliest_job_ = kNever;
  bool has_max_hold_ = false;                        // of a job
  std::multimap<Token, const Operation*> finishes_;  // the results of runs that may have been stored
  // The time by which a client had observed each. After finalize(), the time for it or any higher one.
  std::map<Revision, std::int64_t> revisions_;
  std::map<Token, std::int64_t> exclusive_;
  std::map<Token, std::int64_t> found_over_;
  std::vector<Written> written_;
  // The intervals in which a record certainly existed, and in which each hold certainly did.
  Intervals with_record_;
  Intervals with_holder_;
};

}  // namespace check
