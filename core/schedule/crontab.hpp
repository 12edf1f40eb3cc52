// The five time fields of a crontab(5) line. They match local times, regardless of clock changes.
#pragma once

#include <bitset>
#include <optional>
#include <string>

#include "core/schedule/zone.hpp"

namespace client {

class Crontab {
 public:
  // Accepts five fields or a word that stands for them, such as "day", "@daily" or "monday", in lower case.
  static base::Result<Crontab> parse(const std::string& text);

  // Returns the nearest match after `local` if `direction` is 1, or before it if that is -1. Returns nullopt
  // if no date matches.
  std::optional<LocalSeconds> match(LocalSeconds local, int direction) const;

  // Cron treats a clock change differently if the minute or the hour field begins with `*`.
  bool any_minute() const { return any_minute_; }
  bool any_hour() const { return any_hour_; }
  // Returns whether the text was a word, and not five fields.
  bool is_word() const { return is_word_; }
  // Returns the five fields as they were written.
  const std::string& text() const { return text_; }
  // Returns whether both match the same local times, however they are written.
  bool matches_like(const Crontab& other) const;

 private:
  bool matches_day(std::int64_t day) const;

  std::string text_;
  std::bitset<60> minutes_, hours_, days_, months_, weekdays_;
  bool is_word_ = false;
  bool any_minute_ = false;
  bool any_hour_ = false;
  bool either_day_ = false;  // Both day fields are restricted, so a day needs to match only one.
};

// Rounds towards minus infinity.
inline std::int64_t floor_of(std::int64_t value, std::int64_t unit) {
  return value / unit - (value % unit < 0 ? 1 : 0);
}

}  // namespace client
