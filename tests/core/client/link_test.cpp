#include "core/client/link.hpp"

#include <set>

#include "tests/core/client/script.hpp"

namespace client {

TEST(ClientLink, IsNotOpenedBeforeThereIsACall) {
  Script s;
  s.step(TimerFired{});
  EXPECT_EQ(s.connects, 0u);
  EXPECT_FALSE(s.last.wake_at);
}

TEST(ClientLink, IsOpenedAtOnceForACall) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  EXPECT_EQ(s.connects, 1u);
}

TEST(ClientLink, StartsAtARandomEndpoint) {
  std::set<std::string> first;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    auto c = config();
    c.seed = seed;
    Script s(c);
    s.ask(lock::GetStatus{"a"});
    first.insert(s.endpoint);
  }
  EXPECT_EQ(first.size(), 3u);
}

TEST(ClientLink, StartsAtTheLeaderWhereOneIsKnown) {
  auto c = config();
  c.leader = "c:1";
  Script s(c);
  s.ask(lock::GetStatus{"a"});
  EXPECT_EQ(s.endpoint, "c:1");
  s.disconnected();
  EXPECT_EQ(s.connects, 2u) << "another one is tried at once";
  EXPECT_NE(s.endpoint, "c:1");
}

TEST(ClientLink, OfAStaleReadLeavesTheLeaderAlone) {
  std::set<std::string> first;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    auto c = config();
    c.seed = seed;
    c.leader = "c:1";
    Script s(c);
    s.step(Begin{CallId(1), lock::Query(lock::GetStatus{"a"}), {}, lock::Consistency::stale});
    first.insert(s.endpoint);
  }
  EXPECT_EQ(first.size(), 3u);
}

TEST(ClientLink, RetriesTheNextEndpointAtOnce) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  const auto first = s.endpoint;
  s.disconnected();
  EXPECT_EQ(s.connects, 2u);
  EXPECT_NE(s.endpoint, first);
}

TEST(ClientLink, BacksOffFromTheSecondRetryOnUpToItsBound) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.disconnected();
  s.disconnected();
  EXPECT_EQ(s.connects, 2u) << "the second retry waits";
  Duration longest{};
  for (int i = 0; i < 12; ++i) {
    ASSERT_TRUE(s.last.wake_at);
    longest = std::max(longest, *s.last.wake_at - s.now);
    s.now = *s.last.wake_at;
    s.step(TimerFired{});
    s.disconnected();
  }
  EXPECT_GE(longest, config().backoff_max / 2);
  EXPECT_LE(longest, config().backoff_max);
}

TEST(ClientLink, GivesUpAnAttemptThatTakesTooLong) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  const auto first = s.link;
  s.pass(config().connect_timeout);
  ASSERT_EQ(s.last.closes.size(), 1u);
  EXPECT_EQ(s.last.closes[0].link, first);
  EXPECT_NE(s.link, first);
}

TEST(ClientLink, FollowsAHintAlsoWhereItIsNoEndpoint) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.connected();
  s.reply(s.newest_query<lock::GetStatus>(), lock::NotLeader{"elsewhere:9"});
  EXPECT_EQ(s.last.closes.size(), 1u);
  EXPECT_EQ(s.endpoint, "elsewhere:9");
}

// One open connection is enough: whoever is reached asks the leader.
TEST(ClientLink, HasRequestsPassedOnWhereTheLeaderCannotBeConnectedTo) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.connected();
  EXPECT_FALSE(s.sent.back().pass_on);
  s.reply(s.newest_query<lock::GetStatus>(), lock::NotLeader{"elsewhere:9"});
  ASSERT_EQ(s.endpoint, "elsewhere:9");
  s.disconnected();
  s.reconnect();
  EXPECT_NE(s.endpoint, "elsewhere:9");
  EXPECT_TRUE(s.sent.back().pass_on);
  s.reply(s.newest_query<lock::GetStatus>(), lock::NotLeader{"elsewhere:9"});
  s.reconnect();
  ASSERT_EQ(s.endpoint, "elsewhere:9");
  EXPECT_FALSE(s.sent.back().pass_on) << "it can be reached again";
}

TEST(ClientLink, HasRequestsPassedOnWhereItKnowsOneServerOnly) {
  auto one = config();
  one.endpoints = {"a:1"};
  Script s(one);
  s.ask(lock::GetStatus{"a"});
  s.connected();
  EXPECT_TRUE(s.sent.back().pass_on);
}

TEST(ClientLink, WithoutAHintTriesTheNextEndpoint) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.connected();
  const auto first = s.endpoint;
  s.reply(s.newest_query<lock::GetStatus>(), lock::NotLeader{});
  EXPECT_NE(s.endpoint, first);
  EXPECT_EQ(s.connects, 2u);
}

TEST(ClientLink, TriesTheNextEndpointIfAServerNamesItsOwnAddress) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.connected();
  const auto first = s.endpoint;
  s.reply(s.newest_query<lock::GetStatus>(), lock::NotLeader{first});
  EXPECT_NE(s.endpoint, first);
}

