#include "sim/check/history/jepsen/event_times.hpp"

#include <algorithm>

#include "core/base/parse_integer.hpp"

namespace check {

namespace {

std::optional<std::int64_t> fraction_of(std::string_view digits) {
  std::string padded(digits);
  padded.resize(18, '0');
  return base::parse_integer<std::int64_t>(padded);
}

// The result has the order of the dates, but counts each month as 31 days. An offset can therefore misplace
// an event on the first or last day of a month.
std::optional<EventTime> parse_date_time(std::string_view text) {
  constexpr std::string_view kExample = "2026-01-31T09:26:53";
  if (text.size() < kExample.size() || text[4] != '-') return std::nullopt;
  struct Field {
    std::size_t at, size;
    std::int64_t radix;
  };
  EventTime time;
  for (const auto [at, size, radix] :
       {Field{0, 4, 1}, {5, 2, 12}, {8, 2, 31}, {11, 2, 24}, {14, 2, 60}, {17, 2, 60}}) {
    const auto number = base::parse_integer<std::uint16_t>(text.substr(at, size));
    if (!number) return std::nullopt;
    time.whole = time.whole * radix + *number;
  }
  text.remove_prefix(kExample.size());
  if (text.starts_with('.') || text.starts_with(',')) {
    const auto digits = text.substr(1, text.find_first_not_of("0123456789", 1) - 1);
    time.fraction = fraction_of(digits).value_or(0);
    text.remove_prefix(1 + digits.size());
  }
  if (text.size() < 5) return time;
  const auto hours = base::parse_integer<std::uint8_t>(text.substr(1, 2));
  const auto minutes = base::parse_integer<std::uint8_t>(text.substr(text[3] == ':' ? 4 : 3, 2));
  if (!hours || !minutes) return std::nullopt;
  time.whole += (*hours * std::int64_t{60} + *minutes) * (text[0] == '-' ? 60 : -60);
  return time;
}

}  // namespace

std::optional<EventTime> parse_event_time(const Edn& time) {
  constexpr std::string_view kInstant = "#inst \"";
  const std::string_view text = time.atom;
  const auto point = text.find('.');
  const auto whole = base::parse_integer<std::int64_t>(text.substr(0, point));
  if (!whole) return parse_date_time(text.substr(text.starts_with(kInstant) ? kInstant.size() : 0));
  if (point == std::string_view::npos) return EventTime{*whole};
  const auto fraction = fraction_of(text.substr(point + 1));
  if (!fraction) return std::nullopt;
  return EventTime{*whole, text.starts_with('-') ? -*fraction : *fraction};
}

void EventTimes::add(std::int64_t position, std::size_t line, Role role, std::optional<EventTime> time) {
  events_.emplace_back(time || events_.empty() ? time : events_.back().first, position);
  if (!time || role == Role::other) return;
  auto& own = role == Role::invocation ? last_invocation_ : last_completion_;
  const auto& opposite = role == Role::invocation ? last_completion_ : last_invocation_;
  if (time < opposite && !first_contradiction_) first_contradiction_ = line;
  own = std::max(own, time);
}

std::vector<std::pair<std::int64_t, std::int64_t>> EventTimes::positions_by_time() const {
  auto sorted = events_;
  std::ranges::sort(sorted);
  std::vector<std::pair<std::int64_t, std::int64_t>> positions;
  for (std::size_t i = 0; i < sorted.size(); ++i) {
    const bool is_tie = i > 0 && sorted[i].first && sorted[i].first == sorted[i - 1].first;
    positions.emplace_back(sorted[i].second, is_tie ? positions.back().second : events_[i].second);
  }
  std::ranges::sort(positions);
  return positions;
}

}  // namespace check
