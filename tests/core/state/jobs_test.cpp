// The list of scheduled jobs and their histories.
#include <limits>

#include "core/api/job_health.hpp"
#include "founding.hpp"
#include "world.hpp"

namespace lock {
namespace {

class Jobs : public testing::Test {
 protected:
  // A day has a million milliseconds.
  static Period day(std::int64_t number) {
    const auto begins = number * 1'000'000;
    return {begins, begins + 1'000'000, begins + 1'100'000, "daily"};
  }
  static Once call(std::int64_t number, const std::string& name = "job") {
    Once request;
    request.name = name;
    request.keep = Millis(60'000);
    request.period = day(number);
    request.called_at = request.period->begins + 7;
    return request;
  }
  OnceFinished run(const Once& request, std::int64_t code = 0) {
    const auto session = world.open(Millis(10'000), "web1");
    const auto token = base::get<Granted>(world.ask(session, request)).token;
    world.pass(Millis(500));
    return base::get<OnceFinished>(world.ask(session, FinishOnce{request.name, token, code, {}}));
  }
  Job job() const { return world.machine.view("job", world.now).job.value(); }
  std::size_t listed() const {
    return world.machine.list({{}, {}, false, NameKind::jobs}, world.now, {}).names.size();
  }

  World world;
};

TEST_F(Jobs, RecordEachRunAndNoReplay) {
  run(call(1));
  run(call(2), 3);
  EXPECT_THAT(world.ask(world.open(), call(2)), is<OnceEnded>());
  ASSERT_EQ(job().runs.size(), 2u);
  EXPECT_EQ(job().result,
            (JobRun{2'000'000, 3'000'000, 2'000'007, Millis(500), "failed", 3, 1, Token(2), "web1"}));
  EXPECT_EQ(job().last_success, 1'000'507);
}

TEST_F(Jobs, DoNotIncludeAOnceWithoutASchedule) {
  auto request = call(1);
  request.period.reset();
  EXPECT_FALSE(run(request).is_unlisted);
  EXPECT_EQ(listed(), 0u);
}

TEST_F(Jobs, StayLateAfterTheirRecordsHaveExpiredUntilTheyAreRemoved) {
  run(call(1));
  world.pass(Millis(100'000));
  EXPECT_FALSE(world.machine.view("job", world.now).record);
  EXPECT_EQ(listed(), 1u);
  EXPECT_EQ(health_of(job(), 2'100'000).late, std::nullopt);
  EXPECT_EQ(health_of(job(), 2'100'001).late, Millis(100'001));
  const auto session = world.open();
  EXPECT_EQ(world.ask(session, RemoveJob{"job"}), Reply(Updated{1}));
  EXPECT_EQ(world.ask(session, RemoveJob{"job"}), Reply(Updated{0}));
  EXPECT_EQ(listed(), 0u);
}

TEST_F(Jobs, ThatAreRemovedLoseTheirScheduleButDoNotRunTheirPeriodAgain) {
  run(call(1));
  world.ask(world.open(), RemoveJob{"job"});
  EXPECT_EQ(world.machine.view("job", world.now).record->once->period->schedule, "");
  EXPECT_THAT(world.ask(world.open(), call(1)), is<OnceEnded>());
  run(call(2));
  EXPECT_EQ(job().period, day(2));
}

TEST_F(Jobs, ShowAnActiveRunAndOneThatWasLost) {
  world.ask(world.open(Millis(1'000)), call(1));
  world.ask(world.open(), call(1));
  world.pass(Millis(400));
  EXPECT_EQ(job().running()->duration, Millis(400));
  EXPECT_EQ(health_of(job(), 9'000'000).late, std::nullopt);
  world.pass(Millis(600));
  EXPECT_EQ(job().result->state, "lost");
  EXPECT_EQ(job().running()->attempt, 2u);
  EXPECT_EQ(job().running()->started, 1'001'007);
}

TEST_F(Jobs, KeepOnlyTheNewestRunsButRememberTheLastSuccess) {
  run(call(1));
  for (int number = 2; number <= 30; ++number) run(call(number), 1);
  EXPECT_EQ(job().runs.size(), 20u);
  EXPECT_EQ(job().runs.front().period_begins, 11'000'000);
  EXPECT_EQ(job().last_success, 1'000'507);
}

TEST_F(Jobs, KeepTheirResultWhenAnEarlierPeriodIsRunAgain) {
  run(call(2), 1);
  const auto session = world.open();
  const auto token = world.take(session, "job");
  EXPECT_THAT(world.ask(session, ReportRun{"job", token.next(), day(1), 5, 0}), is<StaleToken>());
  EXPECT_EQ(world.ask(session, ReportRun{"job", token, day(1), 5, 0}), Reply(Updated{1}));
  world.ask(session, Release{"job", token});
  EXPECT_TRUE(job().runs.back().is_rerun);
  EXPECT_EQ(job().result->state, "failed");
  EXPECT_THAT(world.ask(session, call(2)), is<OnceEnded>());

  world.ask(session, ClearStatus{"job", {}});
  run(call(2));
  EXPECT_EQ(job().result->state, "done");
  EXPECT_TRUE(job().result->is_rerun);
}

TEST_F(Jobs, KeepTheirPeriodWhenALateCallerRunsAnEarlierOne) {
  run(call(2));
  world.pass(Millis(100'000));
  run(call(1), 3);
  EXPECT_EQ(job().period, day(2));
  EXPECT_EQ(job().result->state, "done");
  EXPECT_TRUE(job().runs.back().is_rerun);
}

TEST_F(Jobs, LeaveAPeriodThatCameFromAClockFarAhead) {
  run(call(1'000));
  run(call(1), 3);
  EXPECT_EQ(job().period, day(1));
  EXPECT_EQ(job().result->state, "failed");
}

TEST_F(Jobs, KeepTheirResultWhenARunOfALaterPeriodIsReported) {
  run(call(1), 3);
  const auto session = world.open();
  world.ask(session, ReportRun{"job", world.take(session, "job"), day(2), 5, 0});
  EXPECT_EQ(job().result->state, "failed");
  EXPECT_EQ(job().last_success, std::nullopt);
}

TEST_F(Jobs, RunUnlistedBeyondTheLimitOrAQuota) {
  Limits limits;
  limits.tuning.jobs = 2;
  world = World(limits);
  Quota quota;
  quota.records = 1;
  world.apply(ChangePolicy{{SetQuota{"t/*", quota}}});
  EXPECT_FALSE(run(call(1, "t/a")).is_unlisted);
  world.pass(Millis(100'000));
  EXPECT_TRUE(run(call(1, "t/b")).is_unlisted);
  EXPECT_FALSE(run(call(1, "c")).is_unlisted);
  EXPECT_TRUE(run(call(1, "d")).is_unlisted);
  EXPECT_EQ(listed(), 2u);
}

TEST_F(Jobs, AcceptAnyTimesFromAClient) {
  constexpr auto kMin = std::numeric_limits<std::int64_t>::min(),
                 kMax = std::numeric_limits<std::int64_t>::max();
  auto request = call(1);
  request.period = Period{kMin, kMin + 1, kMax, ""};
  request.called_at = kMax;
  run(request);
  EXPECT_EQ(job().last_success, kMax);
  EXPECT_GT(health_of(job(), kMax).late, std::chrono::years(1'000'000));
}

TEST_F(Jobs, AreNotKeptBelowLevel3) {
  world = World({}, base::kLevelSecond);
  EXPECT_FALSE(run(call(1)).is_unlisted);
  EXPECT_TRUE(world.machine.jobs().empty());
}

TEST_F(Jobs, MoveBetweenGroupsWithoutARecord) {
  Machine second = add_group(world.machine);
  run(call(1));
  world.pass(Millis(100'000));
  Job before = job();
  world.apply(MoveNames{{"a", "k"}, second.group()});
  deliver_messages(world.machine, second);
  second.check();
  EXPECT_TRUE(world.machine.jobs().empty());
  // The job's clock keeps its reading, although the two log clocks differ.
  const Job after = second.view("job", second.stamp()).job.value();
  EXPECT_EQ(after.clock->offset + static_cast<std::int64_t>(second.stamp().ms),
            before.clock->offset + static_cast<std::int64_t>(world.machine.stamp().ms));
  before.clock = after.clock;
  EXPECT_EQ(after, before);
}

}  // namespace
}  // namespace lock
