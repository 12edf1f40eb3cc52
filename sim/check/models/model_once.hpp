// A Once: runs that follow one another, each under a token of its own, until one leaves an outcome that is
// kept.
//
// As in the model of a lock, what ends by itself does so only when the search needs it: a run whose client
// stopped believing in it, one that nobody was told of, a record past its time.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "sim/check/history/timeline.hpp"
#include "sim/check/util/numbers.hpp"

namespace check {

class OnceModel {
 public:
  // The last token; the phase; the attempt of the last run; who made the record (its item + 1); whose words
  // the outcome is (its item + 1, 0: nobody's); the last revision that anybody was told of, twice, and one
  // more where the record has it still.
  using State = std::array<std::uint64_t, 6>;

  explicit OnceModel(std::span<const Item> items);

  State initial() const { return {}; }
  void step(const State& state, std::uint32_t item, std::int64_t now, std::vector<State>& out) const;

  std::span<const Traits> traits() const { return traits_; }

  static std::vector<bool> useful(std::span<const Item> items) {
    return std::vector<bool>(items.size(), true);
  }
  static bool fits(const Operation& operation);

 private:
  struct Attempt;

  void learn(const Item& item);
  Traits traits_of(std::uint32_t number) const;
  const Once& terms(const State& state) const;
  bool has_missed_its_period(const Once& asked, std::int64_t now) const;
  bool is_last(const State& state) const;

  void once(Attempt& attempt, const Operation& operation) const;
  void run(Attempt attempt, Token token, std::optional<std::uint64_t> number, bool told) const;
  void told(Attempt& attempt, const JobOutcome& outcome) const;
  void finish(Attempt& attempt, const OnceFinish& op, const Operation& operation) const;
  void on_token(Attempt& attempt, Token token, bool ends, const Operation& operation) const;
  void get(Attempt& attempt, const StatusSeen& seen) const;

  std::vector<Item> items_;
  std::vector<Traits> traits_;
  std::map<Token, std::int64_t> ends_;      // from when on its run may be over
  std::map<Token, std::int64_t> vanishes_;  // … and the record that it left gone
  std::map<Token, std::int64_t> breaks_;    // from when on its run may be broken and its name blocked
  std::optional<std::int64_t> unknown_vanishes_;
  std::uint64_t keep_ms_ = 0;  // the least that anybody asked for
  Numbers tokens_;
};

}  // namespace check
