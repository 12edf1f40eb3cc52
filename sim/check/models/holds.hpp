// The holds of one name, as the model of a lock keeps them.
#pragma once

#include <compare>
#include <cstdint>
#include <vector>

#include "sim/check/history/history.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

enum class Life : std::uint8_t {
  live,
  ended,   // by itself, and nobody gets the name for its lock delay
  broken,  // by somebody, and nobody gets the name before its clients stop believing in it or let go
  owing,   // given back, after some entry had ended by itself: a lock delay may be owed still
};

// One grant: who asked, and how, is said by that operation.
struct Entry {
  std::uint32_t item = 0;
  std::uint64_t delay_ms = 0;  // the lock delay that its end by itself leaves for certain
  bool weakened = false;       // by a downgrade
  bool gone = false;           // by itself, or given back by somebody else: its client may be told yet

  auto operator<=>(const Entry&) const = default;
};

struct Hold {
  Token token = 0;
  Life life = Life::live;
  Mode mode = Mode::exclusive;  // the strongest of its entries
  Mode mode_max =
      Mode::exclusive;  // who enters may ask for: at the first level, and while a delay is owed, what it was
  std::uint64_t limit = 1;
  std::uint64_t delay_ms = 0;  // the greatest that was asked for
  bool may_owe = false;        // it may have a lock delay
  bool some_ended = false;     // an entry of it by itself
  bool entered_again = false;
  bool broken_at_first_level = false;  // Any client that knows the token can confirm such a break.
  std::int64_t owed_until = kEver;  // at least, after entries that ended by themselves
  std::vector<Entry> entries;
  bool may_be_shared = false;  // It has ended, and its exclusive entries may have expired before.

  auto operator<=>(const Hold&) const = default;
};
using Holds = std::vector<Hold>;  // by token

// Whether two may hold a name together; how many counted ones may is another question.
inline bool go_together(Mode held, std::uint64_t held_limit, Mode mode, std::uint64_t limit) {
  if (mode == Mode::exclusive || held != mode) return false;
  return mode == Mode::shared || held_limit == limit;
}

}  // namespace check
