// Requests that wait for a lock while their client does other work.
#include "script.hpp"

namespace client {
namespace {

constexpr std::uint64_t kOwnWindow = Tuning{}.window / 2;

// A server that queues every Acquire, and replies at once to everything else.
struct Waiters : testing::Test {
  void SetUp() override {
    s.begin(RenewSession{});
    s.connected();
    s.open_session();
  }
  void serve() {
    for (; served < s.sent.size(); ++served) {
      const Send send = s.sent[served];
      if (Script::as_operation<lock::Acquire>(send)) s.reply(&send, lock::Queued{"other"});
      if (Script::as_operation<lock::SetStatus>(send)) s.reply(&send, lock::StatusSet{lock::Revision(1)});
      if (cancels && Script::as_operation<lock::Cancel>(send)) s.reply(&send, lock::Cancelled{});
    }
  }
  // Returns the last call.
  CallId write(std::uint64_t times) {
    for (std::uint64_t i = 0; i < times; ++i) s.operate(set_status());
    serve();
    return s.last_call;
  }
  const lock::Sequenced& newest() const { return *Script::as<lock::Sequenced>(*s.newest<lock::Sequenced>()); }
  std::optional<lock::Code> refusal_of(CallId call) const {
    const auto* refused = s.replied<lock::Refused>(call);
    return refused ? std::optional(refused->code) : std::nullopt;
  }

  Script s;
  std::size_t served = 0;
  bool cancels = true;
};

TEST_F(Waiters, ArePassedByAnyNumberOfRequests) {
  const auto wait = s.operate(acquire());
  const Send request = s.sent.back();
  EXPECT_TRUE(s.replied<lock::StatusSet>(write(500)));
  EXPECT_EQ(newest().acknowledged, lock::Sequence(0));
  ASSERT_TRUE(newest().passed);
  EXPECT_GE(newest().passed->through.value + kOwnWindow, newest().sequence.value);
  EXPECT_EQ(newest().passed->waiting,
            (std::vector<lock::SequenceRange>{{lock::Sequence(1), lock::Sequence(1)}}));

  s.reply(&request, granted(1, true));
  EXPECT_TRUE(s.replied<lock::Granted>(wait));
  write(1);
  EXPECT_EQ(newest().acknowledged, lock::Sequence(501));
  EXPECT_FALSE(newest().passed);
}

TEST_F(Waiters, AreNotPassedWhileTheWindowHasSpace) {
  s.operate(acquire());
  write(kOwnWindow - 1);
  EXPECT_FALSE(newest().passed);
}

TEST_F(Waiters, AreRepeatedOnTheNextConnection) {
  s.operate(acquire());
  write(100);
  s.disconnected();
  s.reconnect();
  EXPECT_EQ(newest().sequence, lock::Sequence(1));
}

TEST_F(Waiters, AreRepeatedIfAServerPostponesThem) {
  s.operate(acquire());
  const Send request = s.sent.back();
  write(100);
  s.reply(&request, lock::Busy{lock::Millis(300), refusal(lock::Code::keys_are_moving)});
  s.pass(300ms);
  EXPECT_EQ(newest().sequence, lock::Sequence(1));
}

TEST_F(Waiters, GetANewNumberIfTheServersHaveWithdrawnThem) {
  const auto wait = s.operate(acquire());
  write(100);
  s.disconnected();
  s.reconnect();
  s.reply(s.newest_operation<lock::Acquire>(), refusal(lock::Code::too_many_replies, 64));
  EXPECT_EQ(newest().sequence, lock::Sequence(102));
  s.reply(s.newest_operation<lock::Acquire>(), granted(1));
  EXPECT_TRUE(s.replied<lock::Granted>(wait));
}

TEST_F(Waiters, CanBeCanceledAfterTheyWerePassed) {
  const auto wait = s.operate(acquire());
  write(100);
  s.step(GiveUp{wait});
  serve();
  EXPECT_TRUE(s.ended<TimedOut>(wait));
}

TEST_F(Waiters, EndWithTheirSession) {
  const auto wait = s.operate(acquire());
  write(100);
  s.operate(set_status());
  s.reply(s.newest_operation<lock::SetStatus>(), lock::SessionExpired{});
  EXPECT_TRUE(s.replied<lock::SessionExpired>(wait));
}

TEST_F(Waiters, BeyondTheLimitAreRefusedAtOnce) {
  std::vector<CallId> waits(lock::kPassedWaitersMax + 1);
  for (std::size_t i = 0; i < waits.size(); ++i) waits[i] = s.operate(acquire(std::to_string(i)));
  EXPECT_TRUE(s.replied<lock::StatusSet>(write(100)));
  EXPECT_FALSE(s.outcome(waits[lock::kPassedWaitersMax - 1]));
  EXPECT_EQ(refusal_of(waits.back()), lock::Code::too_many_waits);
}

TEST_F(Waiters, KeepAGrantThatArrivesWhileTheClientCancelsThem) {
  CallId wait;
  for (std::size_t i = 0; i <= lock::kPassedWaitersMax; ++i) wait = s.operate(acquire(std::to_string(i)));
  cancels = false;
  write(100);
  s.reply(s.newest_operation<lock::Cancel>(), granted(1, true));
  EXPECT_TRUE(s.replied<lock::Granted>(wait));
  EXPECT_FALSE(s.newest_operation<lock::Leave>());
}

// With a scan of the pending calls in each step, this takes many minutes.
TEST(PendingCalls, CostTheSameHoweverManyThereAre) {
  constexpr std::size_t kCalls = 50'000;
  Script s;
  sent_operation(s, set_status(), 1h);
  for (std::size_t i = 1; i < kCalls; ++i) {
    i % 2 == 0 ? s.operate(set_status(), 1h) : s.ask(lock::GetStatus{"a"}, 1h);
  }
  s.pass(1h);
  EXPECT_EQ(s.finished.size(), kCalls);
}

}  // namespace
}  // namespace client
