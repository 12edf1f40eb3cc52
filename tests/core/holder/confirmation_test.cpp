// Tests which grants holder::Acquisition reports.
#include "core/holder/acquisition.hpp"
#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

struct DetachedGrants : testing::Test {
  void start(std::optional<Duration> wait = {}) {
    lock::Acquire request;
    request.locks = {{"a"}};
    request.detached = 3s;
    driver.open_session();
    acquisition.emplace(driver, driver, loop, Acquisition::Config{"a", 10s, wait});
    acquisition->start(request, store_in(acquired));
  }
  void grant(Duration left, bool is_provisional = true) {
    lock::Granted granted{lock::Token(5), {}};
    granted.is_provisional = is_provisional;
    EXPECT_EQ(driver.finish<lock::Acquire>(lock::Reply(granted), loop.now() + left).provisional,
              lock::Provisional::always);
  }
  void close(const client::Outcome& outcome) {
    driver.reach_another_cluster();
    driver.finish<client::CloseSession>(outcome);
  }
  // The hold has ended, so the acquisition gives up its entry.
  void find_ended() {
    driver.reply<lock::Renew>(lock::NotHeld{});
    driver.reply<lock::Release>(lock::NotHeld{});
    if (driver.session()) close(lock::Reply(lock::SessionClosed{}));
  }

  const client::Outcome confirmed = lock::Reply(lock::SessionClosed{FakeDriver::kSequence});
  FakeLoop loop;
  FakeDriver driver;
  std::optional<Acquisition> acquisition;
  std::optional<Acquired> acquired;
};

TEST_F(DetachedGrants, AreReportedAfterTheCloseHasConfirmedThem) {
  start();
  grant(3s);
  EXPECT_FALSE(acquired);
  close(confirmed);
  EXPECT_EQ(driver.find<lock::Renew>(), nullptr);
  EXPECT_EQ(acquired.value().verdict, Verdict::granted);
}

TEST_F(DetachedGrants, HaveAnUnknownOutcomeIfTheCloseGetsNoReply) {
  start();
  grant(3s);
  close(client::Unknown{});
  EXPECT_EQ(acquired.value().verdict, Verdict::outcome_unknown);
}

TEST_F(DetachedGrants, ThatAreNotProvisionalNeedNoReplyToTheClose) {
  start();
  grant(3s, false);
  close(client::Unknown{});
  EXPECT_EQ(acquired.value().verdict, Verdict::granted);
}

TEST_F(DetachedGrants, AreConfirmedByARenewalIfTheCloseWasRepeated) {
  start();
  grant(3s);
  close(lock::Reply(lock::SessionExpired{}));
  EXPECT_FALSE(acquired);
  const auto renewal = driver.finish<lock::Renew>(lock::Reply(lock::Renewed{}), loop.now() + 3s);
  EXPECT_EQ(renewal.entry, (lock::DetachedEntry{FakeDriver::kSession, FakeDriver::kSequence}));
  EXPECT_EQ(acquired.value().verdict, Verdict::granted);
}

TEST_F(DetachedGrants, AreRequestedAgainIfTheyExpireDuringTheConfirmation) {
  start();
  grant(3s);
  loop.pass(3s);
  close(confirmed);
  find_ended();
  EXPECT_FALSE(acquired);
  EXPECT_NE(driver.find<lock::Acquire>(), nullptr);
}

TEST_F(DetachedGrants, AreNotRequestedAgainAfterTheWait) {
  start(1s);
  loop.pass(1s);
  grant(0s);
  find_ended();
  EXPECT_EQ(acquired.value().verdict, Verdict::too_late);
}

TEST_F(DetachedGrants, AreRequestedFiveTimesAtMost) {
  start();
  for (int attempt = 0; attempt < 5; ++attempt) {
    ASSERT_FALSE(acquired);
    grant(0s);
    find_ended();
  }
  EXPECT_EQ(acquired.value().verdict, Verdict::too_late);
}

TEST_F(DetachedGrants, AreReleasedIfAnInterruptComesDuringTheConfirmation) {
  start();
  grant(3s);
  acquisition->interrupt();
  close(confirmed);
  EXPECT_TRUE(driver.reply<lock::Release>(lock::Released{}).entry);
  EXPECT_EQ(acquired.value().verdict, Verdict::interrupted);
}

TEST(AttachedGrants, AreRequestedAgainIfTheSessionHasExpired) {
  FakeLoop loop;
  FakeDriver driver;
  driver.open_session();
  std::optional<Acquired> acquired;
  Acquisition acquisition(driver, driver, loop, {"a", 1min});
  lock::Acquire request;
  request.locks = {{"a"}};
  acquisition.start(request, store_in(acquired));
  loop.pass(15s);
  driver.reply<lock::Acquire>(lock::Granted{});
  driver.reach_another_cluster();
  driver.reply<client::RenewSession>(lock::SessionExpired{});
  EXPECT_FALSE(acquired);
  EXPECT_NE(driver.find<lock::Acquire>(), nullptr);
}

}  // namespace
}  // namespace holder