TEST(ClientLink, DoesNotSpinWhenServersNameEachOther) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  const auto start = s.now;
  for (int i = 0; i < 40; ++i) {
    s.connected();
    s.reply(s.newest_query<lock::GetStatus>(), lock::NotLeader{s.endpoint == "a:1" ? "b:1" : "a:1"});
    const auto before = s.connects;
    while (s.connects == before) {
      s.now = *s.last.wake_at;
      s.step(TimerFired{});
    }
  }
  EXPECT_GT(s.now - start, 30 * config().backoff_max / 2);
}

TEST(ClientLink, AtAFullServerAsksInPassingOnly) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.step(Connected{s.link, base::ClusterId(1), true});
  EXPECT_TRUE(s.newest_query<lock::GetStatus>());
  EXPECT_EQ(s.connects, 1u);
  s.operate(lock::SetStatus{"a", "done", {}, {}, {}, {}});
  EXPECT_FALSE(s.newest<lock::OpenSession>());
  EXPECT_EQ(s.connects, 2u) << "another may have room";
}

TEST(ClientLink, WhereAllServersAreFullTakesItsTime) {
  Script s;
  s.operate(lock::SetStatus{"a", "done", {}, {}, {}, {}});
  const auto start = s.now;
  const auto find_all_full = [&](int times) {
    for (int i = 0; i < times; ++i) {
      const auto before = s.connects;
      s.step(Connected{s.link, base::ClusterId(1), true});
      while (s.connects == before) {
        s.now = *s.last.wake_at;
        s.step(TimerFired{});
      }
    }
  };
  find_all_full(2);
  EXPECT_LT(s.now - start, config().backoff_max) << "each is tried without delay";
  find_all_full(18);
  EXPECT_GT(s.now - start, 10 * config().full_backoff_max / 2);
}

TEST(ClientLink, AfterAnAnswerTheNextRetryIsAtOnceAgain) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  for (int i = 0; i < 5; ++i) s.disconnected();
  s.reconnect();
  s.reply(s.newest_query<lock::GetStatus>(), lock::NameView{});
  s.ask(lock::GetStatus{"b"});
  const auto before = s.connects;
  s.disconnected();
  EXPECT_EQ(s.connects, before + 1);
}

TEST(ClientLink, IsGivenUpWhenARequestIsNotAnsweredInTime) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.connected();
  s.pass(config().reply_timeout - 1ns);
  EXPECT_TRUE(s.last.closes.empty());
  s.pass(1ns);
  EXPECT_EQ(s.last.closes.size(), 1u);
  EXPECT_EQ(s.connects, 2u);
}

TEST(ClientLink, ComesBackToAnEndpointThatRefusedIt) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  const auto refused = s.endpoint;
  s.disconnected();
  std::vector<std::string> tried;
  for (int i = 0; i < 5; ++i) {
    tried.push_back(s.endpoint);
    s.connected();
    s.reply(s.newest_query<lock::GetStatus>(), lock::NotLeader{});
    s.pass(config().backoff_max);
  }
  EXPECT_NE(tried[1], refused);
  EXPECT_TRUE(std::find(tried.begin(), tried.end(), refused) != tried.end());
}

TEST(ClientLink, IsGivenUpSoonTheFirstTime) {
  auto hasty = config();
  hasty.first_reply_timeout = hasty.reply_timeout / 3;
  Script s(hasty);
  s.ask(lock::GetStatus{"a"});
  for (const auto patience : {hasty.reply_timeout / 3, hasty.reply_timeout / 3 * 2, hasty.reply_timeout}) {
    s.connected();
    s.pass(patience - 1ns);
    EXPECT_TRUE(s.last.closes.empty());
    s.pass(1ns);
    EXPECT_EQ(s.last.closes.size(), 1u);
    s.pass(config().backoff_max);
  }
}

TEST(ClientLink, IsNotReopenedWhenNothingIsNeeded) {
  Script s;
  s.ask(lock::GetStatus{"a"});
  s.connected();
  s.reply(s.newest_query<lock::GetStatus>(), lock::NameView{});
  s.disconnected();
  s.pass(1h);
  EXPECT_EQ(s.connects, 1u);
  EXPECT_FALSE(s.last.wake_at);
}

TEST(ClientLink, IsGivenUpForAnAnswerThatDoesNotFitTheQuestion) {
  Script s;
  const auto call = s.ask(lock::GetStatus{"a"});
  s.connected();
  s.reply(s.newest_query<lock::GetStatus>(), lock::Released{});
  EXPECT_EQ(s.last.closes.size(), 1u);
  EXPECT_FALSE(s.outcome(call));
}

TEST(ClientLink, OldLinksAreNotListenedTo) {
  Script s;
  const auto call = s.ask(lock::GetStatus{"a"});
  s.connected();
  const auto old = *s.newest_query<lock::GetStatus>();
  s.disconnected();
  s.reply(&old, lock::NameView{});
  EXPECT_FALSE(s.outcome(call));
  s.reconnect();
}

}  // namespace client
