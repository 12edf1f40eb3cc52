#include "core/schedule/crontab.hpp"

#include <array>
#include <chrono>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/parse_integer.hpp"

namespace client {
namespace {

// The 29th of February is a certain weekday every 28 years, or after 40 where a century has no leap day.
constexpr std::int64_t kSearchDays = 41 * 366;
constexpr std::int64_t kMinutesPerDay = 24 * 60;
constexpr std::array kWeekdays = {"sunday",   "monday", "tuesday", "wednesday",
                                  "thursday", "friday", "saturday"};
constexpr std::array kMonths = {"january", "february", "march",     "april",   "may",      "june",
                                "july",    "august",   "september", "october", "november", "december"};

// The units, the words of systemd.time(7), and those of crontab(5), whose week begins on Sunday.
constexpr std::pair<std::string_view, const char*> kWords[] = {
    {"minute", "* * * * *"},         {"minutely", "* * * * *"},
    {"hour", "0 * * * *"},           {"hourly", "0 * * * *"},
    {"@hourly", "0 * * * *"},        {"day", "0 0 * * *"},
    {"daily", "0 0 * * *"},          {"@daily", "0 0 * * *"},
    {"@midnight", "0 0 * * *"},      {"week", "0 0 * * 1"},
    {"weekly", "0 0 * * 1"},         {"@weekly", "0 0 * * 0"},
    {"month", "0 0 1 * *"},          {"monthly", "0 0 1 * *"},
    {"@monthly", "0 0 1 * *"},       {"quarterly", "0 0 1 1,4,7,10 *"},
    {"semiannually", "0 0 1 1,7 *"}, {"year", "0 0 1 1 *"},
    {"yearly", "0 0 1 1 *"},         {"@yearly", "0 0 1 1 *"},
    {"annually", "0 0 1 1 *"},       {"@annually", "0 0 1 1 *"}};

struct Span {
  const char* what;
  unsigned least;
  unsigned greatest;
};
constexpr std::array<Span, 5> kSpans = {
    {{"minute", 0, 59}, {"hour", 0, 23}, {"day", 1, 31}, {"month", 1, 12}, {"weekday", 0, 7}}};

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
bool read_part(std::string part, const Span& span, std::bitset<60>& values) {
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
  for (std::uint64_t value = *first; value <= *last; value += step) values.set(value);
  return true;
}

bool read_field(const std::string& text, const Span& span, std::bitset<60>& values) {
  std::istringstream parts(text + ",");
  for (std::string part; std::getline(parts, part, ',');) {
    if (!read_part(part, span, values)) return false;
  }
  return true;
}

std::string fields_of(const std::string& text) {
  for (const auto& [word, fields] : kWords) {
    if (text == word) return fields;
  }
  if (const auto weekday = index_in(kWeekdays, text)) return "0 0 * * " + std::to_string(*weekday);
  return text;
}

}  // namespace

base::Result<Crontab> Crontab::parse(const std::string& text) {
  Crontab crontab;
  crontab.text_ = fields_of(text);
  crontab.is_word_ = crontab.text_ != text;
  std::istringstream stream(crontab.text_);
  std::vector<std::string> parts;
  for (std::string word; stream >> word;) parts.push_back(word);
  if (parts.size() != kSpans.size())
    return base::Error{"invalid schedule '" + text +
                       "'; use a duration such as 1h, a unit (hour, day, week, month, year), a weekday, "
                       "a word such as @daily, or five crontab fields such as '15 3 * * *'"};
  const std::array values = {&crontab.minutes_, &crontab.hours_, &crontab.days_, &crontab.months_,
                             &crontab.weekdays_};
  for (std::size_t i = 0; i < kSpans.size(); ++i) {
    if (!read_field(parts[i], kSpans[i], *values[i]))
      return base::Error{std::string("invalid ") + kSpans[i].what + " '" + parts[i] + "'; use numbers from " +
                         std::to_string(kSpans[i].least) + " to " + std::to_string(kSpans[i].greatest) +
                         ", or lists, ranges and steps such as 1-5,10 or */2"};
  }
  if (crontab.weekdays_.test(7)) crontab.weekdays_.set(0);
  crontab.any_minute_ = parts[0].starts_with('*');
  crontab.any_hour_ = parts[1].starts_with('*');
  crontab.either_day_ = !parts[2].starts_with('*') && !parts[4].starts_with('*');
  if (!crontab.match(0, 1)) return base::Error{"invalid schedule '" + text + "': no date matches it"};
  return crontab;
}

bool Crontab::matches_day(std::int64_t day) const {
  const std::chrono::sys_days date{std::chrono::days(day)};
  const std::chrono::year_month_day parts(date);
  const bool by_day = days_.test(unsigned{parts.day()});
  const bool by_weekday = weekdays_.test(std::chrono::weekday(date).c_encoding());
  return months_.test(unsigned{parts.month()}) && (either_day_ ? by_day || by_weekday : by_day && by_weekday);
}

bool Crontab::matches_like(const Crontab& other) const {
  if (minutes_ != other.minutes_ || hours_ != other.hours_) return false;
  // Within 28 years, every date falls on every weekday.
  for (std::int64_t day = 0; day < 28 * 366; ++day) {
    if (matches_day(day) != other.matches_day(day)) return false;
  }
  return true;
}

std::optional<LocalSeconds> Crontab::match(LocalSeconds local, int direction) const {
  const auto first = direction > 0 ? floor_of(local, 60) + 1 : floor_of(local - 1, 60);
  auto day = floor_of(first, kMinutesPerDay);
  auto minute = first - day * kMinutesPerDay;
  for (std::int64_t searched = 0; searched < kSearchDays; ++searched, day += direction) {
    for (const bool matches = matches_day(day); matches && minute >= 0 && minute < kMinutesPerDay;
         minute += direction) {
      const auto index = static_cast<std::size_t>(minute);
      if (!hours_[index / 60])
        minute = minute / 60 * 60 + (direction > 0 ? 59 : 0);
      else if (minutes_[index % 60])
        return day * kSecondsPerDay + minute * 60;
    }
    minute = direction > 0 ? 0 : kMinutesPerDay - 1;
  }
  return std::nullopt;
}

}  // namespace client
