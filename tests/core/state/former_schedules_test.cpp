// A job whose machines disagree on its schedule.
#include "core/api/job_health.hpp"
#include "world.hpp"

namespace lock::former_schedules {
namespace {

constexpr std::int64_t kHour = 3'600'000, kDay = 24 * kHour;

// The schedule of a caller is the length of its periods.
class FormerSchedules : public testing::Test {
 protected:
  static Once call(std::int64_t length, std::int64_t time) {
    Once request;
    request.name = "job";
    request.keep = Millis(2 * length);
    const auto begins = time / length * length;
    request.period = Period{begins, begins + length, time + 1'000, std::to_string(length)};
    request.called_at = time;
    request.claim = PeriodClaim{.next_ends = begins + 2 * length};
    return request;
  }
  Reply run(const Once& request) {
    const auto session = world.open();
    auto reply = world.ask(session, request);
    if (const auto* granted = base::get_if<Granted>(&reply))
      world.ask(session, FinishOnce{"job", granted->token, 0, {}});
    return reply;
  }
  // The job runs hourly on day 9, and daily from day 10.
  void change_schedule() {
    ASSERT_THAT(run(call(kHour, 9 * kDay + kHour)), is<Granted>());
    ASSERT_THAT(run(call(kDay, 10 * kDay)), is<Granted>());
  }

  World world;
};

TEST_F(FormerSchedules, AreRefusedUntilTheNewOneHasMissedAPeriod) {
  change_schedule();
  EXPECT_THAT(run(call(kHour, 10 * kDay + kHour)), refused_because("the newer schedule"));
  EXPECT_THAT(run(call(kDay, 11 * kDay)), is<Granted>());
  EXPECT_THAT(run(call(kHour, 13 * kDay - kHour)), refused_because("the newer schedule"));
  EXPECT_THAT(run(call(kHour, 13 * kDay + kHour)), is<Granted>());
  EXPECT_THAT(run(call(kDay, 13 * kDay + 2 * kHour)), refused_because("the newer schedule"));
}

TEST_F(FormerSchedules, MakeTheJobFailedUntilTheirCallsHaveStopped) {
  change_schedule();
  const auto is_ok = [&](std::int64_t now) { return health_of(world.machine.jobs().at("job"), now).is_ok(); };
  EXPECT_TRUE(is_ok(10 * kDay + kHour));
  EXPECT_THAT(run(call(kHour, 10 * kDay + kHour)), is<Refused>());
  EXPECT_FALSE(is_ok(10 * kDay + 3 * kHour - 1));
  EXPECT_TRUE(is_ok(10 * kDay + 3 * kHour));
}

TEST_F(FormerSchedules, FailTheJobForAtMostTwoPeriodsOfTheNewOne) {
  ASSERT_THAT(run(call(kDay, 9 * kDay)), is<Granted>());
  ASSERT_THAT(run(call(kHour, 10 * kDay)), is<Granted>());
  ASSERT_THAT(run(call(kDay, 10 * kDay + 1)), is<Refused>());
  ASSERT_THAT(run(call(kHour, 10 * kDay + 2 * kHour)), is<Granted>());
  EXPECT_TRUE(health_of(world.machine.jobs().at("job"), 10 * kDay + 2 * kHour).is_ok());
}

TEST_F(FormerSchedules, StayRefusedWhileAPausedJobIsCalled) {
  change_schedule();
  world.ask(world.open(), PauseJob{"job", JobPause{}, std::nullopt});
  EXPECT_THAT(run(call(kDay, 12 * kDay)), refused_because("paused"));
  world.ask(world.open(), PauseJob{"job", std::nullopt, std::nullopt});
  EXPECT_THAT(run(call(kHour, 12 * kDay + kHour)), refused_because("the newer schedule"));
}

TEST_F(FormerSchedules, LeaveEveryOtherEditPossible) {
  change_schedule();
  EXPECT_THAT(run(call(2 * kHour, 10 * kDay + 2 * kHour)), is<Granted>());
  EXPECT_THAT(run(call(kHour, 10 * kDay + 3 * kHour)), refused_because("the newer schedule"));
}

TEST_F(FormerSchedules, CanBeAllowedAgainWithoutLosingTheHistory) {
  change_schedule();
  EXPECT_EQ(world.ask(world.open(), RemoveJob{"job", "unknown"}), Reply(Updated{0}));
  EXPECT_EQ(world.ask(world.open(), RemoveJob{"job", std::to_string(kHour)}), Reply(Updated{1}));
  EXPECT_THAT(run(call(kHour, 10 * kDay + kHour)), is<Granted>());
  EXPECT_EQ(world.machine.jobs().at("job").runs.size(), 3U);
}

TEST_F(FormerSchedules, AreLimitedInNumber) {
  for (std::int64_t hours = 1; hours <= 8; ++hours)
    ASSERT_THAT(run(call(hours * kHour, hours * 840 * kHour)), is<Granted>());
  EXPECT_EQ(world.machine.jobs().at("job").former.size(), kFormerSchedulesMax);
}

TEST_F(FormerSchedules, ReplaceTheNewOneAtLevel6) {
  world.machine = Machine({}, base::kLevelSixth);
  change_schedule();
  EXPECT_THAT(run(call(kHour, 10 * kDay + kHour)), is<Granted>());
}

}  // namespace
}  // namespace lock::former_schedules
