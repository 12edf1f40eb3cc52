#include "core/schedule/schedule.hpp"

#include <algorithm>
#include <chrono>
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
  auto crontab = Crontab::parse(lowered);
  if (!crontab.ok()) return base::Error{crontab.error()};
  schedule.crontab_ = std::move(crontab).value();
  return schedule.in_zone(schedule.zone_);
}

Schedule Schedule::in_zone(Zone zone) const {
  Schedule moved = *this;
  moved.zone_ = std::move(zone);
  moved.text_ = crontab_.text() + ", " + moved.zone_.name;
  return moved;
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
  if (crontab_.any_hour()) return starts;
  if (crontab_.any_minute() || before - after >= kClockChangeMax || after - before > kClockChangeMax)
    return starts;
  return {starts.empty() ? clock_change(zone_, after, before) : starts.front()};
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
    local = crontab_.match(local, direction).value_or(limit);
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
  for (auto local = crontab_.match(edge - 1 + zone_.offset(edge - 1), 1); local && *local <= shown;
       local = crontab_.match(*local, 1))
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
  return own_fields && other_fields && own_fields->matches_like(*other_fields) &&
         zone_of(*this).agrees_with(zone_of(other.value()), begins);
}

std::optional<Crontab> Schedule::fields() const {
  if (!is_length()) return crontab_;
  const bool divides_hour = length_ % 60 == 0 && 3600 % length_ == 0;
  const bool divides_day = length_ % 3600 == 0 && kSecondsPerDay % length_ == 0;
  if (!divides_hour && !divides_day) return std::nullopt;
  return Crontab::parse(divides_hour ? "*/" + std::to_string(length_ / 60) + " * * * *"
                                     : "0 */" + std::to_string(length_ / 3600) + " * * *")
      .value();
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
