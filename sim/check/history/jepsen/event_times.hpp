// Compares the recorded times of events with the order of their lines.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sim/check/history/jepsen/edn.hpp"

namespace check {

// A decimal number in any unit.
struct EventTime {
  std::int64_t whole = 0;
  std::int64_t fraction = 0;  // in units of 1e-18, with the sign of the number
  auto operator<=>(const EventTime&) const = default;
};

// Accepts a number, also in a string, and a date with a time as in RFC 3339.
std::optional<EventTime> parse_event_time(const Edn& time);

class EventTimes {
 public:
  enum class Role : std::uint8_t { invocation, completion, other };

  // An event without a time gets that of the previous one.
  void add(std::int64_t position, std::size_t line, Role role, std::optional<EventTime> time);
  // Returns the first line at which the times and the lines disagree on whether a call preceded another.
  std::optional<std::size_t> first_contradiction() const { return first_contradiction_; }
  // Pairs each position with its replacement in the order of the times. Equal times get one position.
  std::vector<std::pair<std::int64_t, std::int64_t>> positions_by_time() const;

 private:
  std::vector<std::pair<std::optional<EventTime>, std::int64_t>> events_;
  std::optional<EventTime> last_invocation_;
  std::optional<EventTime> last_completion_;
  std::optional<std::size_t> first_contradiction_;
};

}  // namespace check
