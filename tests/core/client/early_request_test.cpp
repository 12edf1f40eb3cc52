// The first operation of a session is sent together with the OpenSession.
#include "tests/core/client/script.hpp"

namespace client {
namespace {

class EarlyRequest : public testing::Test {
 protected:
  CallId begin(lock::Operation operation = acquire(), std::optional<Duration> within = {}) {
    const auto call = operate(std::move(operation), within);
    greet();
    answer_read(lock::Settings{});
    return call;
  }
  // Records the read that goes with the hello as if it were an ordinary request.
  CallId operate(lock::Operation operation, std::optional<Duration> within = {}) {
    const auto call = s_.operate(std::move(operation), within);
    if (const auto read = s_.last.connects.at(0).first_read)
      s_.sent.push_back({s_.link, read, lock::Query(lock::GetSettings{})});
    return call;
  }
  void greet() { s_.step(Connected{s_.link, {}, false, lock::SessionId(4)}); }
  void answer_read(const lock::Reply& reply) {
    ASSERT_EQ(s_.sent.size(), 1U);
    ASSERT_TRUE(base::holds_alternative<lock::Query>(s_.sent.back().request));
    s_.reply(&s_.sent.back(), reply);
  }
  void open(bool has_nonce, std::uint64_t end = 16'000) {
    s_.reply(s_.newest<lock::OpenSession>(),
             lock::SessionOpened{lock::SessionId(5), lease(1000, end), has_nonce});
  }
  lock::OpenSession opening() const {
    return *Script::as<lock::OpenSession>(*s_.newest<lock::OpenSession>());
  }
  const Send* last_request() const { return s_.newest<lock::Sequenced>(); }
  lock::Sequenced request() const { return *Script::as<lock::Sequenced>(*last_request()); }

  Script s_;
};

TEST_F(EarlyRequest, NeedsNoSecondCommit) {
  const auto call = begin();
  ASSERT_EQ(s_.last.sends.size(), 2u);
  EXPECT_NE(request().nonce, 0u);
  EXPECT_EQ(request().nonce, opening().nonce);
  open(true);
  s_.reply(last_request(), granted(9));
  EXPECT_TRUE(s_.replied<lock::Granted>(call));
  EXPECT_EQ(s_.sent.size(), 3u);
}

TEST_F(EarlyRequest, HasItsReadSentWithTheHello) {
  operate(acquire());
  EXPECT_EQ(s_.sent.size(), 1U);
  greet();
  EXPECT_TRUE(s_.last.sends.empty());
}

TEST_F(EarlyRequest, RepeatsAReadWhoseReplyCameDuringTheClusterIdCheck) {
  operate(acquire());
  answer_read(lock::Settings{});
  EXPECT_FALSE(last_request());
  s_.sent.clear();
  greet();
  answer_read(lock::Settings{});
  EXPECT_NE(request().nonce, 0U);
}

TEST_F(EarlyRequest, IgnoresTheReadIfTheServerTakesNoEarlyRequests) {
  operate(acquire());
  const Send read = s_.sent.back();
  s_.connected();
  s_.reply(&read, lock::Settings{});
  EXPECT_EQ(s_.sent.size(), 2U);
  EXPECT_EQ(opening().nonce, 0U);
}

TEST_F(EarlyRequest, ReadsAfterTheHelloIfAFollowerMustForwardTheRead) {
  auto single = config();
  single.endpoints.resize(1);
  Script script(single);
  script.operate(acquire());
  EXPECT_EQ(script.last.connects.at(0).first_read, 0U);
}

TEST_F(EarlyRequest, CanSetAStatus) {
  begin(set_status());
  EXPECT_NE(request().nonce, 0U);
}

TEST_F(EarlyRequest, IsNotSentToALeaderWithoutAMajority) {
  const auto call = s_.operate(acquire(), 1s);
  greet();
  s_.pass(1s);
  EXPECT_TRUE(s_.ended<TimedOut>(call));
  EXPECT_FALSE(last_request());
}

TEST_F(EarlyRequest, WaitsForItsSessionIfItWouldStartALockDelay) {
  auto delayed = acquire();
  delayed.lock_delay = lock::Millis(1);
  s_.operate(delayed);
  greet();
  EXPECT_EQ(opening().nonce, 0u);
  EXPECT_FALSE(last_request());
}

TEST_F(EarlyRequest, WaitsForItsSessionIfTheReadIsRefused) {
  const auto call = operate(acquire());
  greet();
  answer_read(refusal(lock::Code::has_no_rights, std::string("a")));
  EXPECT_FALSE(s_.outcome(call));
  EXPECT_EQ(opening().nonce, 0u);
  EXPECT_FALSE(last_request());
}

TEST_F(EarlyRequest, IsRepeatedWithTheIdIfTheSessionHasNoNonce) {
  const auto call = begin();
  open(false);
  s_.reply(last_request(), lock::SessionExpired{});
  EXPECT_FALSE(s_.outcome(call));
  EXPECT_EQ(request().session, lock::SessionId(5));
  EXPECT_EQ(request().sequence, lock::Sequence(1));
}

TEST_F(EarlyRequest, FindsItsSessionAfterALostConnectionAndRenewsItInTime) {
  begin();
  const auto first = opening();
  s_.disconnected();
  s_.step(Connected{s_.link, {}, false, lock::SessionId(9)});
  EXPECT_EQ(opening(), first);
  open(true, 3'000);
  EXPECT_EQ(request().session, lock::SessionId(5));
  s_.pass(1s);
  EXPECT_TRUE(s_.newest<lock::KeepAlive>());
}

TEST_F(EarlyRequest, IsNotRepeatedIfItsSessionMayHaveExpired) {
  const auto call = begin(acquire_detached());
  s_.now = s_.now + 15s;
  s_.disconnected();
  greet();
  open(false);
  EXPECT_TRUE(s_.ended<Unknown>(call));
  EXPECT_FALSE(request().session);
}

TEST_F(EarlyRequest, CertainlyHasNoEffectIfAFollowerRejectsItsOpenSession) {
  const auto call = begin(acquire(), 1s);
  s_.reply(s_.newest<lock::OpenSession>(), lock::NotLeader{});
  s_.pass(1s);
  EXPECT_TRUE(s_.ended<TimedOut>(call));
}

TEST_F(EarlyRequest, GetsTheRefusalOfItsOpenSession) {
  const auto call = begin();
  s_.reply(s_.newest<lock::OpenSession>(), refusal(lock::Code::too_many_sessions, 1));
  EXPECT_TRUE(s_.replied<lock::Refused>(call));
}

TEST_F(EarlyRequest, IsCanceledOnceItsSessionIsKnown) {
  const auto call = begin(acquire(), 1s);
  s_.pass(1s);
  open(true);
  s_.reply(s_.newest_operation<lock::Cancel>(), lock::Cancelled{});
  EXPECT_TRUE(s_.ended<TimedOut>(call));
}

}  // namespace
}  // namespace client
