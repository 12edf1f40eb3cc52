// Exit code 0 of a job's caller means that the job has run, once, and that the caller has its whole result.
#include <csignal>
#include <gmock/gmock.h>
#include <list>

#include "tests/cli/lockctl_world.hpp"

namespace {

using testing::HasSubstr;
using testing::SizeIs;
using world::ctl;

class JobOutcomes : public testing::Test {
 protected:
  std::vector<std::string> once(std::vector<std::string> flags, const std::string& script = "true") const {
    flags.insert(flags.begin(), "once");
    flags.insert(flags.end(), {name_, "-c", "date +%s%3N >>" + starts_ + "; " + script});
    return flags;
  }
  world::Running& start(const std::vector<std::string>& arguments, world::Environment environment = {}) {
    environment.emplace("LOCKD_ENDPOINTS", world::endpoints());
    return callers_.emplace_back(world::ctl_words(arguments), environment, world::folder());
  }
  std::vector<std::string> starts() const { return world::lines_of(starts_); }

  const std::string name_ = world::fresh_name();
  const std::string starts_ = world::folder() + "/starts-" + name_.substr(name_.rfind('/') + 1);
  std::list<world::Running> callers_;
};

TEST_F(JobOutcomes, CallersInSeveralZonesRunAPeriodOnce) {
  for (const char* zone : {"UTC", "Asia/Tokyo", "America/Chicago", "Europe/Berlin"})
    start(once({"--every", "0 0 1 7 *"}), {{"TZ", zone}});
  for (auto& caller : callers_) EXPECT_EQ(caller.wait().code, 0) << caller.err();
  const auto stated = ctl(once({"--every", "0 0 1 7 *", "--zone", "Asia/Kolkata"}));
  EXPECT_EQ(stated.code, 125);
  EXPECT_THAT(stated.err, HasSubstr("not Asia/Kolkata"));
  EXPECT_EQ(ctl(once({"--every", "0 0 1 7 *", "--zone", "Asia/Kolkata", "--dry-run"})).code, 125);
  EXPECT_THAT(starts(), SizeIs(1));
}

TEST_F(JobOutcomes, ARerunNamesItsPeriodInTheZoneOfTheJob) {
  ASSERT_EQ(ctl(once({"--every", "year", "--zone", "Asia/Tokyo"})).code, 0);
  const auto rerun = ctl(once({"--every", "year", "--again", "--period", "2020-01-01"}, "echo $LOCKD_PERIOD"),
                         {{"TZ", "UTC"}});
  EXPECT_EQ(rerun.out, "2020-01-01T00:00:00+09:00\n") << rerun.err;
}

TEST_F(JobOutcomes, AnUnknownZoneInTzIsAnError) {
  for (const char* zone : {"Europe/Berln", "Europe"}) {
    const auto end = ctl(once({"--every", "day"}), {{"TZ", zone}});
    EXPECT_EQ(end.code, 125);
    EXPECT_THAT(end.err, HasSubstr("unknown time zone"));
  }
  EXPECT_THAT(starts(), SizeIs(0));
}

TEST_F(JobOutcomes, ARunThatReachesItsMaximumIsTheResultOfAllCallers) {
  for (int i = 0; i < 2; ++i) start(once({"--max-hold", "9s"}, "sleep 60"));
  for (auto& caller : callers_) EXPECT_EQ(caller.wait().code, 122) << caller.err();
  EXPECT_THAT(starts(), SizeIs(1));
}

TEST_F(JobOutcomes, AttemptsKeepTheirDelayAndEveryCallerGetsTheFinalResult) {
  for (int i = 0; i < 2; ++i) start(once({"--retry-delay", "500ms"}, "[ $LOCKD_ATTEMPT = 4 ]"));
  for (auto& caller : callers_) EXPECT_EQ(caller.wait().code, 0) << caller.err();
  const auto times = starts();
  ASSERT_THAT(times, SizeIs(4));
  for (std::size_t i = 1; i < times.size(); ++i)
    EXPECT_GE(std::stoll(times[i]) - std::stoll(times[i - 1]), 500);
}

TEST_F(JobOutcomes, AJobHasNotFailedBetweenItsAttempts) {
  auto& caller = start(once({"--every", "year", "--retry-delay", "30m"}, "false"));
  ASSERT_TRUE(world::eventually([&] { return caller.err().find("next attempt") != std::string::npos; }));
  EXPECT_EQ(ctl({"jobs", "--failed", name_}).code, 0);
  EXPECT_EQ(ctl({"status", name_, "--wait", "-w", "0"}).code, 124);
}

TEST_F(JobOutcomes, EveryAttemptReadsTheWholeInputAndOnlyTheLastPrintsItsOutput) {
  const auto shell = [&](const std::string& feed, const std::string& from) {
    const auto call =
        world::lockctl() + " once --retry-delay 10ms " + name_ + " -c 'cat; [ $LOCKD_ATTEMPT = 2 ]'";
    return ctl({"run", world::fresh_name(), "-c", feed + call + from});
  };
  const auto piped = shell("echo row | ", "");
  EXPECT_EQ(piped.code, 125);
  EXPECT_THAT(piped.err, HasSubstr("is a pipe"));
  const auto end = shell("echo row >" + starts_ + "; ", " <" + starts_);
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.out, "row\n");
  EXPECT_THAT(end.err, HasSubstr("row\n"));
}

TEST_F(JobOutcomes, APauseBeforeTheRetryLeavesTheCallerItsFailure) {
  const auto pause = world::lockctl() + " jobs " + name_ + " --pause; exit 3";
  EXPECT_EQ(ctl(once({"--every", "year", "--retry-delay", "10ms"}, pause)).code, 3);
}

TEST_F(JobOutcomes, ASuccessAfterSigtermIsNotReportedAsOne) {
  auto& caller = start(once({}, "trap 'exit 0' TERM; echo ready; while :; do sleep 0.1; done"));
  ASSERT_TRUE(world::eventually([&] { return caller.out() == "ready\n"; }));
  caller.signal(SIGTERM);
  EXPECT_EQ(caller.wait().code, 143);
}

TEST_F(JobOutcomes, AWaitMeansTheCurrentPeriod) {
  ASSERT_EQ(ctl(once({"--every", "1s", "--catch-up"})).code, 0);
  EXPECT_TRUE(world::eventually([&] { return ctl({"status", name_, "--wait"}).code == 124; }));
}

}  // namespace
