// A job runs once per period, whichever client requests it and whatever that client's clock shows.
#include "world.hpp"

namespace lock {
namespace {

class OnceAPeriod : public testing::Test {
 protected:
  // Days of a thousand milliseconds.
  static Once job(std::int64_t day, const std::string& schedule = "daily") {
    Once request;
    request.name = "job";
    request.keep = Millis(60'000);
    request.period = Period{day * 1000, day * 1000 + 1000, day * 1000 + 1100, schedule};
    return request;
  }
  Reply ask(SessionId session, std::int64_t day) { return world.ask(session, job(day)); }
  Token run(SessionId session, std::int64_t day) { return base::get<Granted>(ask(session, day)).token; }
  void finish(SessionId session, Token token, const std::string& output, std::int64_t code = 0) {
    EXPECT_THAT(world.ask(session, FinishOnce{"job", token, code, base::Bytes(output), false}),
                is<OnceFinished>());
  }
  static std::string output(const Reply& reply) {
    const auto* ended = base::get_if<OnceEnded>(&reply);
    return ended ? std::string(ended->output.view()) : "no outcome";
  }
  Record record() const { return world.machine.view("job", world.now).record.value(); }
  std::optional<std::int64_t> day() const { return record().once->period->begins / 1000; }

  World world;
  SessionId a = world.open(Millis(10'000), "a"), b = world.open(Millis(90'000), "b"),
            c = world.open(Millis(90'000), "c"), d = world.open(Millis(90'000), "d");
};

TEST_F(OnceAPeriod, RunsAnewInTheNextOneThoughTheOutcomeIsKept) {
  finish(a, run(a, 1), "one");
  EXPECT_EQ(output(ask(b, 1)), "one");
  finish(b, run(b, 2), "two");
  EXPECT_EQ(output(ask(c, 2)), "two");
  EXPECT_EQ(record().attempt, 1u);
}

TEST_F(OnceAPeriod, IsSharedByCallersThatKeepItsResultForDifferentTimes) {
  finish(a, run(a, 1), "one");
  auto request = job(1);
  request.keep *= 2;
  EXPECT_EQ(output(world.ask(b, request)), "one");
}

TEST_F(OnceAPeriod, TellsALateCallerTheNewestOutcome) {
  finish(a, run(a, 2), "two");
  EXPECT_EQ(output(ask(b, 1)), "two");
  EXPECT_EQ(day(), 2);
}

TEST_F(OnceAPeriod, DoesNotObeyAClockThatWasFarAhead) {
  finish(a, run(a, 400), "next year");
  finish(b, run(b, 2), "two");
  EXPECT_EQ(day(), 2);
}

TEST_F(OnceAPeriod, BindsItsCallersToTheTermsOfThatPeriodAlone) {
  finish(a, run(a, 1), "one");
  EXPECT_THAT(world.ask(b, job(1, "hourly")), is<Refused>());
  EXPECT_THAT(world.ask(b, job(2, "hourly")), is<Granted>());
}

TEST_F(OnceAPeriod, RunsOneAtATimeAndThenTheNextPeriod) {
  const auto first = run(a, 1);
  EXPECT_THAT(ask(b, 2), is<Queued>());
  EXPECT_THAT(ask(c, 2), is<Queued>());
  EXPECT_THAT(ask(d, 1), is<Queued>());
  finish(a, first, "one");
  EXPECT_EQ(output(world.late(d, Sequence(1)).value()), "one");
  const auto second = base::get<Granted>(world.late(b, Sequence(1)).value());
  EXPECT_EQ(second.attempt, 1u);
  EXPECT_EQ(day(), 2);
  EXPECT_FALSE(world.late(c, Sequence(1)));
  finish(b, second.token, "two");
  EXPECT_EQ(output(world.late(c, Sequence(1)).value()), "two");
}

// The run went on for so long that a whole period has passed.
TEST_F(OnceAPeriod, MissesWhatLiesBetweenTheRunAndTheNewestThatIsWaitedFor) {
  const auto first = run(a, 1);
  ask(b, 2);
  ask(c, 3);
  finish(a, first, "one");
  EXPECT_EQ(output(world.late(b, Sequence(1)).value()), "one");
  EXPECT_THAT(world.late(c, Sequence(1)).value(), is<Granted>());
  EXPECT_EQ(day(), 3);
}

TEST_F(OnceAPeriod, IsTakenOverForTheLaterPeriodFromADeadRunner) {
  run(a, 1);
  ask(b, 2);
  world.pass(Millis(10'000));
  EXPECT_EQ(base::get<Granted>(world.late(b, Sequence(1)).value()).attempt, 1u);
  EXPECT_EQ(day(), 2);
}

TEST_F(OnceAPeriod, StartsAnewWhereTheFormerOneWasNeverFinished) {
  run(a, 1);
  world.pass(Millis(10'000));
  EXPECT_EQ(record().state, "pending");
  EXPECT_EQ(base::get<Granted>(ask(b, 2)).attempt, 1u);
}

TEST_F(OnceAPeriod, IsAnsweredByNoOutcomeWithoutAPeriodButWaitsForSuchARun) {
  auto plain = job(1);
  plain.period.reset();
  finish(a, base::get<Granted>(world.ask(a, plain)).token, "plain");
  const auto token = run(b, 1);
  EXPECT_THAT(world.ask(c, plain), is<Queued>());
  finish(b, token, "one");
  EXPECT_EQ(output(world.late(c, Sequence(1)).value()), "one");
  EXPECT_EQ(output(world.ask(d, plain)), "one") << "whatever its terms";
}

TEST_F(OnceAPeriod, OrWhereTheOutcomeIsTooOldForItsCaller) {
  auto daily = job(1);
  daily.period.reset();
  daily.fresh = Millis(20'000);
  const auto token = base::get<Granted>(world.ask(b, daily)).token;
  world.pass(Millis(15'000));
  finish(b, token, "first");
  world.pass(Millis(5'000));
  EXPECT_EQ(output(world.ask(c, daily)), "first");
  world.pass(Millis(1));
  EXPECT_THAT(world.ask(d, daily), is<Granted>()) << "counted from when the run began";
}

}  // namespace
}  // namespace lock
