// When a job is due: a schedule on the wall clock of a time zone, and the periods that it makes.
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

// Since 1970, UTC.
using WallSeconds = std::int64_t;

struct Zone {
  std::string name;  // such as Europe/Berlin
  // How many seconds local time is ahead of UTC at that moment.
  std::function<std::int64_t(WallSeconds)> offset;
};

class Schedule {
 public:
  // A length such as 1h, counted from 1970; hour, day, week, month, year or a weekday, by their beginnings;
  // or five fields as in crontab(5).
  static base::Result<Schedule> parse(const std::string& text, Zone zone);

  // The last edge that is not behind `time`, and the first that is. Nothing: there is none for decades.
  std::optional<WallSeconds> last(WallSeconds time) const;
  std::optional<WallSeconds> next(WallSeconds time) const;

  // The period in which whoever asks now wants its run. It begins a little before its edge, since callers
  // come at the edge and their clocks differ.
  lock::Period period_at(WallSeconds now) const;
  // The one that begins at that edge.
  lock::Period period_from(WallSeconds edge, WallSeconds now) const;

  // As all callers tell it: "15 3 * * *, Europe/Berlin".
  const std::string& text() const { return text_; }

 private:
  struct Fields {
    std::bitset<60> minutes;
    std::bitset<24> hours;
    std::bitset<32> days;     // of the month, from 1
    std::bitset<13> months;   // from 1
    std::bitset<7> weekdays;  // from Sunday
    // Without a named hour a job is due by elapsed time: also in an hour that comes twice.
    bool any_hour = false;
    bool any_day = false;
    bool any_weekday = false;
  };
  static base::Result<Fields> read_fields(const std::string& text);
  bool is_due_on(std::int64_t day) const;
  std::vector<WallSeconds> edges_of(std::int64_t day) const;
  std::int64_t day_of(WallSeconds time) const;
  WallSeconds instant(std::int64_t day, std::int64_t minutes) const;

  std::string text_;
  Zone zone_;
  WallSeconds length_ = 0;  // 0: by fields
  Fields fields_;
};

}  // namespace client
