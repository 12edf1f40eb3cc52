#include "core/schedule/schedule.hpp"

#include <algorithm>
#include <chrono>
#include <sstream>
#include <utility>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"

namespace client {
namespace {

// A period begins at most this long before its scheduled time.
constexpr WallSeconds kEarlyMax = 5 * 60;
// Cron takes a larger clock change for a correction, and neither makes up nor suppresses a start.
constexpr WallSeconds kClockChangeMax = 3 * 3600;
// A search gives up after this long. Only a schedule whose every time is skipped gets that far.
constexpr WallSeconds kSearchMax = kSecondsPerDay * 366 * 41;
constexpr std::size_t kLinesMax = 12;
constexpr WallSeconds kYear10000 = 253'402'300'800;

std::string lower(std::string text) {
  std::ranges::transform(text, text.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return text;
}

// Accepts whole weeks in addition to the usual durations.
base::Result<base::Duration> parse_length(const std::string& text) {
  const auto weeks = text.ends_with('w') ? base::parse_integer<std::uint16_t>(text.substr(0, text.size() - 1))
                                         : std::nullopt;
  return base::parse_duration(weeks ? std::to_string(7 * *weeks) + "d" : text);
}

WallSeconds early_of(WallSeconds length) {
  return std::min(kEarlyMax, length / 10);
}

// Returns how early a period of this length begins. It must leave a short previous period to its own callers.
WallSeconds lead_of(WallSeconds previous, WallSeconds length) {
  return early_of(previous < 2 * kEarlyMax ? std::min(previous, length) : length);
}

// Returns the least offset within a day of `time` if `direction` is 1, and the greatest if it is -1.
std::int64_t offset_near(const Zone& zone, WallSeconds time, int direction) {
  const auto before = zone.offset(time - kSecondsPerDay), after = zone.offset(time + kSecondsPerDay);
  return direction > 0 ? std::min(before, after) : std::max(before, after);
}

// Returns the moment in (from, to] at which the offset changes.
WallSeconds clock_change(const Zone& zone, WallSeconds from, WallSeconds to) {
  const auto before = zone.offset(from);
  while (to - from > 1) {
    const auto middle = from + (to - from) / 2;
    (zone.offset(middle) == before ? from : to) = middle;
  }
  return to;
}

}  // namespace

base::Result<Schedule> Schedule::parse(const std::string& text, Zone zone) {
  Schedule schedule;
  schedule.zone_ = std::move(zone);
  const auto lowered = lower(text);
  if (const auto length = parse_length(lowered); length.ok()) {
    schedule.length_ = std::chrono::duration_cast<std::chrono::seconds>(length.value()).count();
    if (schedule.length_ <= 0 || std::chrono::seconds(schedule.length_) != length.value())
      return base::Error{"invalid period '" + text + "': it must be a positive whole number of seconds"};
    if (text.ends_with('M'))
      return base::Error{"ambiguous period '" + text +
                         "': use m for minutes, and month or five crontab fields for months"};
    schedule.text_ = "every " + base::format_duration(length.value());
    return schedule;
  }
  std::istringstream lines(lowered + ";");
  for (std::string line; std::getline(lines >> std::ws, line, ';');) {
    if (parse_length(line).ok())
      return base::Error{"the duration '" + line +
                         "' cannot be combined with another schedule; use crontab fields"};
    auto crontab = Crontab::parse(line);
    if (!crontab.ok()) return base::Error{crontab.error()};
    if (schedule.lines_.size() == kLinesMax)
      return base::Error{"a job can have at most " + std::to_string(kLinesMax) + " lines"};
    schedule.lines_.push_back(std::move(crontab).value());
  }
  std::ranges::sort(schedule.lines_, {}, &Crontab::text);
  const auto repeated = std::ranges::unique(schedule.lines_, {}, &Crontab::text);
  schedule.lines_.erase(repeated.begin(), repeated.end());
  return schedule.in_zone(schedule.zone_);
}

Schedule Schedule::in_zone(Zone zone) const {
  Schedule moved = *this;
  moved.zone_ = std::move(zone);
  moved.text_.clear();
  for (const auto& line : lines_) moved.text_ += (moved.text_.empty() ? "" : "; ") + line.text();
  moved.text_ += ", " + moved.zone_.name;
  return moved;
}

// Does Crontab::match() for all lines.
std::optional<LocalSeconds> Schedule::match(LocalSeconds local, int direction) const {
  std::optional<LocalSeconds> nearest;
  for (const auto& line : lines_) {
    const auto its = line.match(local, direction);
    if (its && (!nearest || (*nearest - *its) * direction > 0)) nearest = its;
  }
  return nearest;
}

// Returns the moments at which the job is started for a matching local time. A wildcard job starts whenever
// the clock shows that time. Any other job starts once: at the first occurrence, or when the time is skipped.
std::vector<WallSeconds> Schedule::starts_of(LocalSeconds local) const {
  const auto before = local - zone_.offset(local - kSecondsPerDay);
  const auto after = local - zone_.offset(local + kSecondsPerDay);
  if (before == after) return {before};
  std::vector<WallSeconds> starts;
  for (const auto time : {before, after}) {
    if (time + zone_.offset(time) == local) starts.push_back(time);
  }
  if (before - after >= kClockChangeMax || after - before > kClockChangeMax) return starts;
  bool has_wildcard = false, has_fixed_time = false;
  for (const auto& line : lines_) {
    if (line.match(local - 1, 1) != local) continue;
    has_wildcard = has_wildcard || line.any_hour() || line.any_minute();
    has_fixed_time = has_fixed_time || (!line.any_hour() && !line.any_minute());
  }
  if (starts.empty()) return has_fixed_time ? std::vector{clock_change(zone_, after, before)} : starts;
  return has_fixed_time && !has_wildcard ? std::vector{starts.front()} : starts;
}

// Returns the nearest scheduled time after `time` if `direction` is 1, or before it if that is -1. Near a
// clock change, local times are not in the order of their starts, so several are candidates.
WallSeconds Schedule::search(WallSeconds time, int direction) const {
  if (is_length())
    return (direction > 0 ? floor_of(time, length_) + 1 : floor_of(time - 1, length_)) * length_;
  const auto is_beyond = [direction](std::int64_t a, std::int64_t b) { return (a - b) * direction > 0; };
  std::optional<WallSeconds> nearest;
  LocalSeconds local = time + offset_near(zone_, time, direction);
  LocalSeconds limit = local + direction * kSearchMax;
  while (is_beyond(limit, local)) {
    local = match(local, direction).value_or(limit);
    for (const auto start : starts_of(local)) {
      if (!is_beyond(start, time) || (nearest && !is_beyond(*nearest, start))) continue;
      nearest = start;
      limit = start + offset_near(zone_, start, -direction);
    }
  }
  if (nearest) return *nearest;
  // Cron never starts this job. Its periods have a fixed length, so that other callers still get one.
  return (direction > 0 ? floor_of(time, kSearchMax) + 1 : floor_of(time - 1, kSearchMax)) * kSearchMax;
}

int Schedule::calls_at(WallSeconds edge) const {
  if (is_length()) return 1;
  int calls = 0;
  const auto shown = edge + zone_.offset(edge);
  for (auto local = match(edge - 1 + zone_.offset(edge - 1), 1); local && *local <= shown;
       local = match(*local, 1))
    calls += static_cast<int>(std::ranges::count(starts_of(*local), edge));
  return std::max(calls, 1);
}

lock::Period Schedule::period_at(WallSeconds now) const {
  auto begins = last(now), ends = next(now), following = next(ends);
  if (ends - lead_of(ends - begins, following - ends) <= now)
    begins = std::exchange(ends, std::exchange(following, next(following)));
  // Another caller's clock may be ahead, and that caller may be early for the following period.
  const auto early = early_of(ends - begins);
  const auto latest = now + early + std::max(early, early_of(following - ends));
  return {begins * 1000, ends * 1000, latest * 1000, text_};
}

lock::Period Schedule::period_from(WallSeconds edge, WallSeconds now) const {
  return {edge * 1000, next(edge) * 1000, period_at(now).latest, text_};
}

bool Schedule::explains(const lock::Period& period, const FindZone& find_zone) const {
  const auto begins = period.begins / 1000;
  if (begins < 0 || begins >= kYear10000) return false;
  if (const auto edge = last(begins); begins >= edge + calls_at(edge)) return false;
  if (period.schedule == text_) return true;
  // A zone that cannot be looked up counts as this one, since the period begins at the same time.
  const auto other = from_text(period.schedule, [&](const std::string& name) {
    const auto zone = find_zone(name);
    return zone.ok() ? zone.value() : zone_;
  });
  if (!other.ok()) return false;
  const auto own_fields = fields(), other_fields = other->fields();
  const auto zone_of = [](const Schedule& schedule) {
    return schedule.is_length() ? utc_zone() : schedule.zone_;
  };
  const auto is_same = [](const Crontab& one, const Crontab& two) { return one.matches_like(two); };
  return !own_fields.empty() && std::ranges::is_permutation(own_fields, other_fields, is_same) &&
         zone_of(*this).agrees_with(zone_of(other.value()), begins);
}

std::vector<Crontab> Schedule::fields() const {
  if (!is_length()) return lines_;
  const bool divides_hour = length_ % 60 == 0 && 3600 % length_ == 0;
  const bool divides_day = length_ % 3600 == 0 && kSecondsPerDay % length_ == 0;
  if (!divides_hour && !divides_day) return {};
  return {Crontab::parse(divides_hour ? "*/" + std::to_string(length_ / 60) + " * * * *"
                                      : "0 */" + std::to_string(length_ / 3600) + " * * *")
              .value()};
}

base::Result<Schedule> Schedule::from_text(const std::string& text, const FindZone& find_zone) {
  if (const std::string every = "every "; text.starts_with(every))
    return parse(text.substr(every.size()), utc_zone());
  const auto comma = text.find(", ");
  const auto zone = find_zone(comma == std::string::npos ? "UTC" : text.substr(comma + 2));
  if (!zone.ok()) return base::Error{zone.error()};
  return parse(text.substr(0, comma), zone.value());
}

}  // namespace client
