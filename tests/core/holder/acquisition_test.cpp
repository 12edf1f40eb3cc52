#include "core/holder/acquisition.hpp"

#include "core/holder/election.hpp"
#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

struct Acquisitions : testing::Test {
  void start(const Acquisition::Config& config, std::optional<lock::Millis> detached = {}) {
    lock::Acquire request;
    request.locks = {{"a"}};
    request.detached = detached;
    acquisition.emplace(driver, driver, loop, config);
    acquisition->start(request, store_in(acquired));
  }

  FakeLoop loop;
  FakeDriver driver;
  std::optional<Acquisition> acquisition;
  std::optional<Acquired> acquired;
};

TEST_F(Acquisitions, AnInterruptWhileTheTokenIsCheckedSendsNoRequest) {
  start({"a", 10s, {}, lock::Token(5)});
  acquisition->interrupt();
  driver.finish<lock::CheckHold>(client::TimedOut{});
  EXPECT_EQ(driver.find<lock::Acquire>(), nullptr);
  EXPECT_EQ(acquired.value().verdict, Verdict::interrupted);
}

TEST_F(Acquisitions, AnInterruptDoesNotHideADetachedHoldThatMayRemain) {
  driver.open_session();
  start({"a", 10s}, 5s);
  acquisition->interrupt();
  driver.reply<lock::Acquire>(lock::Granted{});
  driver.finish<lock::Leave>(client::Unknown{});
  EXPECT_EQ(acquired.value().verdict, Verdict::outcome_unknown);
}

TEST_F(Acquisitions, ASuspendOfTheMachineIsNotSilenceOfTheCluster) {
  start({"a", 10s});
  driver.find<lock::Acquire>()->handlers.progress(lock::Queued{});
  loop.jump(1h);
  loop.pass(5s);
  EXPECT_FALSE(driver.find<lock::Acquire>()->is_given_up);
  loop.pass(5s);
  EXPECT_TRUE(driver.find<lock::Acquire>()->is_given_up);
}

TEST_F(Acquisitions, ADetachedWaiterWhoseSessionHasEndedInASuspendAsksAgain) {
  driver.open_session();
  start({"a", 10s}, 5s);
  driver.find<lock::Acquire>()->handlers.progress(lock::Queued{});
  loop.jump(1min);
  driver.finish<lock::Acquire>(client::Unknown{});
  ASSERT_FALSE(acquired);
  loop.pass(11s);
  ASSERT_TRUE(driver.find<lock::Acquire>()->is_given_up);
  driver.finish<lock::Acquire>(client::TimedOut{});
  EXPECT_EQ(acquired.value().verdict, Verdict::outcome_unknown);
}

TEST_F(Acquisitions, ACallerLeavesAfterItsPeriodUnlessThatIsRunning) {
  for (const std::int64_t running : {1'000, 0}) {
    lock::Once request;
    request.period = lock::Period{1'000, 2'000, 2'000, "every 1s"};
    Acquisition::Config config{"a", 1h};
    config.has_period_ended = [] { return true; };
    FakeDriver own;
    Acquisition waiter(own, own, loop, config);
    waiter.start(request, store_in(acquired));
    own.find<lock::Once>()->handlers.progress(lock::Queued{});
    loop.pass(1s);
    lock::NameView view;
    view.job = lock::Job{*request.period, {{running, running + 1'000, running, {}, "running"}}};
    own.reply<lock::GetStatus>(view);
    ASSERT_EQ(own.find<lock::Once>()->is_given_up, running == 0);
    if (running == 0) own.finish<lock::Once>(client::TimedOut{});
  }
  EXPECT_EQ(acquired.value().verdict, Verdict::period_ended);
}

TEST_F(Acquisitions, AnElectionContinuesAfterTheClusterWasSilent) {
  start({"a", 10s});
  loop.pass(10s);
  EXPECT_TRUE(driver.find<lock::Acquire>()->is_given_up);
  driver.finish<lock::Acquire>(client::TimedOut{});
  EXPECT_TRUE(Election(false).pause_after(run_end_of(acquired.value()), 10s));
}

// `run -n -E 0` would otherwise skip its command and exit with 0.
TEST_F(Acquisitions, ARequestThatDoesNotWaitAndGetsNoReplyIsNoConflict) {
  lock::Acquire request;
  request.locks = {{"a"}};
  request.wait = false;
  acquisition.emplace(driver, driver, loop, Acquisition::Config{"a", 10s});
  driver.open_session();
  acquisition->start(request, store_in(acquired));
  driver.finish<lock::Acquire>(client::TimedOut{});
  EXPECT_EQ(acquired.value().verdict, Verdict::not_reached);
}

TEST_F(Acquisitions, AWaitThatEndsInAnOutageIsNoConflict) {
  driver.open_session();
  start({"a", 10s, 1s});
  driver.finish<lock::Acquire>(client::TimedOut{});
  EXPECT_FALSE(driver.finish<lock::Acquire>(client::TimedOut{}).wait);
  EXPECT_EQ(acquired.value().verdict, Verdict::not_reached);
}

TEST_F(Acquisitions, AWaitThatEndsBeforeAnyReplyStillFindsAHolder) {
  start({"a", 10s, 1ms});
  driver.finish<lock::Acquire>(client::TimedOut{});
  driver.reply<lock::Acquire>(lock::Held{"another"});
  EXPECT_EQ(acquired.value().verdict, Verdict::blocked);
}

TEST_F(Acquisitions, AnUnknownOutcomeOfARequestThatWasNeverQueuedIsNoConflict) {
  start({"a", 10s, 1s});
  driver.finish<lock::Acquire>(client::Unknown{});
  EXPECT_EQ(acquired.value().verdict, Verdict::not_reached);
}

TEST(Elections, BackOffUntilAHoldHasLasted) {
  Election election(false);
  EXPECT_EQ(election.pause_after(RunEnd::not_reached, 10s), 250ms);
  EXPECT_EQ(election.pause_after(RunEnd::lost, 1s), 500ms);
  EXPECT_EQ(election.pause_after(RunEnd::lost, 5s), 0ms);
  EXPECT_EQ(election.pause_after(RunEnd::lost, 1s), 250ms);
  EXPECT_EQ(election.pause_after(RunEnd::over, 1s), std::nullopt);
  EXPECT_EQ(Election(true).pause_after(RunEnd::not_reached, 1s), std::nullopt);
}

TEST_F(Acquisitions, ADeadlockIsReportedOnlyIfItAlsoExistsAtTheHeadOfTheQueue) {
  driver.open_session();
  start({.name = "a", .timeout = 10s});
  const lock::Deadlock deadlock{{{"caller", "a"}, {"waiter", "b"}}};
  driver.reply<lock::Acquire>(deadlock);
  EXPECT_FALSE(acquired);
  driver.reply<lock::Acquire>(deadlock);
  EXPECT_EQ(acquired.value().verdict, Verdict::deadlock);
}

TEST_F(Acquisitions, ARequestInAnExpiredSessionIsRepeated) {
  driver.open_session();
  start({.name = "a", .timeout = 10s, .wait = 20s});
  driver.reply<lock::Acquire>(lock::SessionExpired{});
  EXPECT_FALSE(acquired);
  loop.pass(20s);
  driver.reply<lock::Acquire>(lock::SessionExpired{});
  EXPECT_EQ(acquired.value().verdict, Verdict::session_lost) << "no server has said that the lock is busy";
}

}  // namespace
}  // namespace holder
