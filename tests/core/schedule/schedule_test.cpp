#include "core/schedule/schedule.hpp"

#include <gtest/gtest.h>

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
  for (auto edge = schedule.next(from); edge && *edge <= to; edge = schedule.next(*edge)) {
    edges.push_back(*edge);
    EXPECT_EQ(schedule.last(*edge), *edge);
    EXPECT_EQ(schedule.last(*edge + 1), *edge);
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

TEST(Schedule, FiresLaterInAGapAndOnceInAnOverlap) {
  EXPECT_EQ(schedule("30 2 * * *").next(kForward - kHour), kForward + kHour / 2) << "3:30";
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
  EXPECT_NE(error("0 0 * * */0").find("invalid weekday"), std::string::npos);
}

// Cron starts callers at the scheduled time, and their clocks differ.
TEST(Schedule, LetsAPeriodBeginALittleBeforeItsEdge) {
  const auto daily = schedule("0 3 * * *");
  const auto edge = *daily.next(kNewYear);
  EXPECT_EQ(daily.period_at(edge - 300).begins, edge * 1000);
  EXPECT_EQ(daily.period_at(edge - 301).begins, (edge - kDay) * 1000);
  EXPECT_EQ(daily.period_at(edge).ends, (edge + kDay) * 1000);
  EXPECT_EQ(daily.period_at(edge).schedule, "0 3 * * *, Europe/Berlin");
  const auto short_ones = schedule("20s");
  EXPECT_EQ(short_ones.period_at(38).begins, 40'000) << "a tenth of it at most";
  EXPECT_EQ(short_ones.period_at(37).begins, 20'000);
}

}  // namespace
}  // namespace client
