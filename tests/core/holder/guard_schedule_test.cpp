#include "core/holder/guard_schedule.hpp"

#include <gtest/gtest.h>

namespace holder {
namespace {

using namespace std::chrono_literals;
using base::Instant;

// The command exits after 100 s.
GuardSchedule after_exit(Leftovers leftovers, LeftoverPolicy policy = {}) {
  GuardSchedule schedule(2s, policy);
  EXPECT_EQ(schedule.on_exit({100s}), Action::linger);
  schedule.set_leftovers(leftovers);
  return schedule;
}

TEST(GuardSchedules, FollowTheLeaseWhileLeftoversWork) {
  auto schedule = after_exit(Leftovers::working, {.wait = 10s});
  EXPECT_TRUE(schedule.set_times({{103s}, {105s}}));
  EXPECT_EQ(schedule.next_due(), Instant{103s});
  EXPECT_TRUE(schedule.set_times({{120s}, {122s}}));
  EXPECT_EQ(schedule.take_due({109s}), std::nullopt);
  EXPECT_EQ(schedule.take_due({110s}), KillStage::term);
  EXPECT_FALSE(schedule.set_times({{125s}, {127s}}));
  EXPECT_EQ(schedule.take_due({111s}), std::nullopt);
  EXPECT_EQ(schedule.take_due({112s}), KillStage::kill);
}

TEST(GuardSchedules, WaitForWorkWithoutALimitAndLeaveDaemons) {
  auto schedule = after_exit(Leftovers::working);
  EXPECT_EQ(schedule.take_due({100'000h}), std::nullopt);
  EXPECT_FALSE(schedule.may_leave({100'000h}));
  schedule.set_leftovers(Leftovers::daemons);
  EXPECT_TRUE(schedule.may_leave({101s}));
}

TEST(GuardSchedules, StopDaemonsTooAfterASignal) {
  auto stopped = after_exit(Leftovers::daemons), killed = stopped;
  stopped.on_stop_signal({100s});
  killed.on_killed({100s});
  for (auto schedule : {stopped, killed}) {
    EXPECT_FALSE(schedule.may_leave({101s}));
    EXPECT_EQ(schedule.take_due({101s}), KillStage::term);
  }
}

TEST(GuardSchedules, GiveDaemonsAnExplicitWaitWhichOnlyAStopSignalShortens) {
  auto schedule = after_exit(Leftovers::daemons, {.wait = 10s});
  EXPECT_FALSE(schedule.may_leave({110s}));
  schedule.on_killed({100s});
  EXPECT_EQ(schedule.next_due(), Instant{110s});
  schedule.on_stop_signal({100s});
  EXPECT_EQ(schedule.next_due(), Instant{101s});
}

TEST(GuardSchedules, CountTheTimeForAShutdownFromALateStopSignal) {
  auto schedule = after_exit(Leftovers::shutting_down);
  schedule.on_stop_signal({500s});
  EXPECT_EQ(schedule.next_due(), Instant{510s});
}

TEST(GuardSchedules, WaitLongAfterAStopSignalOnlyForProcessesThatHaveGotIt) {
  auto schedule = after_exit(Leftovers::working);
  schedule.on_stop_signal({80s});
  EXPECT_EQ(schedule.next_due(), Instant{110s});
  schedule.on_stop_signal({99s});
  EXPECT_EQ(schedule.next_due(), Instant{101s});
  schedule.set_leftovers(Leftovers::shutting_down);
  EXPECT_EQ(schedule.next_due(), Instant{110s});
}

TEST(GuardSchedules, LeaveNoProcessOfAnInterruptedCommandRunning) {
  EXPECT_TRUE(after_exit(Leftovers::working, {.leaves_running = true}).may_leave({101s}));
  EXPECT_FALSE(after_exit(Leftovers::working).may_leave({200s}));
  auto stopped = after_exit(Leftovers::working, {.leaves_running = true});
  stopped.on_stop_signal({100s});
  EXPECT_FALSE(stopped.may_leave({200s}));
}

TEST(GuardSchedules, LeaveNothingRunningOnceTheLockIsAtRisk) {
  GuardSchedule schedule(2s, {.leaves_running = true});
  schedule.set_times({{5s}, {7s}});
  EXPECT_EQ(schedule.take_due({5s}), KillStage::term);
  EXPECT_EQ(schedule.on_exit({6s}), Action::terminate);
  EXPECT_FALSE(schedule.may_leave({7s}));
  EXPECT_EQ(schedule.take_due({7s}), KillStage::kill);
}

}  // namespace
}  // namespace holder
