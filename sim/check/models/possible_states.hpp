// What certainly was, and what can't have been, at the moments of a name's past.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/check/history/history.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

// The moments between two others, without them.
struct Interval {
  std::int64_t from = kEver;
  std::int64_t until = kNever;
  Token holder = 0;  // of a hold
};

class Intervals {
 public:
  void add(Interval interval) { all_.push_back(interval); }
  void settle();
  // The first moment from `at` on that none of them has, but for those of `allowed`, which rise.
  std::int64_t first_outside(std::int64_t at, const std::vector<Token>& allowed) const;

 private:
  std::vector<Interval> all_;        // by their beginnings
  std::vector<std::int64_t> reach_;  // the latest end up to each
};

class PossibleStates {
 public:
  // From when on a token's hold may have been over; of all names, since a request may have asked for several.
  using Ends = std::map<Token, std::int64_t>;
  static Ends ends_of(const History& history);

  void learn(const Operation& operation);
  // When all is learnt.
  void settle(const Ends& ends);

  // The first moment at which the name can have looked so, none where it never can until the read's end.
  std::optional<std::int64_t> moment_of(const StatusSeen& seen, std::int64_t until) const;
  // Whether somebody can have written it, or taken it, by then.
  bool explains(const RecordSeen& seen, std::int64_t until) const { return written(seen).from <= until; }
  bool explains(Token holder, std::int64_t until) const { return held(holder).from <= until; }

 private:
  struct Written {
    std::int64_t vanishes;  // at the earliest
    std::int64_t by;        // done; kNever: nobody knows
  };
  Interval written(const RecordSeen& seen) const;
  Interval held(Token holder) const;

  std::map<Revision, const Operation*> writes_;   // that were answered
  std::vector<const Operation*> unknown_writes_;  // their revisions, too
  std::map<Token, Interval> grants_;              // asked for, and told
  std::int64_t earliest_unknown_grant_ = kNever;
  // By when each had come, told to somebody; once settled: by when this one or one above it had.
  std::map<Revision, std::int64_t> revisions_;
  std::map<Token, std::int64_t> exclusive_;
  std::map<Token, std::int64_t> found_over_;
  std::vector<Written> written_;
  // In which a record certainly stood, and in which each hold did.
  Intervals with_record_;
  Intervals with_holder_;
};

}  // namespace check
