#include "core/client/acquire_result.hpp"

#include <gtest/gtest.h>

namespace client {
namespace {

template <class Expected>
bool is_interpreted_as(lock::Reply reply) {
  return base::holds_alternative<Expected>(interpret_acquire(std::move(reply), std::nullopt));
}

TEST(InterpretAcquire, DistinguishesAHeldLockFromABlockedOne) {
  EXPECT_TRUE(is_interpreted_as<lock::Held>(lock::Held{"alice", lock::Millis(5)}));
  EXPECT_TRUE(is_interpreted_as<Blocked>(lock::Held{}));
}

TEST(InterpretAcquire, PassesOnOnlyTheRepliesThatAnswerAnAcquire) {
  EXPECT_TRUE(is_interpreted_as<lock::Granted>(lock::Granted{}));
  EXPECT_TRUE(is_interpreted_as<lock::Superseded>(lock::Superseded{}));
  EXPECT_TRUE(is_interpreted_as<lock::Deadlock>(lock::Deadlock{}));
  EXPECT_TRUE(is_interpreted_as<lock::Refused>(lock::Refused{}));
  EXPECT_TRUE(is_interpreted_as<lock::SessionExpired>(lock::SessionExpired{}));
  EXPECT_TRUE(is_interpreted_as<UnexpectedReply>(lock::Released{}));
  EXPECT_TRUE(base::holds_alternative<Unknown>(interpret_acquire(Unknown{}, lock::Queued{})));
}

TEST(InterpretAcquire, ReportsTheLastHolderWhenTheWaitExpires) {
  lock::Queued queued;
  queued.holder = "alice";
  const auto cancelled = base::get<WaitExpired>(interpret_acquire(lock::Reply(lock::Cancelled{}), queued));
  EXPECT_EQ(cancelled.held.value().holder, "alice");
  EXPECT_TRUE(cancelled.is_confirmed);
  const auto timed_out = base::get<WaitExpired>(interpret_acquire(TimedOut{}, std::nullopt));
  EXPECT_FALSE(timed_out.held);
  EXPECT_FALSE(timed_out.is_confirmed);
}

TEST(InterpretAcquire, BlamesAQuotaOnlyIfTheRequestNeverEnteredTheWaitQueue) {
  const TimedOut postponed{lock::Refused{}};
  EXPECT_TRUE(base::holds_alternative<RateLimited>(interpret_acquire(postponed, std::nullopt)));
  EXPECT_TRUE(base::holds_alternative<WaitExpired>(interpret_acquire(postponed, lock::Queued{})));
}

}  // namespace
}  // namespace client
