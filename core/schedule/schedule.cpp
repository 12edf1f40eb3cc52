#include "core/schedule/schedule.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <sstream>
#include <string_view>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"

namespace client {
namespace {

constexpr WallSeconds kMinute = 60, kHour = 60 * kMinute, kDay = 24 * kHour;
// The 29th of February is a certain weekday every 28 years, or after 40 where a century has no leap day.
constexpr std::int64_t kSearchDays = 41 * 366;
// A period begins at most this long before its scheduled time.
constexpr WallSeconds kEarlyMax = 5 * kMinute;
constexpr std::array kWeekdays = {"sunday",   "monday", "tuesday", "wednesday",
                                  "thursday", "friday", "saturday"};
constexpr std::array kMonths = {"january", "february", "march",     "april",   "may",      "june",
                                "july",    "august",   "september", "october", "november", "december"};

struct Span {
  const char* what;
  unsigned least;
  unsigned greatest;
};
constexpr std::array<Span, 5> kSpans = {
    {{"minute", 0, 59}, {"hour", 0, 23}, {"day", 1, 31}, {"month", 1, 12}, {"weekday", 0, 7}}};

std::string lower(std::string text) {
  std::ranges::transform(text, text.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return text;
}

// Matches a full name or its first three letters.
template <class Names>
std::optional<unsigned> index_in(const Names& names, const std::string& word) {
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (word == names[i] || (word.size() == 3 && std::string_view(names[i]).starts_with(word)))
      return static_cast<unsigned>(i);
  }
  return std::nullopt;
}

std::optional<unsigned> value_of(const std::string& word, const Span& span) {
  if (span.greatest == 12) {
    if (const auto month = index_in(kMonths, word)) return *month + 1;
  }
  if (span.greatest == 7) {
    if (const auto day = index_in(kWeekdays, word)) return day;
  }
  const auto value = base::parse_integer<unsigned>(word);
  return value && *value >= span.least && *value <= span.greatest ? value : std::nullopt;
}

// Reads one element of a list, such as 10-50/10. Returns false if it is invalid.
bool read_part(std::string part, const Span& span, std::vector<unsigned>& values) {
  unsigned step = 1;
  const auto slash = part.find('/');
  if (slash != std::string::npos) {
    step = base::parse_integer<unsigned>(part.substr(slash + 1)).value_or(0);
    part.resize(slash);
  }
  const auto dash = part.find('-');
  std::optional<unsigned> first = span.least, last = span.greatest;
  if (part != "*") {
    first = value_of(part.substr(0, dash), span);
    if (dash != std::string::npos)
      last = value_of(part.substr(dash + 1), span);
    else if (slash == std::string::npos)
      last = first;
  }
  if (!first || !last || *first > *last || step == 0) return false;
  for (auto value = *first; value <= *last; value += step) values.push_back(value);
  return true;
}

std::optional<std::vector<unsigned>> read_field(const std::string& text, const Span& span) {
  std::vector<unsigned> values;
  std::istringstream parts(text + ",");
  for (std::string part; std::getline(parts, part, ',');) {
    if (!read_part(part, span, values)) return std::nullopt;
  }
  return values;
}

// Expands a keyword such as "day" to five fields.
std::string fields_of(const std::string& text) {
  if (text == "hour") return "0 * * * *";
  if (text == "day") return "0 0 * * *";
  if (text == "week") return "0 0 * * 1";
  if (text == "month") return "0 0 1 * *";
  if (text == "year") return "0 0 1 1 *";
  if (const auto weekday = index_in(kWeekdays, text)) return "0 0 * * " + std::to_string(*weekday);
  return text;
}

WallSeconds early_of(WallSeconds length) {
  return std::min(kEarlyMax, length / 10);
}

std::int64_t floor_of(std::int64_t value, std::int64_t unit) {
  return value / unit - (value % unit < 0 ? 1 : 0);
}

}  // namespace

base::Result<Schedule::Fields> Schedule::read_fields(const std::string& text) {
  std::istringstream stream(text);
  std::vector<std::string> parts;
  for (std::string word; stream >> word;) parts.push_back(word);
  if (parts.size() != kSpans.size())
    return base::Error{"invalid schedule '" + text +
                       "'; use a duration such as 1h, a unit (hour, day, week, month, year), "
                       "a weekday, or five crontab fields such as '15 3 * * *'"};
  Fields fields;
  for (std::size_t i = 0; i < kSpans.size(); ++i) {
    const auto values = read_field(parts[i], kSpans[i]);
    if (!values)
      return base::Error{std::string("invalid ") + kSpans[i].what + " '" + parts[i] + "'; use numbers from " +
                         std::to_string(kSpans[i].least) + " to " + std::to_string(kSpans[i].greatest) +
                         ", or lists, ranges and steps such as 1-5,10 or */2"};
    for (const auto value : *values) {
      if (i == 0) fields.minutes.set(value);
      if (i == 1) fields.hours.set(value);
      if (i == 2) fields.days.set(value);
      if (i == 3) fields.months.set(value);
      if (i == 4) fields.weekdays.set(value % 7);
    }
  }
  fields.any_hour = parts[1].starts_with('*');
  fields.any_day = parts[2].starts_with('*');
  fields.any_weekday = parts[4].starts_with('*');
  return fields;
}

base::Result<Schedule> Schedule::parse(const std::string& text, Zone zone) {
  Schedule schedule;
  const auto lowered = lower(text);
  if (const auto length = base::parse_duration(lowered, false); length.ok()) {
    schedule.length_ = std::chrono::duration_cast<std::chrono::seconds>(length.value()).count();
    if (schedule.length_ <= 0 || std::chrono::seconds(schedule.length_) != length.value())
      return base::Error{"invalid period '" + text + "': it must be a positive whole number of seconds"};
    schedule.text_ = "every " + base::format_duration(length.value());
    return schedule;
  }
  auto fields = read_fields(fields_of(lowered));
  if (!fields.ok()) return base::Error{fields.error()};
  schedule.fields_ = std::move(fields).value();
  schedule.text_ = fields_of(lowered) + ", " + zone.name;
  schedule.zone_ = std::move(zone);
  if (!schedule.next(0)) return base::Error{"invalid schedule '" + text + "': no date matches it"};
  return schedule;
}

std::int64_t Schedule::day_of(WallSeconds time) const {
  return floor_of(time + zone_.offset(time), kDay);
}

// A local time in a DST gap moves later by the length of the gap. In an overlap the first occurrence counts.
WallSeconds Schedule::instant(std::int64_t day, std::int64_t minutes) const {
  const auto local = day * kDay + minutes * kMinute;
  const auto before = local - zone_.offset(local - kDay), after = local - zone_.offset(local + kDay);
  for (const auto time : {std::min(before, after), std::max(before, after)}) {
    if (time + zone_.offset(time) == local) return time;
  }
  return before;
}

// If both a day of the month and a weekday are named, either one matches, as in cron.
bool Schedule::matches_day(std::int64_t day) const {
  const std::chrono::sys_days date{std::chrono::days(day)};
  const std::chrono::year_month_day parts(date);
  const bool by_day = fields_.days.test(unsigned{parts.day()});
  const bool by_weekday = fields_.weekdays.test(std::chrono::weekday(date).c_encoding());
  const bool either = !fields_.any_day && !fields_.any_weekday;
  return fields_.months.test(unsigned{parts.month()}) &&
         (either ? by_day || by_weekday : by_day && by_weekday);
}

// Returns the scheduled times of a day since 1970, sorted.
std::vector<WallSeconds> Schedule::edges_of(std::int64_t day) const {
  std::vector<WallSeconds> edges;
  if (!matches_day(day)) return edges;
  const auto add = [&](std::int64_t minutes, WallSeconds at) {
    if (fields_.minutes.test(static_cast<std::size_t>(minutes % 60)) &&
        fields_.hours.test(static_cast<std::size_t>(minutes / 60)))
      edges.push_back(at);
  };
  if (fields_.any_hour) {
    const auto end = instant(day + 1, 0);
    for (auto at = instant(day, 0); at < end; at += kMinute)
      add((at + zone_.offset(at) - day * kDay) / kMinute % (24 * 60), at);
    return edges;
  }
  for (std::int64_t minutes = 0; minutes < 24 * 60; ++minutes) add(minutes, instant(day, minutes));
  std::ranges::sort(edges);
  edges.erase(std::unique(edges.begin(), edges.end()), edges.end());
  return edges;
}

std::optional<WallSeconds> Schedule::last(WallSeconds time) const {
  if (length_ > 0) return floor_of(time, length_) * length_;
  const auto today = day_of(time);
  for (auto day = today; day > today - kSearchDays; --day) {
    const auto edges = edges_of(day);
    const auto later = std::ranges::upper_bound(edges, time);
    if (later != edges.begin()) return *std::prev(later);
  }
  return std::nullopt;
}

std::optional<WallSeconds> Schedule::next(WallSeconds time) const {
  if (length_ > 0) return (floor_of(time, length_) + 1) * length_;
  const auto today = day_of(time);
  for (auto day = today; day < today + kSearchDays; ++day) {
    const auto edges = edges_of(day);
    const auto later = std::ranges::upper_bound(edges, time);
    if (later != edges.end()) return *later;
  }
  return std::nullopt;
}

lock::Period Schedule::period_from(WallSeconds edge, WallSeconds now) const {
  const auto end = next(edge);
  CHECK(end);
  return {edge * 1000, *end * 1000, (now + 2 * early_of(*end - edge)) * 1000, text_};
}

lock::Period Schedule::period_at(WallSeconds now) const {
  const auto coming = next(now);
  CHECK(coming);
  const auto after = next(*coming);
  CHECK(after);
  const bool has_come = *coming - early_of(*after - *coming) <= now;
  return period_from(has_come ? *coming : last(now).value_or(*coming), now);
}

}  // namespace client
