// lockctl once --every, with real processes: time zones, and periods that are run again.
#include <ctime>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "tests/cli/lockctl_world.hpp"

namespace once_schedule {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// The periods are years, so that none ends during a test.
class LockctlSchedule : public testing::Test {
 protected:
  std::vector<std::string> arguments(std::vector<std::string> flags, const std::string& script) const {
    flags.insert(flags.begin(), {"-q", "once", "--every", "year"});
    flags.insert(flags.end(), {name_, "--", "sh", "-c", script});
    return flags;
  }
  world::Outcome call(std::vector<std::string> flags, const std::string& script,
                      const std::string& tz = "UTC") const {
    return world::ctl(arguments(std::move(flags), script), {{"TZ", tz}});
  }
  nlohmann::json status() const {
    return nlohmann::json::parse(world::ctl({"status", name_, "--output", "json"}).out);
  }

  std::string name_ = world::fresh_name();
};

TEST_F(LockctlSchedule, IsSharedByMachinesWithTheSameRules) {
  EXPECT_THAT(call({}, "echo $LOCKD_PERIOD", "JST-9").out, HasSubstr("-01-01T00:00:00+09:00"));
  for (const char* tz : {"Asia/Tokyo", "Asia/Seoul", "<+09>-9"}) {
    const auto other = call({}, "echo twice", tz);
    EXPECT_THAT(other.out, HasSubstr("+09:00")) << tz;
    EXPECT_EQ(other.err, "") << tz;
  }
}

TEST_F(LockctlSchedule, ARerunIsEarlyOnlyForAPeriodThatHasRun) {
  const auto soon = std::time(nullptr) / 60 + 4;  // in minutes
  const auto fields = std::to_string(soon % 60) + " " + std::to_string(soon / 60 % 24) + " * * *";
  const auto minute_of_period = [&](const std::string& flag) {
    const auto end = world::ctl(
        {"once", "--every", fields, "--zone", "UTC", flag, name_, "-c", "date -d $LOCKD_PERIOD +%s"});
    return end.code == 0 ? std::stoll(end.out) / 60 : 0;
  };
  EXPECT_EQ(minute_of_period("--again"), soon - 24 * 60);
  EXPECT_EQ(minute_of_period("-q"), soon);
  EXPECT_EQ(minute_of_period("--again"), soon);
}

TEST_F(LockctlSchedule, APeriodThatEndsDuringTheWaitGivesTheConflictCode) {
  const auto finish = world::folder() + "/skipped.finish";
  const auto caller = [&](const std::string& script) {
    return world::Running(
        world::ctl_words({"once", "-E", "7", "--every", "1s", name_, "--", "sh", "-c", script}), {},
        world::folder());
  };
  const auto passes_a_period = [] {
    return world::eventually([next = std::time(nullptr) + 1] { return std::time(nullptr) > next; });
  };
  auto first = caller("until [ -e " + finish + " ]; do sleep 0.02; done");
  ASSERT_TRUE(world::eventually([&] { return !status()["holder"].is_null(); }));
  ASSERT_TRUE(passes_a_period());
  auto second = caller("true");
  ASSERT_TRUE(world::eventually([&] { return status()["waiters"] == 1; }));
  ASSERT_TRUE(passes_a_period());
  std::ofstream(finish) << "";
  const auto end = second.wait();
  EXPECT_THAT(end.err, HasSubstr("its period ended"));
  EXPECT_EQ(end.code, 7);
}

TEST_F(LockctlSchedule, KeepsTheNameOfItsZoneWhenAMachineWithoutOneRuns) {
  ASSERT_EQ(call({"--again", "--period", "2020-01-01"}, "true", "Asia/Tokyo").code, 0);
  EXPECT_EQ(call({}, "echo ran", "JST-9").out, "ran\n");
  EXPECT_EQ(status()["record"]["once"]["schedule"], "0 0 1 1 *, Asia/Tokyo");
}

TEST_F(LockctlSchedule, GivesACallerInAnotherZoneTheResult) {
  EXPECT_EQ(call({}, "echo first", "Asia/Tokyo").err, "");
  EXPECT_EQ(call({}, "echo second", "Europe/Berlin").out, "first\n");
}

TEST_F(LockctlSchedule, WarnsOfAZoneThatHasNoEffect) {
  const auto length = world::ctl({"once", "--every", "1w", "--zone", "asia/tokyo", name_, "--", "true"});
  EXPECT_EQ(length.code, 0);
  EXPECT_THAT(length.err, HasSubstr("counted in UTC"));
  EXPECT_THAT(world::ctl({"once", "--every", "@daily", name_, "--", "true"}, {{"TZ", "Mars/Base"}}).err,
              HasSubstr("unknown time zone 'Mars/Base'"));
}

TEST_F(LockctlSchedule, RunsTheCurrentPeriodAgain) {
  const auto before = std::time(nullptr) * 1000;
  EXPECT_EQ(call({}, "exit 3").code, 3);
  EXPECT_EQ(call({"--again"}, "echo repaired").out, "repaired\n");
  EXPECT_EQ(call({}, "echo twice").out, "repaired\n");
  const auto runs = status()["job"]["runs"];
  ASSERT_EQ(runs.size(), 2u);
  EXPECT_GE(runs[0]["started_ms"], before);
  EXPECT_EQ(runs[1]["rerun"], true);
}

TEST_F(LockctlSchedule, RunsAnEarlierPeriodAgainAndKeepsTheNewestResult) {
  ASSERT_EQ(call({}, "echo newest").code, 0);
  const auto revision = status()["record"]["index"];
  const auto earlier =
      call({"--again", "--period", "2020-01-01"}, "echo $LOCKD_PERIOD $LOCKD_ATTEMPT; exit 4");
  EXPECT_EQ(earlier.code, 4);
  EXPECT_EQ(earlier.out, "2020-01-01T00:00:00+00:00 1\n");
  EXPECT_EQ(earlier.err, "");
  EXPECT_EQ(call({}, "echo twice").out, "newest\n");
  const auto after = status();
  ASSERT_TRUE(revision.is_number());
  EXPECT_EQ(after["record"]["index"], revision);
  EXPECT_EQ(after["job"]["runs"][1]["period_begins_ms"], 1'577'836'800'000);
  EXPECT_EQ(after["job"]["runs"][1]["code"], 4);
  EXPECT_EQ(after["job"]["result"]["code"], 0);
}

TEST_F(LockctlSchedule, CatchesUpOnEveryPeriodThatHasNoResult) {
  ASSERT_EQ(call({"--again", "--period", "2020-01-01"}, "true").code, 0);
  EXPECT_THAT(call({"--again", "--period", "2022-01-01"}, "echo $LOCKD_PERIOD").out, StartsWith("2022-"));
  EXPECT_THAT(call({"--catch-up"}, "echo $LOCKD_PERIOD").out,
              StartsWith("2021-01-01T00:00:00+00:00\n2023-01-01T00:00:00+00:00\n2024-"));
  EXPECT_EQ(call({"--catch-up"}, "echo twice").out.find("twice"), std::string::npos);
}

TEST_F(LockctlSchedule, StopsCatchingUpWhenItsCommandIsMissing) {
  ASSERT_EQ(call({"--again", "--period", "2020-01-01"}, "true").code, 0);
  const auto missing = world::ctl(
      {"once", "--every", "year", "--zone", "UTC", "--catch-up", "--retries", "0", name_, "--", "./missing"});
  EXPECT_EQ(missing.code, 127);
  const auto runs = status()["job"]["runs"];
  ASSERT_EQ(runs.size(), 2u);
  EXPECT_EQ(runs[1]["reason"], "not_started");
  EXPECT_THAT(call({"--catch-up", "--retries", "0"}, "echo $LOCKD_PERIOD").out, StartsWith("2021-"));
}

TEST_F(LockctlSchedule, AcceptsAnotherSpellingOfTheSchedule) {
  ASSERT_EQ(call({}, "echo first").code, 0);
  const auto other =
      world::ctl({"-q", "once", "--every", "00 00 01 jan *", "--zone", "UTC", name_, "--", "echo", "twice"});
  EXPECT_EQ(other.out + other.err, "first\n");
}

TEST_F(LockctlSchedule, ReportsAPeriodOutsideTheSchedule) {
  const auto end = call({"--again", "--period", "2020-06-01"}, "echo $LOCKD_PERIOD");
  EXPECT_THAT(end.out, StartsWith("2020-01-01"));
  EXPECT_THAT(end.err, HasSubstr("no period that begins at 2020-06-01; using the period of 2020-01-01"));
}

TEST_F(LockctlSchedule, StopsARunAtItsMaximumAndKeepsTheEndOfItsErrors) {
  const auto end = call({"--max-hold", "9s", "--keep-stderr"}, "seq 100 >&2; exec sleep 300");
  EXPECT_EQ(end.code, 122);
  EXPECT_THAT(end.err, StartsWith("1\n2\n"));
  const auto result = status()["job"]["result"];
  EXPECT_EQ(result["state"], "failed");
  EXPECT_EQ(result["reason"], "overlong");
  EXPECT_EQ(call({"--keep-stderr", "--again"}, "seq 100 >&2; false").code, 1);
  EXPECT_THAT(status()["job"]["result"]["stderr"].get<std::string>(), StartsWith("81\n82\n"));
  EXPECT_EQ(world::ctl({"once", "--max-hold", "9s", world::fresh_name(), "--", "sleep", "300"}).code, 122);
}

TEST_F(LockctlSchedule, DoesNotRunAgainWhileItRuns) {
  const world::Running running(world::ctl_words(arguments({"--zone", "UTC"}, "echo started; exec sleep 300")),
                               {}, world::folder());
  ASSERT_TRUE(world::eventually([&] { return !running.out().empty(); }));
  const auto current = call({"--again"}, "echo overlap");
  EXPECT_EQ(current.code, 125);
  EXPECT_THAT(current.err, HasSubstr("running"));
  const auto earlier = call({"-n", "--again", "--period", "2020-01-01"}, "echo overlap");
  EXPECT_EQ(earlier.code, 124);
  EXPECT_EQ(current.out + earlier.out, "");
}

TEST_F(LockctlSchedule, SaysWhatIsWrongWithAPeriod) {
  const auto error = [this](std::vector<std::string> flags) {
    const auto end = call(std::move(flags), "true");
    EXPECT_EQ(end.code, 125);
    return end.err;
  };
  EXPECT_THAT(error({"--again", "--period", "9999-12-31"}), HasSubstr("has not begun"));
  EXPECT_THAT(error({"--again", "--period", "yesterday"}), HasSubstr("--period: invalid time 'yesterday'"));
  EXPECT_THAT(error({"--period", "2020-01-01"}), HasSubstr("requires --again"));
  EXPECT_THAT(error({"--again", "--catch-up"}), HasSubstr("cannot be used with --catch-up"));
}

}  // namespace
}  // namespace once_schedule
