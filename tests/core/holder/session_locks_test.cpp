#include "core/holder/session_locks.hpp"

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

struct LibraryLock : testing::Test {
  // No renewal of the 15-second lease gets a reply.
  void acquire(bool wants_warning) {
    driver.open_session();
    SessionLocks::Request request{"a"};
    request.done = [](const Acquired& acquired) { EXPECT_EQ(acquired.verdict, Verdict::granted); };
    request.on_deadline = [](Instant) {};
    request.on_lost = [this](const std::string&) { is_lost = true; };
    request.wants_warning = wants_warning;
    ASSERT_TRUE(locks.acquire(std::move(request)));
    const lock::Granted granted{lock::Token(1), {{0}, {15'000}}};
    driver.finish<lock::Acquire>(lock::Reply(granted), driver.protocol().session_deadline());
  }

  FakeLoop loop;
  FakeDriver driver;
  SessionLocks locks{driver, loop, 15s};
  bool is_lost = false;
};

TEST_F(LibraryLock, WithACallbackIsLostBeforeItsLeaseEnds) {
  acquire(true);
  loop.pass(9s);
  EXPECT_FALSE(is_lost);
  loop.pass(2s);
  EXPECT_TRUE(is_lost);
}

TEST_F(LibraryLock, WithoutACallbackIsLostOnlyWhenItsLeaseEnds) {
  acquire(false);
  loop.pass(14s);
  EXPECT_FALSE(is_lost);
  loop.pass(1s);
  EXPECT_TRUE(is_lost);
}

TEST_F(LibraryLock, ThatIsLostIsStillReleasedWhileItsSessionLasts) {
  acquire(true);
  loop.pass(11s);
  ASSERT_TRUE(is_lost);
  locks.release(1, {});
  EXPECT_NE(driver.find<lock::Leave>(), nullptr);
}

TEST_F(LibraryLock, IsRequestedAgainIfItsSessionWasFull) {
  driver.open_session();
  SessionLocks::Request request{"a"};
  request.done = [](const Acquired&) { ADD_FAILURE() << "the request has ended"; };
  ASSERT_TRUE(locks.acquire(std::move(request)));
  driver.reply<lock::Acquire>(refusal(lock::Code::too_many_replies, 4));
  EXPECT_NE(driver.find<lock::Acquire>(), nullptr);
}

TEST_F(LibraryLock, IsReleasedAgainIfItsSessionWasFull) {
  acquire(true);
  std::optional<bool> was_held;
  locks.release(1, [&](bool its) { was_held = its; });
  driver.reply<lock::Leave>(refusal(lock::Code::too_many_replies, 4));
  EXPECT_FALSE(was_held.has_value());
  driver.reply<lock::Leave>(lock::Released{});
  EXPECT_EQ(was_held, true);
}

}  // namespace
}  // namespace holder
