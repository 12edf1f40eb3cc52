#include "core/schedule/schedule.hpp"

#include <gtest/gtest.h>
#include <set>

#include "core/schedule/named_period.hpp"
#include "core/schedule/periods.hpp"

namespace client {
namespace {

constexpr WallSeconds kHour = 3600, kDay = 24 * kHour;
// 2026: clocks go forward at 1:00 UTC on the 29th of March, and back on the 25th of October.
constexpr WallSeconds kNewYear = 1'767'225'600;
constexpr WallSeconds kForward = kNewYear + 87 * kDay + kHour, kBack = kNewYear + 297 * kDay + kHour;

Zone berlin() {
  return {"Europe/Berlin",
          [](WallSeconds time) { return time >= kForward && time < kBack ? 2 * kHour : kHour; }};
}

Schedule schedule(const std::string& text) {
  auto parsed = Schedule::parse(text, berlin());
  EXPECT_TRUE(parsed.ok()) << parsed.error();
  return std::move(parsed).value();
}

std::vector<WallSeconds> edges_between(const Schedule& schedule, WallSeconds from, WallSeconds to) {
  std::vector<WallSeconds> edges;
  for (auto edge = schedule.next(from); edge <= to; edge = schedule.next(edge)) {
    edges.push_back(edge);
    EXPECT_EQ(schedule.last(edge), edge);
    EXPECT_EQ(schedule.last(edge + 1), edge);
  }
  return edges;
}

// This includes the hours that DST skips or repeats.
TEST(Schedule, FiresOnceADayWhateverTheHour) {
  for (int hour = 0; hour < 24; ++hour) {
    const auto edges = edges_between(schedule("30 " + std::to_string(hour) + " * * *"), kNewYear - kHour,
                                     kNewYear + 365 * kDay - kHour);
    EXPECT_EQ(edges.size(), 365u) << hour;
  }
}

TEST(Schedule, OfSeveralLinesFiresAtTheTimesOfEach) {
  const std::vector<std::string> lines{"30 2 * * *", "*/20 2 * * 0", "15 9,17 * * 1-5", "@monthly"};
  std::set<WallSeconds> expected;
  for (const auto& line : lines) {
    for (const auto edge : edges_between(schedule(line), kNewYear, kBack + kDay)) expected.insert(edge);
  }
  const auto all = schedule(lines[0] + "; " + lines[1] + ";" + lines[2] + "; " + lines[3]);
  EXPECT_EQ(edges_between(all, kNewYear, kBack + kDay), std::vector(expected.begin(), expected.end()));
  EXPECT_EQ(schedule("15 2 * * *; 45 2 * * *").calls_at(kForward), 2);
}

TEST(Schedule, OfSeveralLinesIsTheSameInAnyOrderAndSpelling) {
  const auto one = schedule("0 9 * * 1-5; 0 12 * * sat");
  const FindZone zones = [](const std::string&) { return base::Result<Zone>(berlin()); };
  const auto period = one.period_at(kNewYear);
  EXPECT_EQ(Schedule::from_text(one.text(), zones)->text(), one.text());
  EXPECT_TRUE(schedule("00 12 * * 6; 0 09 * * mon-fri").explains(period, zones));
  EXPECT_FALSE(schedule("0 9 * * 1-5").explains(period, zones));
  for (const char* wrong : {"1h; day", "day;", "day;day;day;day;day;day;day;day;day;day;day;day;day"})
    EXPECT_FALSE(Schedule::parse(wrong, berlin()).ok()) << wrong;
}

TEST(Schedule, FiresAtTheEndOfAGapAndOnceInAnOverlap) {
  EXPECT_EQ(schedule("30 2 * * *").next(kForward - kHour), kForward) << "3:00";
  EXPECT_EQ(schedule("30 2 * * *").next(kBack - 2 * kHour), kBack - kHour / 2) << "the first 2:30";
}

TEST(Schedule, FiresByElapsedTimeWithoutANamedHour) {
  EXPECT_EQ(edges_between(schedule("0 * * * *"), kBack - 3 * kHour, kBack + 3 * kHour).size(), 6u);
  EXPECT_EQ(edges_between(schedule("*/20 * * * *"), kForward - kHour, kForward + kHour).size(), 6u);
}

TEST(Schedule, ReadsWhatCronReads) {
  const auto count = [](const std::string& text) {
    return edges_between(schedule(text), kNewYear - kHour, kNewYear + 365 * kDay - kHour).size();
  };
  EXPECT_EQ(count("monday"), 52u);
  EXPECT_EQ(count("Mon"), 52u);
  EXPECT_EQ(count("0 0 * * mon-fri"), 261u);
  EXPECT_EQ(count("0 0 * * 7"), count("sunday"));
  EXPECT_EQ(count("month"), 12u);
  EXPECT_EQ(count("0 6,18 1-10/3 jan,jul *"), 16u);
  EXPECT_EQ(count("0 0 13 * fri"), 62u) << "the 13th, and each Friday";
  EXPECT_EQ(schedule("0 0 29 2 *").next(kNewYear), kNewYear + (365 + 365 + 59) * kDay - kHour);
}

TEST(Schedule, SaysWhatIsWrong) {
  const auto error = [](const std::string& text) {
    const auto parsed = Schedule::parse(text, berlin());
    return parsed.ok() ? "none" : parsed.error();
  };
  EXPECT_NE(error("61 * * * *").find("invalid minute '61'"), std::string::npos);
  EXPECT_NE(error("* * * * *,").find("invalid weekday"), std::string::npos);
  EXPECT_NE(error("often").find("invalid schedule 'often'"), std::string::npos);
  EXPECT_NE(error("0 0 31 feb *").find("no date matches"), std::string::npos);
  EXPECT_NE(error("1500ms").find("whole number of seconds"), std::string::npos);
  EXPECT_NE(error("@reboot").find("invalid schedule '@reboot'"), std::string::npos);
  EXPECT_NE(error("0w").find("positive"), std::string::npos);
  EXPECT_NE(error("0 0 * * */0").find("invalid weekday"), std::string::npos);
}

// Cron starts callers at the scheduled time, and their clocks differ.
TEST(Schedule, LetsAPeriodBeginALittleBeforeItsEdge) {
  const auto daily = schedule("0 3 * * *");
  const auto edge = daily.next(kNewYear);
  EXPECT_EQ(daily.period_at(edge - 300).begins, edge * 1000);
  EXPECT_EQ(daily.period_at(edge - 301).begins, (edge - kDay) * 1000);
  EXPECT_EQ(daily.period_at(edge).ends, (edge + kDay) * 1000);
  EXPECT_EQ(daily.period_at(edge).schedule, "0 3 * * *, Europe/Berlin");
  const auto short_ones = schedule("20s");
  EXPECT_EQ(short_ones.period_at(38).begins, 40'000) << "a tenth of it at most";
  EXPECT_EQ(short_ones.period_at(37).begins, 20'000);
}

TEST(Schedule, ReadsTheWordsOfCronAndSystemd) {
  for (const auto& [word, same] : {std::pair("@daily", "day"),
                                   {"@MIDNIGHT", "day"},
                                   {"daily", "day"},
                                   {"@hourly", "hour"},
                                   {"hourly", "hour"},
                                   {"@weekly", "sunday"},
                                   {"weekly", "monday"},
                                   {"@monthly", "month"},
                                   {"@yearly", "year"},
                                   {"@annually", "year"},
                                   {"minutely", "* * * * *"},
                                   {"quarterly", "0 0 1 1,4,7,10 *"},
                                   {"1w", "7d"},
                                   {"2W", "14d"},
                                   {"90", "1m30s"}})
    EXPECT_EQ(schedule(word).text(), schedule(same).text()) << word;
}

TEST(Schedule, TakesAHugeStepOnce) {
  EXPECT_EQ(edges_between(schedule("5-10/4294967295 * * * *"), kNewYear, kNewYear + kHour).size(), 1u);
}

TEST(Schedule, HasPeriodsEvenIfEveryTimeIsSkipped) {
  // The clocks go forward at midnight on the 1st of January, and back in the summer.
  const Zone zone{"odd", [](WallSeconds time) {
                    const std::chrono::year_month_day date(
                        std::chrono::sys_days(std::chrono::days(floor_of(time, kDay))));
                    return date.month() < std::chrono::July ? kHour : 0;
                  }};
  const auto period = Schedule::parse("*/5 0 1 1 *", zone)->period_at(kForward);
  EXPECT_LE(period.begins, kForward * 1000);
  EXPECT_GT(period.ends, kForward * 1000);
}

TEST(Schedule, LeavesAShortPeriodBeforeALongOneToItsCallers) {
  const auto office = schedule("*/5 9-17 * * *");
  const auto last = kNewYear + 16 * kHour + 55 * 60;
  EXPECT_EQ(office.period_at(last - 31).begins, (last - 300) * 1000);
  EXPECT_EQ(office.period_at(last - 30).begins, last * 1000);
  EXPECT_GE(office.period_at(last - 300).latest, last * 1000)
      << "an early caller may have stored that period";
}

TEST(Schedule, ExplainsPeriodsOfTheSameFieldsAndRules) {
  const FindZone find = [](const std::string& name) {
    return name == "Europe/Paris"   ? base::Result<Zone>(berlin())
           : name == "Africa/Lagos" ? base::Result<Zone>(Zone{name, [](WallSeconds) { return kHour; }})
                                    : find_utc(name);
  };
  const auto explains = [&](WallSeconds begins, const std::string& text) {
    return schedule("day").explains({begins * 1000, 0, 0, text}, find);
  };
  EXPECT_TRUE(explains(kNewYear - kHour, "0 0 * * *, Europe/Paris"));
  EXPECT_TRUE(explains(kNewYear - kHour, "0 0 * * *, localtime"));
  EXPECT_TRUE(explains(kNewYear - kHour, "00 00 1-31 jan-dec *, Europe/Berlin"));
  EXPECT_TRUE(explains(kNewYear - kHour, "0 0 * * 0-6, Europe/Berlin"));
  EXPECT_FALSE(explains(kNewYear - kHour, "0 0 * * 1-6, Europe/Berlin"));
  EXPECT_FALSE(explains(kNewYear - kHour, "every 1d")) << "it is counted in UTC";
  EXPECT_TRUE(schedule("1h").explains({kNewYear * 1000, 0, 0, "0 * * * *, UTC"}, client::find_utc));
  EXPECT_FALSE(schedule("7m").explains({kNewYear * 1000, 0, 0, "*/7 * * * *, UTC"}, client::find_utc));
  EXPECT_FALSE(explains(kNewYear, "0 0 * * *, localtime"));
  EXPECT_FALSE(explains(kNewYear - kHour, "0 0 * * *, Africa/Lagos")) << "it differs in the summer";
  EXPECT_FALSE(explains(kNewYear - kHour, "0 0 1 * *, Europe/Berlin"));
  EXPECT_FALSE(explains(std::numeric_limits<std::int64_t>::max() / 1000, "0 0 * * *, Europe/Berlin"));
}

TEST(Periods, AreKeptForTwiceTheirLengthAndAnHour) {
  const auto keep = [](const std::string& text, WallSeconds now) {
    return client::keep_of(schedule(text).period_at(now));
  };
  EXPECT_EQ(keep("30 2 * * *", kNewYear), std::chrono::hours(49));
  EXPECT_EQ(keep("30 2 * * *", kForward - kHour), std::chrono::hours(48));
  EXPECT_EQ(keep("30 2 * * *", kForward), std::chrono::hours(48));
}

TEST(Periods, CatchUpWithTheLastHundredHoweverLongAgoTheJobRan) {
  const lock::Period last{std::numeric_limits<std::int64_t>::min(), 0, 0, ""};
  const auto periods = client::wanted_periods(schedule("* * * * *"), kNewYear, last, true).periods;
  ASSERT_EQ(periods.size(), 101u);
  EXPECT_EQ(periods.front().begins, (kNewYear - 6000) * 1000);
  EXPECT_EQ(periods.back().begins, kNewYear * 1000);
}

// Otherwise the request for a missed period overwrites the current one, which then runs twice.
TEST(Periods, ThatWereMissedAcceptTheResultOfTheCurrentOne) {
  const auto uneven = schedule("0,1,30 3 * * *");
  const auto last = uneven.period_at(kNewYear);
  const auto periods = client::wanted_periods(uneven, kNewYear + 2 * kHour + 26 * 60, last, true).periods;
  ASSERT_EQ(periods.size(), 3u);
  EXPECT_GE(periods.front().latest, periods.back().begins);
}

TEST(NamedPeriod, IsFoundByADateOrATime) {
  const auto nightly = schedule("15 3 * * *");
  const auto edge = kNewYear + 2 * kHour + 15 * 60;
  for (const char* text : {"2026-01-01", "2026-01-01T03:15", "2026-01-01 03:15:00", "2026-01-02 03:14",
                           "2026-01-01T03:15:00+01:00", "2026-01-01T02:15Z", "2025-12-31T23:45:00-02:30"})
    EXPECT_EQ(named_period(nightly, text)->begins, edge) << text;
  EXPECT_EQ(named_period(schedule("month"), "2026-01-20")->begins, kNewYear - kHour);
  EXPECT_EQ(named_period(schedule("30 2 * * *"), "2026-03-29T02:30")->begins, kForward);
  EXPECT_NE(named_period(schedule("hour"), "2026-01-01").error().find("several periods"), std::string::npos);
  for (const char* text :
       {"", "yesterday", "2026-02-30", "1969-12-31", "2026-1-1", "2026-01-01T24:00", "2026-01-01T03",
        "2026-01-01T03:15:60", "2026-01-01T03:15+1", "2026-01-01T03:15Z ", "2026-01-01 "})
    EXPECT_FALSE(named_period(nightly, text).ok()) << text;
}

}  // namespace
}  // namespace client
