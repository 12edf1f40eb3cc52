#include "core/schedule/named_period.hpp"

#include <chrono>
#include <optional>
#include <string_view>

#include "core/base/parse_integer.hpp"

namespace client {
namespace {

// Consumes one of `separators`, if there are any, and a number of exactly `digits` digits up to `greatest`.
std::optional<unsigned> take_field(std::string_view& rest, std::string_view separators, std::size_t digits,
                                   unsigned greatest) {
  const std::size_t skipped = separators.empty() ? 0 : 1;
  if (rest.size() < skipped + digits || (skipped != 0 && separators.find(rest[0]) == std::string_view::npos))
    return std::nullopt;
  const auto value = base::parse_integer<unsigned>(rest.substr(skipped, digits));
  if (!value || *value > greatest) return std::nullopt;
  rest.remove_prefix(skipped + digits);
  return value;
}

std::optional<LocalSeconds> take_date(std::string_view& rest) {
  const auto year = take_field(rest, "", 4, 9999);
  const auto month = take_field(rest, "-", 2, 12);
  const auto day = take_field(rest, "-", 2, 31);
  if (!year || !month || !day || *year < 1970) return std::nullopt;
  const auto date =
      std::chrono::year(static_cast<int>(*year)) / std::chrono::month(*month) / std::chrono::day(*day);
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days(date).time_since_epoch().count() * kSecondsPerDay;
}

// Consumes one of `separators` and HH:MM[:SS], and returns that as seconds.
std::optional<std::int64_t> take_clock(std::string_view& rest, std::string_view separators) {
  const auto hour = take_field(rest, separators, 2, 23);
  const auto minute = take_field(rest, ":", 2, 59);
  if (!hour || !minute) return std::nullopt;
  return *hour * 3600 + *minute * 60 + take_field(rest, ":", 2, 59).value_or(0);
}

std::optional<WallSeconds> read_time(std::string_view rest, LocalSeconds midnight, const Zone& zone) {
  const auto clock = take_clock(rest, "T ");
  if (!clock) return std::nullopt;
  const auto local = midnight + *clock;
  if (rest.empty()) return zone.instant(local);
  if (rest == "Z") return local;
  const bool is_west = rest.starts_with('-');
  const auto offset = take_clock(rest, "+-");
  if (!offset || !rest.empty()) return std::nullopt;
  return is_west ? local + *offset : local - *offset;
}

}  // namespace

base::Result<NamedPeriod> named_period(const Schedule& schedule, const std::string& text) {
  std::string_view rest = text;
  const auto midnight = take_date(rest);
  if (midnight && rest.empty()) {
    const auto from = schedule.zone().instant(*midnight);
    const auto to = schedule.zone().instant(*midnight + kSecondsPerDay);
    const auto edge = schedule.last(to - 1);
    if (schedule.last(edge - 1) < from) return NamedPeriod{edge, edge >= from};
    return base::Error{"several periods begin on " + text + "; add a time, as in " + text + "T03:15"};
  }
  if (const auto time = midnight ? read_time(rest, *midnight, schedule.zone()) : std::nullopt) {
    const auto edge = schedule.last(*time);
    return NamedPeriod{edge, *time < edge + schedule.calls_at(edge)};
  }
  return base::Error{"invalid time '" + text +
                     "'; use a date or a time such as 2026-12-20, 2026-12-20T03:15 or "
                     "2026-12-20T03:15:00+01:00"};
}

}  // namespace client
