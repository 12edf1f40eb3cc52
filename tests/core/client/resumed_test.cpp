// Tests sessions that outlive their clients, and requests that another client retries.
#include "tests/core/client/script.hpp"

namespace client {
namespace {

constexpr lock::SessionId kSession(9);

Config resumed_at(std::uint64_t sequence) {
  auto c = config();
  c.resumed = Resumed{kSession, lock::Sequence(sequence)};
  return c;
}

// Replies at log time 5000 to the renewal that measures the session's leases.
void renewed(Script& s) {
  s.reply(s.newest<lock::KeepAlive>(), lock::KeptAlive{lease(5000, 20'000)});
}

TEST(ResumedSession, IsRenewedAtOnceAndThenUsesTheGivenSequenceNumber) {
  Script s(resumed_at(70));
  s.operate(acquire());
  s.connected();
  EXPECT_FALSE(s.newest<lock::OpenSession>());
  EXPECT_FALSE(s.newest_operation<lock::Acquire>());
  renewed(s);
  const auto* sent = s.newest_operation<lock::Acquire>();
  ASSERT_TRUE(sent);
  const auto& asked = *Script::as<lock::Sequenced>(*sent);
  EXPECT_EQ(asked.session, kSession);
  EXPECT_EQ(asked.sequence, lock::Sequence(70));
  EXPECT_EQ(s.client.session(), kSession);
}

TEST(ResumedSession, AcknowledgesNothingSoThatRequestsCanBeRetried) {
  Script s(resumed_at(70));
  s.operate(set_status());
  s.connected();
  renewed(s);
  s.reply(s.newest_operation<lock::SetStatus>(), lock::StatusSet{lock::Revision(1)});
  s.operate(set_status("b"));
  const auto& second = *Script::as<lock::Sequenced>(*s.newest_operation<lock::SetStatus>());
  EXPECT_EQ(second.sequence, lock::Sequence(71));
  EXPECT_EQ(second.acknowledged, lock::Sequence());
}

// An earlier client received the grant at log time 1000, so 4 s of its 60 s have passed.
TEST(ResumedSession, MeasuresARepeatedReplyByTheLogClock) {
  Script s(resumed_at(70));
  const auto call = s.operate(acquire_detached());
  s.connected();
  const auto renewal_sent = s.now;
  renewed(s);
  s.pass(10ms);
  s.reply(s.newest_operation<lock::Acquire>(), lock::Granted{lock::Token(3), lease(1000, 61'000)});
  EXPECT_EQ(s.outcome(call)->holds_until, renewal_sent + believed(lease(5000, 61'000), 500));
}

TEST(ResumedSession, ThatIsOverIsNotReplaced) {
  Script s(resumed_at(70));
  const auto call = s.operate(acquire());
  s.connected();
  s.reply(s.newest<lock::KeepAlive>(), lock::SessionExpired{});
  EXPECT_TRUE(s.replied<lock::SessionExpired>(call));
  EXPECT_FALSE(s.newest<lock::OpenSession>());
}

TEST(ResumedSession, IsRenewedInTimeWhateverItsLength) {
  Script s(resumed_at(70));
  s.operate(acquire());
  s.connected();
  const auto sent = s.now;
  s.reply(s.newest<lock::KeepAlive>(), lock::KeptAlive{lease(5000, 8001)});
  s.reply(s.newest_operation<lock::Acquire>(), lock::Queued{});
  ASSERT_TRUE(s.last.wake_at);
  EXPECT_LE(*s.last.wake_at, sent + 1s);
}

// A retry with that sequence number receives the same grant.
TEST(ResumedSession, KeepsAGrantThatCameAsItsTimeRanOut) {
  Script s(resumed_at(70));
  const auto call = s.operate(acquire_detached(), 1s);
  s.connected();
  renewed(s);
  s.pass(1s);
  const auto* cancel = s.newest_operation<lock::Cancel>();
  ASSERT_TRUE(cancel);
  s.reply(cancel, lock::Granted{lock::Token(3), lease(5000, 61'000)});
  ASSERT_TRUE(s.replied<lock::Granted>(call));
  EXPECT_TRUE(s.outcome(call)->holds_until);
  EXPECT_FALSE(s.newest_operation<lock::Leave>());
}

TEST(ResumedSession, DoesNotSayThatNothingWasDoneByAnEarlierClient) {
  Script s(resumed_at(70));
  const auto call = s.operate(acquire(), 1s);
  s.pass(1s);
  EXPECT_TRUE(s.ended<Unknown>(call));
}

TEST(ResumedSession, IsClosedOnlyByCloseSession) {
  Script s(resumed_at(1));
  s.begin(CloseSession{});
  s.connected();
  EXPECT_FALSE(s.newest<lock::KeepAlive>());
  EXPECT_TRUE(s.newest<lock::CloseSession>());
}

// A time that has passed would make the driver spin until the reply arrives.
TEST(ResumedSession, AsksForNoImmediateWakeUpWhileItIsClosed) {
  Script s(resumed_at(1));
  s.begin(CloseSession{});
  s.connected();
  ASSERT_TRUE(s.last.wake_at);
  EXPECT_GT(*s.last.wake_at, s.now);
}

TEST(RenewSession, OpensASessionIfThereIsNone) {
  Script s;
  const auto call = s.begin(RenewSession{});
  s.connected();
  s.open_session(5);
  EXPECT_TRUE(s.replied<lock::SessionOpened>(call));
  EXPECT_EQ(s.client.session(), lock::SessionId(5));
}

TEST(RenewSession, ExtendsAnExistingSession) {
  Script s(resumed_at(1));
  const auto call = s.begin(RenewSession{});
  s.connected();
  renewed(s);
  EXPECT_TRUE(s.replied<lock::KeptAlive>(call));
}

TEST(RenewSession, ReportsAnExpiredSession) {
  Script s(resumed_at(1));
  const auto call = s.begin(RenewSession{});
  s.connected();
  s.reply(s.newest<lock::KeepAlive>(), lock::SessionExpired{});
  EXPECT_TRUE(s.replied<lock::SessionExpired>(call));
}

TEST(RenewSession, IsRefusedWithTheSession) {
  Script s;
  const auto call = s.begin(RenewSession{});
  s.connected();
  s.reply(s.newest<lock::OpenSession>(), lock::from_released_text("no"));
  EXPECT_TRUE(s.replied<lock::Refused>(call));
  EXPECT_FALSE(s.client.session());
}

}  // namespace
}  // namespace client
