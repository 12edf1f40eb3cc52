#include "core/holder/key_lock.hpp"

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

// The lock waits for a key that another client has written with revision 5.
struct WaitingKeyLock : testing::Test {
  WaitingKeyLock() {
    driver.open_session();
    key.acquire(store_in(result));
    driver.reply<client::RenewSession>(lock::KeptAlive{});
    driver.reply<lock::Transaction>(lock::Conflict{});
    driver.reply<lock::GetKeys>(present());
    reset_watch();
    driver.reply<lock::GetKeys>(present());
  }
  static lock::Keys present() {
    lock::Keys keys;
    keys.keys.emplace_back().revision = lock::Revision(5);
    return keys;
  }
  void reset_watch() { driver.find<lock::Watch>()->handlers.noticed(lock::Reset{}); }

  FakeLoop loop;
  FakeDriver driver;
  KeyLock key{driver, loop, {"k", "me", 10s}};
  std::optional<KeyResult> result;
};

TEST(KeyLocks, ReportNoUnknownOutcomeBeforeTheyHaveWritten) {
  FakeLoop loop;
  FakeDriver driver;
  KeyLock key(driver, loop, {"k", "v", 10s, true, {}});
  std::optional<KeyResult> result;
  key.acquire(store_in(result));
  driver.finish<client::RenewSession>(client::Unknown{});
  EXPECT_TRUE(base::holds_alternative<client::TimedOut>(result.value().outcome));
}

TEST_F(WaitingKeyLock, TriesAgainIfTheKeyWasErasedInChangesThatItsWatchSkipped) {
  EXPECT_EQ(driver.find<lock::Transaction>(), nullptr);
  reset_watch();
  driver.reply<lock::GetKeys>(lock::Keys{});
  EXPECT_NE(driver.find<lock::Transaction>(), nullptr);
}

TEST_F(WaitingKeyLock, RepeatsTheReadAfterAResetIfNoServerReplies) {
  reset_watch();
  driver.finish<lock::GetKeys>(client::TimedOut{});
  EXPECT_NE(driver.find<lock::GetKeys>(), nullptr);
}

// A restored cluster has older revisions, so the lock would ignore the erasure of the key.
TEST_F(WaitingKeyLock, StopsWaitingWhenItsSessionIsLost) {
  driver.reach_another_cluster();
  reset_watch();
  driver.reply<lock::GetKeys>(present());
  EXPECT_TRUE(result && result->kind == KeyResult::Kind::session_lost);
}

TEST_F(WaitingKeyLock, FailsIfItsWatchIsRefused) {
  driver.reply<lock::Watch>(lock::Refused{});
  EXPECT_TRUE(result && result->kind == KeyResult::Kind::failed);
}

}  // namespace
}  // namespace holder
