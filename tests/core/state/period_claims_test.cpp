// The state of each period of a job, and how the state machine chooses the period that a claim runs.
#include <set>

#include "core/api/job_health.hpp"
#include "core/base/random.hpp"
#include "core/state/types/job_periods.hpp"
#include "world.hpp"

namespace lock {
namespace {

using testing::ElementsAre;
using Days = std::vector<std::int64_t>;

constexpr std::int64_t kDay = 86'400'000;

class Claims : public testing::Test {
 protected:
  static PeriodSpan day(std::int64_t number) { return {number * kDay, (number + 1) * kDay}; }
  static Once released_call(std::int64_t today) {
    Once request;
    request.name = "job";
    request.keep = Millis(2 * kDay);
    request.attempts = 2;
    request.period = Period{day(today).begins, day(today).ends, day(today).begins + 600'000, "daily"};
    request.called_at = day(today).begins + 1'000;
    return request;
  }
  static Once call(std::int64_t today) {
    Once request = released_call(today);
    request.claim.emplace();
    return request;
  }
  static Once catch_up(std::int64_t today) {
    Once request = call(today);
    for (auto missed = today - 100; missed < today; ++missed) request.claim->missed.push_back(day(missed));
    return request;
  }
  static Once again(std::int64_t today, std::int64_t named) {
    Once request = call(today);
    request.claim->again = day(named);
    return request;
  }

  struct Run {
    SessionId session;
    Granted granted;
  };
  Run start(const Once& request) {
    const auto session = world.open();
    return {session, base::get<Granted>(world.ask(session, request))};
  }
  OnceFinished finish(const Run& run, std::int64_t code = 0, const std::string& output = "") {
    return base::get<OnceFinished>(
        world.ask(run.session, FinishOnce{"job", run.granted.token, code, base::Bytes(output)}));
  }
  void stop(const Run& run, std::optional<RunStop> why = {}) {
    ASSERT_THAT(world.ask(run.session, Leave{Sequence(1), "job", false, std::move(why)}), is<Released>());
  }
  // Repeats the request as lockctl does, and returns the days that have run.
  Days run_all(const Once& request, const std::string& machine = "web1") {
    Days days;
    while (days.empty() || day(days.back()).begins != request.period->begins) {
      const auto session = world.open(Millis(10'000), machine + ":" + std::to_string(world.now.ms));
      const auto reply = world.ask(session, request);
      const auto* granted = base::get_if<Granted>(&reply);
      if (granted) finish({session, *granted}, 0, "output");
      world.apply(CloseSession{session});
      if (!granted) break;
      days.push_back(granted->period.value_or(span_of(*request.period)).begins / kDay);
    }
    return days;
  }
  // Runs the job on these days, while the log clock keeps pace.
  void run_daily(std::int64_t first, std::int64_t last) {
    for (auto today = first; today <= last; ++today) {
      if (today > first) world.pass(Millis(kDay));
      ASSERT_THAT(run_all(call(today)), ElementsAre(today));
    }
  }
  NameView view() const { return world.machine.view("job", world.now); }
  PeriodState state_of(std::int64_t number) const {
    const auto job = view().job.value();
    const PeriodEntry* entry = find_period(*job.periods, day(number).begins);
    return entry != nullptr ? entry->state : PeriodState::open;
  }

  World world;
};

TEST_F(Claims, CatchUpOldestFirstFromTheFirstRunOn) {
  EXPECT_THAT(run_all(catch_up(201)), ElementsAre(201));
  EXPECT_THAT(run_all(catch_up(204)), ElementsAre(202, 203, 204));
  EXPECT_THAT(run_all(catch_up(204)), ElementsAre());
}

TEST_F(Claims, FillAGapThatALaterRunHasLeftWithoutReplacingItsRecord) {
  run_all(call(201));
  run_all(released_call(204));
  const auto revision = view().record->revision;
  EXPECT_THAT(run_all(catch_up(204)), ElementsAre(202, 203));
  EXPECT_EQ(view().record->revision, revision);
  EXPECT_THAT(run_all(released_call(204)), ElementsAre());
}

TEST_F(Claims, AreRefusedInAnotherZoneUntilTheJobIsRemoved) {
  Once utc = call(201), east = call(202);
  utc.period->schedule = "daily, UTC";
  east.period->schedule = "daily, East";
  run_all(utc);
  EXPECT_THAT(world.ask(world.open(), east), refused_because("time zone UTC, not East"));
  world.ask(world.open(), RemoveJob{"job"});
  EXPECT_THAT(run_all(east), ElementsAre(202));
}

TEST_F(Claims, FailAtTheirMaximumHoldTimeAsTheirOnFailSays) {
  for (const OnFail on_fail : {OnFail::replay, OnFail::next}) {
    world = World();
    Once request = call(201);
    request.max_hold = Millis(1'000);
    request.on_fail = on_fail;
    start(request);
    world.pass(Millis(1'000));
    EXPECT_EQ(state_of(201), on_fail == OnFail::next ? PeriodState::open : PeriodState::failed);
    EXPECT_EQ(view().record->state, on_fail == OnFail::next ? "pending" : "failed");
    EXPECT_EQ(view().record->code, kOverlongCode);
    EXPECT_EQ(view().job->result->reason, StopReason::overlong);
  }
}

TEST_F(Claims, WaitForTheRetryDelayOnlyWhileAnAttemptFollows) {
  Once request = call(201);
  request.on_fail = OnFail::next;
  request.retry_delay = Millis(5'000);
  finish(start(request), 1);
  const auto failed_at = request.called_at;
  EXPECT_FALSE(health_of(*view().job, failed_at + 5'000).has_failed);
  EXPECT_TRUE(health_of(*view().job, failed_at + 600'000).has_failed) << "no caller has retried it";
  const auto waiter = world.open();
  ASSERT_THAT(world.ask(waiter, request), is<Queued>());
  world.pass(Millis(4'999));
  EXPECT_FALSE(world.has(waiter));
  world.pass(Millis(1));
  finish({waiter, base::get<Granted>(world.late(waiter, Sequence(1)).value())}, 1);
  EXPECT_TRUE(health_of(*view().job, failed_at + 5'000).has_failed);
  request.period = call(202).period;
  request.called_at = day(202).begins;
  finish(start(request), 1);
  EXPECT_TRUE(health_of(*view().job, request.called_at).has_failed)
      << "a retry does not hide the last failure";
}

TEST_F(Claims, HaveFailedIfAPauseTakesTheirRetry) {
  Once request = call(201);
  request.on_fail = OnFail::next;
  request.retry_delay = Millis(5'000);
  finish(start(request), 1);
  world.ask(world.open(), PauseJob{"job", JobPause{}, {}});
  EXPECT_TRUE(health_of(*view().job, request.called_at).has_failed);
}

TEST_F(Claims, DelayNoRetryBeyondTheEndOfTheirPeriod) {
  Once request = call(201);
  request.on_fail = OnFail::next;
  request.retry_delay = Millis(5'000);
  request.called_at = day(201).ends - 1'000;
  finish(start(request), 1);
  EXPECT_TRUE(health_of(*view().job, request.called_at).has_failed);
  world.pass(Millis(1'000));
  EXPECT_THAT(run_all(call(202)), ElementsAre(202));
}

TEST_F(Claims, RetryALostPeriodUntilItsAttemptsAreUsedUp) {
  run_all(call(201));
  run_all(call(204));
  for (const std::uint32_t attempt : {1, 2}) {
    const Run run = start(catch_up(204));
    EXPECT_EQ(run.granted.period, day(202));
    EXPECT_EQ(run.granted.attempt, attempt);
    world.pass(Millis(20'000));
  }
  EXPECT_EQ(state_of(202), PeriodState::lost);
  EXPECT_THAT(run_all(catch_up(204)), ElementsAre(203));
}

TEST_F(Claims, KeepTheirUsedAttemptsIfAnOlderCallerRunsThePeriodWithANewRecord) {
  for (const bool has_started : {false, true}) {
    world = World();
    stop(start(call(201)));
    run_all(call(202));
    const Run older = start(released_call(201));
    EXPECT_EQ(older.granted.attempt, 1u);
    stop(older, has_started ? std::nullopt : std::optional(RunStop{StopReason::not_started, 127}));
    if (has_started) {
      EXPECT_EQ(state_of(201), PeriodState::lost);
    } else {
      EXPECT_EQ(start(call(201)).granted.attempt, 2u);
    }
  }
}

TEST_F(Claims, GiveEachWaiterItsOwnPeriod) {
  const Run first = start(call(201));
  const auto later = world.open(), latest = world.open(), same = world.open();
  world.ask(later, call(202));
  world.ask(latest, call(203));
  world.ask(same, call(201));
  finish(first, 3, "first");
  const auto result = base::get<OnceEnded>(world.late(same, Sequence(1)).value());
  EXPECT_EQ(result.code, 3);
  EXPECT_EQ(result.output.view(), "first");
  const auto granted = base::get<Granted>(world.late(later, Sequence(1)).value());
  EXPECT_EQ(granted.period, day(202));
  finish({later, granted});
  EXPECT_EQ(base::get<Granted>(world.late(latest, Sequence(1)).value()).period, day(203));
}

TEST_F(Claims, OfASlowClockGetTheResultOfTheirOwnPeriod) {
  finish(start(call(201)), 3);
  run_daily(202, 207);
  const auto reply = base::get<OnceEnded>(world.ask(world.open(), catch_up(201)));
  EXPECT_EQ(reply.code, 3);
  EXPECT_FALSE(reply.revision);
  for (std::int64_t slow = 202; slow <= 206; ++slow) {
    world.pass(Millis(kDay));
    EXPECT_THAT(run_all(catch_up(slow), "slow"), ElementsAre());
    EXPECT_THAT(run_all(catch_up(slow + 6)), ElementsAre(slow + 6));
  }
}

TEST_F(Claims, OfASlowClockRunAMissedPeriodAndNothingElse) {
  run_daily(201, 202);
  world.pass(Millis(2 * kDay));
  run_daily(204, 207);
  EXPECT_THAT(run_all(call(203), "slow"), ElementsAre(203));
  EXPECT_EQ(view().job->period.begins, day(207).begins);
  EXPECT_THAT(run_all(released_call(207)), ElementsAre());
  world.pass(Millis(kDay));
  EXPECT_THAT(run_all(catch_up(208)), ElementsAre(208));
}

TEST_F(Claims, OfASlowClockDoNotRepeatWhatACallerHasCaughtUpOn) {
  run_daily(201, 202);
  world.pass(Millis(5 * kDay));
  EXPECT_THAT(run_all(catch_up(207)), ElementsAre(203, 204, 205, 206, 207));
  for (const std::int64_t slow : {203, 204}) {
    EXPECT_THAT(run_all(catch_up(slow), "slow"), ElementsAre());
    world.pass(Millis(kDay));
  }
}

TEST_F(Claims, RunAgainWhatAFastClockHasRunAhead) {
  run_daily(201, 202);
  for (std::int64_t today = 203; today <= 210; ++today) {
    run_all(catch_up(today), "fast");
    world.pass(Millis(kDay));
    EXPECT_THAT(run_all(catch_up(today + 3), "fast"), testing::Contains(today + 3));
    EXPECT_THAT(run_all(catch_up(today)), ElementsAre(today));
    EXPECT_THAT(run_all(catch_up(today), "web2"), ElementsAre());
  }
}

// The log clock stands still here, as it does while a cluster is down.
TEST_F(Claims, RunAgainWhatAFastClockHasRunAheadWithoutTheLogClock) {
  for (const std::int64_t today : {201, 202}) run_all(call(today));
  EXPECT_THAT(run_all(catch_up(205)), ElementsAre(203, 204, 205));
  for (const std::int64_t today : {203, 204, 205}) EXPECT_THAT(run_all(call(today)), ElementsAre(today));
}

TEST_F(Claims, RepeatNothingAfterTheLogClockHasLostDays) {
  run_daily(201, 203);
  for (std::int64_t today = 207; today <= 214; ++today) {
    EXPECT_EQ(run_all(catch_up(today)).size(), today == 207 ? 4u : 1u);
    EXPECT_THAT(run_all(catch_up(today)), ElementsAre());
    world.pass(Millis(kDay));
  }
  EXPECT_EQ(view().job->clock->period, day(214));
}

TEST_F(Claims, RepeatNothingIfOneOfTwoMachinesLosesTheTimeOfAnOutage) {
  for (const bool is_slow_first : {false, true}) {
    world = World();
    std::multiset<std::int64_t> days;
    for (std::int64_t step = 0; step < 30; ++step, world.pass(Millis(kDay))) {
      const auto lost = 3 * (step / 10);
      for (const bool is_slow : {is_slow_first, !is_slow_first}) {
        const Days ran = is_slow ? run_all(call(201 + step), "slow") : run_all(call(201 + step + lost));
        days.insert(ran.begin(), ran.end());
      }
    }
    for (const auto ran : days) EXPECT_EQ(days.count(ran), 1u) << ran << " " << is_slow_first;
  }
}

// The outage lasts two days, for which the log clock stands still.
TEST_F(Claims, RunAgainWhatAFastMachineHasRunBeforeAnOutage) {
  for (const auto& [level, early] : {std::pair(base::kLevelFourth, Days{204, 205, 206, 207, 208}),
                                     std::pair(base::kLevelFifth, Days{208})}) {
    world = World({}, level);
    for (std::int64_t today = 201; today <= 203; ++today, world.pass(Millis(today <= 203 ? kDay : 0))) {
      for (const char* machine : {"web1", "web2"}) run_all(call(today), machine);
    }
    EXPECT_EQ(run_all(catch_up(208), "fast"), early);
    world.pass(Millis(kDay));
    Days days;
    for (const char* machine : {"web1", "web2"})
      std::ranges::copy(run_all(call(206), machine), std::back_inserter(days));
    EXPECT_THAT(days, ElementsAre(206));
  }
}

// The log clock stands still during the outage, so its periods seem not to have begun.
TEST_F(Claims, CatchUpOldestFirstAfterAnOutageOfTheCluster) {
  for (std::int64_t today = 201; today <= 203; ++today, world.pass(Millis(today <= 203 ? kDay : 0)))
    run_all(call(today), "pod" + std::to_string(today));
  Once request = catch_up(207);
  request.claim->tenure = 1;
  EXPECT_THAT(run_all(request, "pod207"), ElementsAre(204, 205, 206, 207));
}

// The period that has begun by then keeps its result, as at every change of the job's clock.
TEST_F(Claims, RunAgainWhatOneOfTwoMachinesHasRunAheadOnceItIsCorrected) {
  run_daily(201, 203);
  run_all(call(203), "web2");
  EXPECT_THAT(run_all(catch_up(206)), ElementsAre(204, 205, 206));
  world.pass(Millis(kDay));
  EXPECT_THAT(run_all(call(204)), ElementsAre());
  world.pass(Millis(kDay));
  run_daily(205, 207);
}

TEST_F(Claims, FollowMostMachinesIfTheFirstOneHadAWrongClock) {
  for (const std::int64_t error : {-3, 3}) {
    world = World();
    for (std::int64_t today = 201; today <= 210; ++today) {
      const Days wrong = run_all(call(today + error), "wrong");
      if (error < 0) {
        EXPECT_EQ(wrong.empty(), today + error >= 201) << today;
      }
      EXPECT_THAT(run_all(call(today)), ElementsAre(today)) << error;
      EXPECT_THAT(run_all(call(today), "web2"), ElementsAre());
      world.pass(Millis(kDay));
    }
  }
}

TEST_F(Claims, OfTwoSlowMachinesDoNotOutvoteTheJobsClock) {
  run_daily(201, 205);
  for (std::int64_t today = 206; today <= 212; ++today) {
    world.pass(Millis(kDay));
    for (const char* slow : {"slow1", "slow2"}) EXPECT_THAT(run_all(call(today - 3), slow), ElementsAre());
    EXPECT_THAT(run_all(call(today)), ElementsAre(today));
  }
}

TEST_F(Claims, OfASlowClockRepeatNothingIfItWasFirstOrAloneForAWhile) {
  for (const bool was_first : {true, false}) {
    world = World();
    if (!was_first) run_daily(199, 200);
    std::multiset<std::int64_t> days;
    for (std::int64_t today = 201; today <= 225; ++today) {
      world.pass(Millis(kDay));
      for (const auto ran : run_all(call(today - 3), "slow")) days.insert(ran);
      if (!was_first && today < 212) continue;
      for (const auto ran : run_all(call(today))) days.insert(ran);
    }
    for (const auto ran : days) EXPECT_EQ(days.count(ran), 1u) << ran << " " << was_first;
  }
}

// The slow clock is within the tolerance of a long period, but not of a short one.
TEST_F(Claims, OfASlowClockDoNotSetTheJobsClockBack) {
  constexpr std::int64_t kMinute = 60'000;
  const auto call_at = [](std::int64_t wall, PeriodSpan period) {
    Once request = call(0);
    request.period = Period{period.begins, period.ends, wall + 10'000, "uneven"};
    request.called_at = wall;
    return request;
  };
  run_daily(201, 202);
  world.pass(Millis(5 * kMinute));
  Once slow = call(202);
  EXPECT_THAT(run_all(slow, "slow"), ElementsAre());
  world.pass(Millis(kDay - 5 * kMinute));
  const auto minute = [](std::int64_t number) {
    return PeriodSpan{day(203).begins + number * kMinute, day(203).begins + (number + 1) * kMinute};
  };
  const auto replies = [&](std::int64_t number) {
    const auto session = world.open();
    const auto reply = world.ask(session, call_at(minute(number).begins, minute(number)));
    if (const auto* granted = base::get_if<Granted>(&reply)) finish({session, *granted});
    return reply;
  };
  for (std::int64_t number = 0; number < 8; ++number, world.pass(Millis(kMinute))) {
    EXPECT_THAT(replies(number), is<Granted>());
    if (number >= 5) {
      EXPECT_THAT(replies(number - 5), is<OnceEnded>()) << number;
    }
  }
}

// One machine with a right clock calls on an uneven schedule, while the log clock loses time at random.
TEST_F(Claims, OfARightClockRunEachPeriodOnceWhateverTheLogClockLoses) {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    world = World();
    world.checks_each_command = false;
    base::Random random(seed, "downtime");
    std::vector<PeriodSpan> earlier;
    std::map<std::int64_t, int> runs;
    for (PeriodSpan period{day(201).begins, 0}; earlier.size() < 60; period.begins = period.ends) {
      const std::int64_t length = 60'000 * (random.chance(300'000) ? 50 : random.between(1, 3));
      period.ends = period.begins + length;
      for (const std::int64_t delay : {std::int64_t{0}, length / 2}) {
        Once request = call(0);
        request.period = Period{period.begins, period.ends, period.begins + delay + 6'000, "uneven"};
        request.called_at = period.begins + delay;
        request.claim->missed = earlier;
        for (bool has_run = earlier.empty() || random.chance(800'000); has_run;) {
          const auto session = world.open();
          const auto reply = world.ask(session, request);
          has_run = base::holds_alternative<Granted>(reply);
          if (has_run) finish({session, base::get<Granted>(reply)});
          if (has_run) ++runs[base::get<Granted>(reply).period->begins];
        }
        world.pass(Millis(random.chance(300'000) ? 0 : length / 2));
      }
      earlier.push_back(period);
    }
    ASSERT_GT(runs.size(), 50u);
    for (std::size_t i = 0; i < runs.size(); ++i)
      EXPECT_EQ(runs.at(earlier[i].begins), 1) << seed << " " << i;
  }
}

TEST_F(Claims, KeepBoundedStateAndRefuseAPeriodThatWasDropped) {
  world.checks_each_command = false;
  for (std::int64_t today = 201; today < 801; today += 1 + today % 2) run_all(call(today));
  world.machine.check();
  EXPECT_EQ(view().job->periods->entries.size(), kPeriodEntriesMax);
  EXPECT_THAT(world.ask(world.open(), call(203)), refused_because("too old"));
  Once yearly = call(801);
  yearly.period = Period{day(500).begins, day(865).begins, yearly.period->latest, "yearly"};
  EXPECT_THAT(world.ask(world.open(), yearly), is<Granted>());
}

TEST_F(Claims, RunAPeriodAgainAfterItsRecordWasCleared) {
  run_all(call(201));
  world.ask(world.open(), ClearStatus{"job", {}});
  EXPECT_THAT(run_all(call(201)), ElementsAre(201));
}

TEST_F(Claims, DoNotRunAPeriodAgainAfterItsRecordOrItsJobIsGone) {
  run_all(call(201));
  world.ask(world.open(), RemoveJob{"job"});
  EXPECT_THAT(run_all(call(201)), ElementsAre());
  run_all(call(202));
  world.pass(Millis(3 * kDay));
  ASSERT_FALSE(view().record);
  EXPECT_THAT(run_all(call(202)), ElementsAre());
}

TEST_F(Claims, OfANewScheduleMissNothingBeforeTheLastRun) {
  run_all(call(201));
  run_all(call(204));
  Once changed = catch_up(206);
  changed.period->schedule = "another";
  EXPECT_THAT(run_all(changed), ElementsAre(205, 206));
  EXPECT_THAT(run_all(changed), ElementsAre());
}

TEST_F(Claims, OfANewScheduleRepeatNoPartOfTheLastPeriod) {
  run_daily(201, 202);
  world.pass(Millis(2 * kDay + 3'600'000));
  Once later = catch_up(204);
  later.called_at += 3'600'000;
  later.period = Period{later.period->begins + 3'600'000, later.period->ends + 3'600'000,
                        later.period->latest + 3'600'000, "an hour later"};
  for (PeriodSpan& missed : later.claim->missed)
    missed = {missed.begins + 3'600'000, missed.ends + 3'600'000};
  for (const std::int64_t expected : {203, 204}) {
    const Run run = start(later);
    EXPECT_EQ(run.granted.period->begins / kDay, expected);
    finish(run);
  }
  EXPECT_THAT(world.ask(world.open(), later), is<OnceEnded>());
}

TEST_F(Claims, OfAFastClockDoNotCatchUpOnTheFuture) {
  run_daily(201, 203);
  world.pass(Millis(2 * kDay));
  EXPECT_THAT(run_all(catch_up(230), "fast"), ElementsAre(204, 205, 230));
  world.pass(Millis(kDay));
  EXPECT_THAT(run_all(catch_up(206)), ElementsAre(206));
}

TEST_F(Claims, WaitForARerunOfTheirPeriodFromLevel5) {
  for (const bool has_result : {true, false}) {
    world = World();
    finish(start(call(201)), 0, "first");
    const Run rerun = start(again(201, 201));
    const auto waiter = world.open();
    EXPECT_THAT(world.ask(waiter, call(201)), is<Queued>());
    has_result ? void(finish(rerun, 0, "second")) : stop(rerun);
    EXPECT_EQ(base::get<OnceEnded>(world.late(waiter, Sequence(1)).value()).output.view(),
              has_result ? "second" : "first");
  }
  world = World({}, base::kLevelFourth);
  finish(start(call(201)));
  start(again(201, 201));
  EXPECT_THAT(world.ask(world.open(), call(201)), is<OnceEnded>());
}

TEST_F(Claims, ThatFailInACatchUpCountUntilALaterPeriodHasSucceeded) {
  run_all(call(201));
  world.pass(Millis(59 * kDay));
  finish(start(catch_up(260)), 1);
  // The failed run leaves the history.
  EXPECT_EQ(run_all(catch_up(260)).size(), 58u);
  EXPECT_THAT(health_of(*view().job, day(260).begins).failed_periods, ElementsAre(day(202).begins));
  EXPECT_TRUE(health_of(*view().job, day(260).begins).has_failed);
  world.pass(Millis(kDay));
  run_all(call(261));
  EXPECT_FALSE(health_of(*view().job, day(261).begins).has_failed);
}

TEST_F(Claims, EndTheLatenessThatAPauseHasKept) {
  run_all(call(201));
  world.ask(world.open(), PauseJob{"job", JobPause{day(206).begins}, day(206).begins, day(202).begins});
  EXPECT_EQ(health_of(*view().job, day(206).begins).late, Millis(4 * kDay));
  world.pass(Millis(kDay));
  finish(start(again(202, 202)));
  EXPECT_EQ(health_of(*view().job, day(206).begins).late, std::nullopt);
}

TEST_F(Claims, StartTheirRunWhenItIsGranted) {
  const auto holder = world.open(), waiter = world.open();
  world.ask(holder, Acquire{{{"job"}}, true, {}, ""});
  world.ask(waiter, call(201));
  world.pass(Millis(4'000));
  world.apply(CloseSession{holder});
  EXPECT_EQ(view().job->runs.back().started, call(201).called_at + 4'000);
}

TEST_F(Claims, GetTheWarningOfTheirPeriodAlsoWithoutItsRecord) {
  const Run run = start(call(201));
  world.ask(run.session, FinishOnce{"job", run.granted.token, 0, {}, false, "", std::string(300, 'w')});
  EXPECT_EQ(base::get<OnceEnded>(world.ask(world.open(), call(201))).warning.size(), kRemarkBytes);
  world.pass(Millis(kDay));
  run_all(call(202));
  EXPECT_EQ(view().record->warning, "");
  EXPECT_EQ(base::get<OnceEnded>(world.ask(world.open(), call(201))).warning.size(), kRemarkBytes);
}

TEST_F(Claims, LeaveTheResultAndTheOptionsUntilARerunHasAResult) {
  Once usual = call(201);
  usual.on_fail = OnFail::next;
  usual.claim->grace = Millis(5);
  finish(start(usual), 0, "first");
  stop(start(again(201, 201)), RunStop{StopReason::not_started, 127});
  stop(start(again(201, 201)));
  EXPECT_EQ(view().job->result->state, "done");
  EXPECT_EQ(base::get<OnceEnded>(world.ask(world.open(), usual)).output.view(), "first");
  finish(start(again(201, 201)), 4, "second");
  EXPECT_EQ(base::get<OnceEnded>(world.ask(world.open(), usual)).output.view(), "second");
  EXPECT_EQ(view().job->runs.size(), 4u);
  EXPECT_EQ(view().job->options->grace, Millis(5));
}

TEST_F(Claims, GetTheResultOfARerunThatLackedTheirInput) {
  Once usual = call(201);
  usual.input = "a";
  finish(start(usual));
  finish(start(again(202, 202)), 0, "by hand");
  usual = call(202);
  usual.input = "b";
  EXPECT_EQ(base::get<OnceEnded>(world.ask(world.open(), usual)).output.view(), "by hand");
}

TEST_F(Claims, LeaveTheResultOfARerunFreshForItsWholeTime) {
  finish(start(call(201)));
  finish(start(again(201, 201)));
  Once plain = released_call(201);
  plain.period.reset();
  plain.fresh = Millis(10'000);
  world.now = world.now + Millis(6'000);
  EXPECT_THAT(world.ask(world.open(), plain), is<OnceEnded>());
}

TEST_F(Claims, MustHaveTheInputOfARerun) {
  const auto with_input = [](Once request, const char* input) { return request.input = input, request; };
  finish(start(with_input(call(201), "a")));
  stop(start(with_input(again(201, 201), "lost")));
  finish(start(again(201, 201)));
  EXPECT_THAT(world.ask(world.open(), with_input(call(201), "a")), is<OnceEnded>());
  for (const std::int64_t today : {201, 202}) {
    finish(start(with_input(again(today, today), "b")));
    finish(start(again(today, today)));
    for (const Once& request : {call(today), released_call(today)}) {
      EXPECT_THAT(world.ask(world.open(), with_input(request, "b")), is<OnceEnded>());
      EXPECT_THAT(world.ask(world.open(), with_input(request, "a")), refused_because("different input"));
    }
  }
}

TEST_F(Claims, GetTheResultOfARerunWhateverTheirRetries) {
  run_all(call(201));
  finish(start(again(202, 202)));
  for (Once request : {call(202), released_call(202)}) {
    request.attempts = 1;
    request.on_fail = OnFail::next;
    EXPECT_THAT(world.ask(world.open(), request), is<OnceEnded>());
  }
  run_all(call(203));
  Once other = call(203);
  other.attempts = 1;
  EXPECT_THAT(world.ask(world.open(), other), refused_because("attempts"));
}

TEST_F(Claims, DoNotRunAPeriodAgainUnderAnotherSchedule) {
  run_all(call(201));
  Once other = again(201, 201);
  other.period->schedule = "hourly";
  EXPECT_THAT(world.ask(world.open(), other), refused_because("schedule"));
}

TEST_F(Claims, UseNoAttemptForACommandThatDoesNotStart) {
  for (int call_number = 0; call_number < 3; ++call_number)
    stop(start(call(201)), RunStop{StopReason::not_started, 127});
  EXPECT_EQ(world.events_of<StatusChanged>().back().code, 127);
  EXPECT_EQ(view().job->result->reason, StopReason::not_started);
  EXPECT_EQ(start(call(201)).granted.attempt, 1u);
  EXPECT_FALSE(view().job->runs.back().is_rerun);
}

TEST_F(Claims, SkipAPeriodForAnOverlapUntilACallerCatchesUp) {
  const Run first = start(call(201));
  Once impatient = call(202);
  impatient.wait = false;
  EXPECT_THAT(world.ask(world.open(), impatient), is<Held>());
  const auto waiter = world.open();
  world.ask(waiter, call(203));
  world.ask(waiter, Cancel{Sequence(1)});
  finish(first);
  stop(start(call(204)), RunStop{StopReason::skipped});
  for (const std::int64_t skipped : {202, 203, 204}) EXPECT_EQ(state_of(skipped), PeriodState::overlapped);
  EXPECT_EQ(view().job->runs.size(), 1u);
  EXPECT_EQ(span_of(view().job->period), day(201));
  EXPECT_THAT(run_all(catch_up(204)), ElementsAre(202, 203, 204));
}

TEST_F(Claims, StartNothingButRerunsDuringAPause) {
  const Run first = start(call(201));
  const auto waiter = world.open(), administrator = world.open();
  world.ask(waiter, call(202));
  EXPECT_EQ(world.ask(administrator, PauseJob{"job", JobPause{day(204).begins}, day(204).begins}),
            Reply(Updated{1}));
  finish(first);
  EXPECT_THAT(world.late(waiter, Sequence(1)).value(), refused_because("paused"));
  EXPECT_THAT(world.ask(world.open(), released_call(203)), refused_because("paused"));
  EXPECT_EQ(state_of(203), PeriodState::paused);
  finish(start(again(203, 203)), 5);
  EXPECT_EQ(base::get<OnceEnded>(world.ask(world.open(), catch_up(203))).code, 5);
  EXPECT_THAT(run_all(catch_up(204)), ElementsAre(202, 204));
}

TEST_F(Claims, OfANewScheduleAreNotDueWhenTheOldOneResumes) {
  run_all(call(201));
  world.ask(world.open(), PauseJob{"job", JobPause{day(202).begins}, day(230).begins});
  Once changed = call(203);
  changed.period->schedule = "another";
  EXPECT_THAT(run_all(changed), ElementsAre(203));
  EXPECT_FALSE(view().job->resumes);
}

TEST_F(Claims, KeepTheirResultIfAnOlderCallerBeginsARerunDuringAPause) {
  run_all(call(201));
  const ClearStatus clear{"job", view().record->revision};
  world.ask(world.open(), PauseJob{"job", JobPause{call(201).called_at + 5'000}, day(202).begins});
  EXPECT_THAT(world.ask(world.open(), clear), refused_because("paused"));
  EXPECT_EQ(state_of(201), PeriodState::done);
  world.pass(Millis(5'000));
  EXPECT_THAT(world.ask(world.open(), clear), is<StatusCleared>());
}

TEST_F(Claims, AndOlderWaitersObeyThePauseAtTheTimeOfTheirTurn) {
  for (const bool has_ended : {false, true}) {
    for (const Once& request : {call(201), released_call(201)}) {
      world = World();
      const Run first = start(call(201));
      const auto waiter = world.open();
      world.ask(waiter, request);
      world.ask(world.open(), PauseJob{"job", JobPause{request.called_at + 2'000}, day(202).begins});
      world.pass(Millis(has_ended ? 3'000 : 1'000));
      stop(first);
      EXPECT_THAT(world.late(waiter, Sequence(1)).value(),
                  has_ended ? is<Granted>() : refused_because("paused"));
    }
  }
}

TEST_F(Claims, KeepTheEndOfTheErrorsOfOnlyTheNewestFailure) {
  for (const std::int64_t today : {201, 202}) {
    const Run run = start(call(today));
    world.ask(run.session,
              FinishOnce{"job", run.granted.token, 1, {}, false, std::string(5'000, 'x') + "end"});
  }
  const auto runs = view().job->runs;
  EXPECT_EQ(runs[0].error_output, "");
  EXPECT_EQ(runs[1].error_output.size(), kErrorOutputBytes);
  EXPECT_TRUE(runs[1].error_output.ends_with("end"));
}

TEST_F(Claims, ContinueAJobOfLevel3) {
  world = World({}, base::kLevelThird);
  for (const std::int64_t today : {201, 203}) run_all(released_call(today));
  const Run active = start(released_call(204));
  world.machine.raise(base::kLevelFourth);
  finish(active);
  EXPECT_THAT(run_all(call(201)), ElementsAre());
  EXPECT_THAT(run_all(catch_up(206)), ElementsAre(205, 206));
}

TEST_F(Claims, RunWhatAFastClockHasRecordedAtLevel3) {
  Limits limits;
  limits.tuning.job_runs = 3;
  world = World(limits, base::kLevelThird);
  for (const std::int64_t today : {204, 201, 202}) run_all(released_call(today));
  world.machine.raise(base::kLevelFourth);
  run_daily(203, 205);
}

TEST_F(Claims, AreRefusedIfTheyAreMalformedOrTheJobCannotBeListed) {
  Once unordered = catch_up(201), too_many = catch_up(201), without_period = call(201);
  std::swap(unordered.claim->missed[0], unordered.claim->missed[1]);
  too_many.claim->missed.insert(too_many.claim->missed.begin(), day(1));
  without_period.period.reset();
  for (const Once& request : {unordered, too_many, without_period})
    EXPECT_THAT(world.ask(world.open(), request), refused_because("invalid claim"));
  Limits limits;
  limits.tuning.jobs = 0;
  world = World(limits);
  EXPECT_THAT(world.ask(world.open(), call(201)), refused_because("cannot be listed"));
}

}  // namespace
}  // namespace lock
