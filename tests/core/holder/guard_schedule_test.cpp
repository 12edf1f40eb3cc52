#include "core/holder/guard_schedule.hpp"

#include <gtest/gtest.h>

namespace holder {
namespace {

using namespace std::chrono_literals;
using base::Instant;

// The command exits after 100 s.
GuardSchedule after_exit(Leftovers leftovers, bool leaves_running = false) {
  GuardSchedule schedule(2s, {10s, leaves_running});
  EXPECT_EQ(schedule.on_exit({100s}), Action::linger);
  schedule.set_leftovers(leftovers);
  return schedule;
}

TEST(GuardSchedules, FollowTheLeaseWhileLeftoversWork) {
  auto schedule = after_exit(Leftovers::working);
  EXPECT_TRUE(schedule.set_times({{103s}, {105s}}));
  EXPECT_EQ(schedule.next_due(), Instant{103s});
  EXPECT_TRUE(schedule.set_times({{120s}, {122s}}));
  EXPECT_EQ(schedule.take_due({109s}), std::nullopt);
  EXPECT_EQ(schedule.take_due({110s}), KillStage::term);
  EXPECT_FALSE(schedule.set_times({{125s}, {127s}}));
  EXPECT_EQ(schedule.take_due({111s}), std::nullopt);
  EXPECT_EQ(schedule.take_due({112s}), KillStage::kill);
}

TEST(GuardSchedules, DoNotWaitForIdleDaemons) {
  EXPECT_EQ(after_exit(Leftovers::idle_daemons).take_due({100s}), KillStage::term);
}

TEST(GuardSchedules, ShortenAnExplicitWaitOnlyForAgentsOrAfterAStopSignal) {
  GuardSchedule schedule(2s, {10s, false, true});
  schedule.on_killed({100s});
  schedule.on_exit({100s});
  schedule.set_leftovers(Leftovers::idle_daemons);
  EXPECT_EQ(schedule.next_due(), Instant{110s});
  schedule.on_stop_signal({100s});
  EXPECT_EQ(schedule.next_due(), Instant{101s});
  schedule.set_leftovers(Leftovers::idle_agents);
  EXPECT_EQ(schedule.next_due(), Instant{100s});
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
  EXPECT_TRUE(after_exit(Leftovers::working, true).may_leave({101s}));
  EXPECT_FALSE(after_exit(Leftovers::working).may_leave({200s}));
  auto stopped = after_exit(Leftovers::working, true);
  stopped.on_stop_signal({100s});
  EXPECT_FALSE(stopped.may_leave({200s}));
}

TEST(GuardSchedules, LeaveNothingRunningOnceTheLockIsAtRisk) {
  GuardSchedule schedule(2s, {10s, true});
  schedule.set_times({{5s}, {7s}});
  EXPECT_EQ(schedule.take_due({5s}), KillStage::term);
  EXPECT_EQ(schedule.on_exit({6s}), Action::terminate);
  EXPECT_FALSE(schedule.may_leave({7s}));
  EXPECT_EQ(schedule.take_due({7s}), KillStage::kill);
}

}  // namespace
}  // namespace holder
