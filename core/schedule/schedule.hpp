// A job's schedule on the wall clock of a time zone, and the periods that follow from it. A scheduled time is
// a moment at which Debian's cron starts the job, also when the clocks change.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "core/api/types.hpp"
#include "core/schedule/crontab.hpp"
#include "core/schedule/zone.hpp"

namespace client {

class Schedule {
 public:
  // Accepts a length such as 90, 1h or 2w, counted from 1970 in UTC, or what Crontab accepts. Semicolons
  // separate several crontab lines, and each time of any line then starts a period.
  static base::Result<Schedule> parse(const std::string& text, Zone zone);
  // Accepts what text() returns.
  static base::Result<Schedule> from_text(const std::string& text, const FindZone& find_zone);

  // Returns the same fields in another zone. Requires that this is no length.
  Schedule in_zone(Zone zone) const;

  // Return the last scheduled time up to `time`, and the first one after it.
  WallSeconds last(WallSeconds time) const { return search(time + 1, -1); }
  WallSeconds next(WallSeconds time) const { return search(time, 1); }
  // Returns how often cron starts the job at this scheduled time: once for each time that a clock change has
  // skipped, and once if the time itself matches.
  int calls_at(WallSeconds edge) const;

  // Returns the period of a caller at `now`. A period begins slightly before its scheduled time, because
  // callers arrive at that time and their clocks differ.
  lock::Period period_at(WallSeconds now) const;
  // Returns the period that begins at this scheduled time.
  lock::Period period_from(WallSeconds edge, WallSeconds now) const;
  // Returns whether another caller's period follows from this schedule. That caller may spell the fields
  // differently, and its zone may have another name if it has the same rules.
  bool explains(const lock::Period& period, const FindZone& find_zone) const;

  // Returns the canonical form, such as "15 3 * * *, Europe/Berlin".
  const std::string& text() const { return text_; }
  const Zone& zone() const { return zone_; }
  bool is_length() const { return length_ > 0; }
  // Returns whether the user has written five fields, and so has stated when the job starts.
  bool declares_time() const { return !is_length() && std::ranges::none_of(lines_, &Crontab::is_word); }

 private:
  // For a length, returns the fields that mean the same in UTC, if there are any.
  std::vector<Crontab> fields() const;
  std::optional<LocalSeconds> match(LocalSeconds local, int direction) const;
  std::vector<WallSeconds> starts_of(LocalSeconds local) const;
  WallSeconds search(WallSeconds time, int direction) const;

  std::string text_;
  Zone zone_;
  WallSeconds length_ = 0;      // 0 if `lines_` apply
  std::vector<Crontab> lines_;  // sorted by their text
};

}  // namespace client
