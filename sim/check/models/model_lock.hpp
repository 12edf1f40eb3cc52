// A lock with fencing tokens (exclusive, shared or counted, entered once or more) and the status record of
// the same name, as one object.
//
// What ends by itself (an entry whose client stopped believing in it, one that nobody was told of, a record
// past its time) does so only when the search needs it: until then its end could as well come later. Tokens
// and revisions of unknown outcome are one of those that somebody saw and nobody was given, or the least that
// nobody ever saw.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "sim/check/history/timeline.hpp"
#include "sim/check/models/holds.hpp"
#include "sim/check/util/numbers.hpp"

namespace check {

class LockModel {
 public:
  // The last token; the holds, by their number in the table; the last revision; the record's writer (its item
  // + 1, 0: no record).
  using State = std::array<std::uint64_t, 4>;

  explicit LockModel(std::span<const Item> items);

  State initial() const { return {0, 0, 0, 0}; }
  void step(const State& state, std::uint32_t item, std::int64_t now, std::vector<State>& out) const;

  std::span<const Traits> traits() const { return traits_; }

  static std::vector<bool> useful(std::span<const Item> items);
  static bool fits(const Operation& operation);
  // The earliest moment at which the record may be gone, for a clock that runs fast by at most one part in a
  // thousand.
  static std::int64_t earliest_end(const Item& set);

 private:
  struct Attempt;  // one step on its way (lock_attempt.hpp)

  void learn(const Item& item);
  void learn_ends();
  void learn_requests();
  Traits traits_of(std::uint32_t number) const;
  bool says_nothing(const Operation& operation) const;
  bool are_alike(const Item& a, const Item& b) const;

  // lock_holds.cpp
  void acquire(Attempt& attempt, const Acquire& op) const;
  void refuse(Attempt& attempt, const Acquire& op) const;
  void enter_unknown(Attempt& attempt, const Acquire& op) const;
  void enter(Attempt& attempt, const Acquire& op, const Granted& granted) const;
  void release(Attempt& attempt, const Release& op) const;
  void failed_release(Attempt& attempt, const Release& op) const;
  void leave(Attempt& attempt, const Leave& op) const;
  void failed_leave(Attempt& attempt, const Leave& op) const;
  void need_no_part(Attempt& attempt, Token token) const;
  void downgrade(Attempt& attempt, const Downgrade& op) const;
  void break_hold(Attempt& attempt, const Break& op) const;
  void ask(Attempt& attempt, Token token) const;
  // lock_record.cpp
  void set(Attempt& attempt, const StatusSet& op) const;
  void clear(Attempt& attempt, const StatusClear& op) const;
  void get(Attempt& attempt) const;
  std::vector<Revision> possible_revisions(const State& state, const StatusSet& op) const;

  std::vector<Item> items_;
  std::vector<Traits> traits_;
  std::vector<std::int64_t> over_from_;    // of an Acquire: from when on its entry may end by itself
  std::vector<std::int64_t> closed_from_;  // … with its session, which its client closed
  // … whom it may have had to wait for, of those who asked for the name at that time.
  enum class Before : std::uint8_t { nobody, who_waits_for_a_holder, who_waits_for_another_name };
  std::vector<Before> before_;
  std::map<Token, std::int64_t> alive_;  // the last call that found it alive

  mutable HoldTable holds_;

  // Of the whole history of this key.
  std::set<Token> several_;   // holds of several names: their entries are counted over all of these
  bool who_matters_ = false;  // whose an unknown grant was
  std::set<Token> broken_;
  Numbers tokens_;
  Numbers revisions_;
  std::map<Revision, RecordSeen> records_seen_;
};

}  // namespace check
