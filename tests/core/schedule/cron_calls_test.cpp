// Three machines call a job as Debian's cron or a systemd timer does, in every zone of tzdata. Each call must
// get one run, and no period may run twice. RC_PARAMS=max_success=N scales the number of cases.
#include <bit>
#include <chrono>
#include <filesystem>
#include <gtest/gtest.h>
#include <random>
#include <rapidcheck.h>
#include <set>
#include <sstream>

#include "core/schedule/periods.hpp"
#include "net/zone/zone_database.hpp"

namespace cron_calls {
namespace {

using client::WallSeconds;
using client::Zone;
constexpr WallSeconds kHour = 3600, kDay = client::kSecondsPerDay;

int draw(int least, int greatest) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(least, greatest + 1));
}

struct Field {
  std::string text;
  std::uint64_t values = 0;

  bool has(unsigned value) const { return (values >> value & 1U) != 0; }
  bool is_star() const { return text[0] == '*'; }
  void add(const std::string& part, int first, int last, int step) {
    text += (text.empty() ? "" : ",") + part;
    for (int value = first; value <= last; value += step) values |= std::uint64_t{1} << value;
  }
};

// Most numbers are at most `usual`.
Field draw_field(int least, int greatest, int usual, int star_percent) {
  Field field;
  if (draw(1, 100) <= star_percent) {
    const int step = draw(0, 1) == 0 ? 1 : draw(2, greatest / 2);
    field.add(step == 1 ? "*" : "*/" + std::to_string(step), least, greatest, step);
    return field;
  }
  for (int parts = draw(1, 3); parts > 0; --parts) {
    const int first = draw(least, draw(0, 2) == 0 ? greatest : usual);
    const int last = draw(0, 2) == 0 ? draw(first, greatest) : first;
    const int step = draw(1, 1 + greatest / 6);
    const auto range = "-" + std::to_string(last) + "/" + std::to_string(step);
    field.add(std::to_string(first) + (last == first ? "" : range), first, last, step);
  }
  return field;
}

struct Line {
  Field minute = draw_field(0, 59, 59, 30);
  Field hour = draw_field(0, 23, 3, 25);  // Clocks change at night.
  Field day = draw(0, 3) == 0 ? draw_field(1, 31, 31, 30) : Field{"*", ~std::uint64_t{0}};
  Field month = draw(0, 5) == 0 ? draw_field(1, 12, 12, 30) : Field{"*", ~std::uint64_t{0}};
  Field weekday = draw(0, 3) == 0 ? draw_field(0, 6, 1, 30) : Field{"*", ~std::uint64_t{0}};

  std::string text() const {
    return minute.text + " " + hour.text + " " + day.text + " " + month.text + " " + weekday.text;
  }
  bool matches(std::int64_t local_minute) const {
    if (!minute.has(local_minute % 60) || !hour.has(local_minute / 60 % 24)) return false;
    const std::chrono::sys_days days{std::chrono::days(local_minute / 1440)};
    const std::chrono::year_month_day date(days);
    const bool by_day = day.has(unsigned{date.day()});
    const bool by_weekday = weekday.has(std::chrono::weekday(days).c_encoding());
    return month.has(unsigned{date.month()}) &&
           (day.is_star() || weekday.is_star() ? by_day && by_weekday : by_day || by_weekday);
  }
};

// A minute in which cron starts the job.
struct Start {
  WallSeconds time;
  int by_cron;
  int by_systemd;
};

// Cron wakes each minute and compares the local time with the minute up to which it has started fixed-time
// jobs; see cron(8). A timer fires when the clock shows a matching time that is later than any before.
std::vector<Start> starts_of(const Line& line, const Zone& zone, WallSeconds from, WallSeconds to) {
  const bool is_wildcard = line.minute.is_star() || line.hour.is_star();
  std::vector<Start> starts;
  auto done = (from + zone.offset(from)) / 60;
  for (auto time = from + 60; time < to; time += 60) {
    const auto shown = (time + zone.offset(time)) / 60;
    const auto jump = shown - done;
    const bool is_correction = jump <= -180 || jump > 180;
    const int matches = line.matches(shown) ? 1 : 0;
    int calls = is_wildcard || is_correction ? matches : 0;
    for (auto minute = done + 1; !is_wildcard && !is_correction && minute <= shown; ++minute)
      calls += line.matches(minute) ? 1 : 0;
    if (calls > 0) starts.push_back({time, calls, jump > 0 ? matches : 0});
    if (jump > 0 || is_correction) done = shown;
  }
  return starts;
}

// What the servers do with the requests for one job.
class Job {
 public:
  explicit Job(client::Schedule schedule) : schedule_(std::move(schedule)) {}

  // Returns whether this call runs the job.
  bool call(int machine, WallSeconds now) {
    if (now * 1000 >= expires_) record_.reset();
    const auto period =
        client::wanted_periods(schedule_, now, record_, false, runner_ == machine).periods.back();
    if (record_ && record_->begins >= period.begins && record_->begins <= period.latest) return false;
    RC_ASSERT(has_run_.insert(period.begins).second);
    RC_ASSERT(!client::is_skipped(schedule_, now, period, false));
    record_ = period;
    runner_ = machine;
    expires_ = now * 1000 + client::keep_of(period).count();
    return true;
  }
  const lock::Period& period() const { return *record_; }

 private:
  client::Schedule schedule_;
  std::optional<lock::Period> record_;
  int runner_ = -1;
  std::int64_t expires_ = 0;
  std::set<std::int64_t> has_run_;
};

