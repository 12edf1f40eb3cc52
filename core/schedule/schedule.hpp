// A job's schedule on the wall clock of a time zone, and the periods that follow from it.
#pragma once

#include <bitset>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/api/types.hpp"
#include "core/base/result.hpp"

namespace client {

// Seconds since 1970 in UTC.
using WallSeconds = std::int64_t;

struct Zone {
  std::string name;  // such as Europe/Berlin
  // Returns how many seconds local time is ahead of UTC at that moment.
  std::function<std::int64_t(WallSeconds)> offset;
};

class Schedule {
 public:
  // Accepts a length such as 1h, counted from 1970; hour, day, week, month, year or a weekday, meaning the
  // start of each; or five fields as in crontab(5).
  static base::Result<Schedule> parse(const std::string& text, Zone zone);

  // Return the last scheduled time up to `time`, and the first one after it, or nullopt if there is none for
  // decades.
  std::optional<WallSeconds> last(WallSeconds time) const;
  std::optional<WallSeconds> next(WallSeconds time) const;

  // Returns the period of a caller at `now`. A period begins slightly before its scheduled time, because
  // callers arrive at that time and their clocks differ.
  lock::Period period_at(WallSeconds now) const;
  // Returns the period that begins at this scheduled time.
  lock::Period period_from(WallSeconds edge, WallSeconds now) const;

  // Returns the canonical form, such as "15 3 * * *, Europe/Berlin".
  const std::string& text() const { return text_; }

 private:
  struct Fields {
    std::bitset<60> minutes;
    std::bitset<24> hours;
    std::bitset<32> days;     // of the month, from 1
    std::bitset<13> months;   // from 1
    std::bitset<7> weekdays;  // from Sunday
    // If no hour is named, the job runs by elapsed time, and thus also in a repeated hour.
    bool any_hour = false;
    bool any_day = false;
    bool any_weekday = false;
  };
  static base::Result<Fields> read_fields(const std::string& text);
  bool matches_day(std::int64_t day) const;
  std::vector<WallSeconds> edges_of(std::int64_t day) const;
  std::int64_t day_of(WallSeconds time) const;
  WallSeconds instant(std::int64_t day, std::int64_t minutes) const;

  std::string text_;
  Zone zone_;
  WallSeconds length_ = 0;  // 0 if `fields_` apply
  Fields fields_;
};

}  // namespace client