std::int64_t calls_checked = 0;

void check_calls(const Line& line, const Zone& zone, WallSeconds from, WallSeconds to) {
  RC_LOG() << "'" << line.text() << "' in " << zone.name << "\n";
  const auto starts = starts_of(line, zone, from, to);
  const bool uses_systemd = draw(0, 3) == 0;
  std::mt19937 random(static_cast<unsigned>(draw(0, 1'000'000)));
  const auto schedule = client::Schedule::parse(line.text(), zone);
  RC_PRE(schedule.ok() || !starts.empty());  // such as the 30th of February
  RC_ASSERT(schedule.ok());
  Job job(schedule.value());
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const auto time = starts[i].time;
    const auto before = time - (i > 0 ? starts[i - 1].time : from);
    const auto after = (i + 1 < starts.size() ? starts[i + 1].time : to) - time;
    // These are the limits that docs/once.md promises.
    const auto early = std::min({before / 10, after / 10, WallSeconds{300}});
    const auto late = std::min(after / 2 - 1, WallSeconds{900});
    // Cron makes up for skipped times ten seconds apart. Those that reach into the next period are left out.
    const auto calls =
        std::min<WallSeconds>(uses_systemd ? starts[i].by_systemd : starts[i].by_cron, late / 10);
    for (WallSeconds call = 0; call < calls; ++call, ++calls_checked) {
      int runs = 0;
      for (int turn = 0, first = static_cast<int>(random() % 3); turn < 3; ++turn) {
        const WallSeconds least = 10 * call - early;
        const WallSeconds jitters[] = {least, late, 10 * call + 1,
                                       std::uniform_int_distribution(least, late)(random)};
        runs += job.call((first + turn) % 3, time + jitters[random() % 4]) ? 1 : 0;
      }
      const bool ends_at_next_call = i + 1 == starts.size() || job.period().ends == (time + after) * 1000;
      if (runs != 1 || job.period().begins != (time + call) * 1000 || !ends_at_next_call) {
        RC_FAIL("call " + std::to_string(call) + " at " + std::to_string(time) + " got " +
                std::to_string(runs) + " runs of the period " + std::to_string(job.period().begins) + ".." +
                std::to_string(job.period().ends));
      }
    }
  }
}

std::vector<Zone> all_zones() {
  std::set<std::string> names;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(net::zone_directory())) {
    const auto name = entry.path().lexically_relative(net::zone_directory()).string();
    if (!entry.is_symlink() && !name.starts_with("right") && !name.starts_with("posix")) names.insert(name);
  }
  std::vector<Zone> zones;
  for (const auto& name : names) {
    if (const auto zone = net::find_zone(name)) zones.push_back(zone.value());
  }
  return zones;
}

// Returns a midnight in UTC between 2015 and 2045.
WallSeconds draw_day() {
  return draw(45 * 365, 75 * 365) * kDay;
}

// Returns the hours in which the clocks change in the year from `first`, or else `first`.
std::vector<WallSeconds> clock_changes(const Zone& zone, WallSeconds first) {
  std::vector<WallSeconds> hours;
  for (auto day = first; day < first + 366 * kDay; day += kDay) {
    if (zone.offset(day) == zone.offset(day + kDay)) continue;
    auto hour = day;
    while (zone.offset(hour) == zone.offset(day)) hour += kHour;
    hours.push_back(hour);
  }
  return hours.empty() ? std::vector{first} : hours;
}

// Runs `percent` of the configured number of cases.
template <class Property>
void check(int percent, std::uint64_t salt, const Property& property) {
  auto parameters = rc::detail::configuration().testParams;
  parameters.maxSuccess = std::max(1, parameters.maxSuccess * percent / 100);
  parameters.seed += salt;
  const rc::detail::TestResult result =
      rc::detail::checkTestable(property, rc::detail::TestMetadata(), parameters);
  if (result.is<rc::detail::SuccessResult>()) return;
  std::ostringstream message;
  rc::detail::printResultMessage(result, message);
  FAIL() << message.str();
}

TEST(CronCalls, GetOneRunEachAroundTheClockChangesOfEveryZone) {
  const auto zones = all_zones();
  ASSERT_GT(zones.size(), 300u) << "install tzdata";
  calls_checked = 0;
  for (std::size_t i = 0; i < zones.size() && !HasFailure(); ++i) {
    check(1, i, [&zone = zones[i]] {
      const Line line;
      const bool is_frequent = std::popcount(line.minute.values) * std::popcount(line.hour.values) > 48;
      const auto span = is_frequent ? 3 * kHour : 26 * kHour;
      for (const auto time : clock_changes(zone, draw_day()))
        check_calls(line, zone, time - span, time + span);
    });
  }
  EXPECT_GT(calls_checked, 1'000);
  RecordProperty("calls", std::to_string(calls_checked));
}

TEST(CronCalls, GetOneRunEachForAYear) {
  const auto zones = all_zones();
  ASSERT_GT(zones.size(), 300u) << "install tzdata";
  calls_checked = 0;
  check(5, 0, [&] {
    const auto first = draw_day();
    const auto& zone = zones[static_cast<std::size_t>(draw(0, static_cast<int>(zones.size()) - 1))];
    check_calls(Line(), zone, first, first + 366 * kDay);
  });
  EXPECT_GT(calls_checked, 0);
  RecordProperty("calls", std::to_string(calls_checked));
}

}  // namespace
}  // namespace cron_calls
