// Servers report no hold that is about to expire, and the correct time left of the others.
#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

TEST(Reads, ShowNoHoldThatAProposedEntryExpires) {
  Servers servers(3);
  servers.elect(1);
  const auto session = servers.open(1, lock::Millis(1000));
  servers.ask(1, acquire(session, 1, "a"));
  const auto& leader = servers.at(1).node;
  const auto end = leader.machine().next_expiry();
  ASSERT_TRUE(end);
  for (bool ended = false; !ended;) {
    for (const std::uint64_t id : {1, 2, 3}) {
      auto& server = servers.at(id);
      server.now = server.now + 1ms;
      if (server.now >= server.wake_at) server.inputs.push_back(node::TimerFired{});
    }
    const auto ticket = servers.submit(1, lock::Query(lock::GetStatus{"a"}), lock::Consistency::lease);
    servers.step(1);
    ended = leader.raft().log().last_stamp() >= *end;
    servers.settle();
    const auto replies = servers.replies(1, ticket);
    ASSERT_EQ(replies.size(), 1u);
    EXPECT_EQ(base::get<lock::NameView>(replies[0]).holder_count, ended ? 0u : 1u);
  }
}

// The cluster has a detached hold of 30 s and nothing else to do, so its log stands still.
struct TimeLeftTest : testing::Test {
  Servers servers{3};
  lock::Token token;
  base::Instant granted;

  TimeLeftTest() {
    servers.elect(1);
    servers.run(1s);
    const auto session = servers.open(1, lock::Millis(600'000));
    granted = servers.at(1).now;
    const auto reply = servers.ask(1, detached(session, "a", lock::Millis(30'000)));
    token = base::get<lock::Granted>(reply).token;
  }

  static lock::Request detached(lock::SessionId session, std::string name, lock::Millis ttl) {
    return lock::Command(lock::Sequenced{session, lock::Sequence(1), lock::Sequence(0),
                                         lock::Acquire{{{std::move(name)}}, true, ttl, ""}});
  }
  lock::Millis left_by(std::uint64_t id, lock::Consistency consistency = lock::Consistency::linearizable) {
    const auto reply = servers.ask(id, lock::Query(lock::CheckHold{"a", token}), consistency);
    return base::get<lock::HoldStands>(reply).left;
  }
  lock::Millis truly_left() {
    return lock::Millis(30'000) - std::chrono::duration_cast<lock::Millis>(servers.at(1).now - granted);
  }
  void expect_right(lock::Millis left, const std::string& by) {
    EXPECT_LE(left, truly_left()) << by;
    EXPECT_GE(left, truly_left() - 20ms) << by;
  }
};

TEST_F(TimeLeftTest, IsRightOnEveryServer) {
  for (int seconds = 0; seconds < 25; seconds += 5) {
    for (const std::uint64_t id : {1u, 2u, 3u}) {
      const auto by = "server " + std::to_string(id);
      expect_right(left_by(id), by);
      expect_right(left_by(id, lock::Consistency::stale), by + ", stale");
    }
    servers.run(5s);
  }
}

TEST_F(TimeLeftTest, IsRightForTheFirstQuery) {
  servers.run(20s);
  expect_right(left_by(2, lock::Consistency::stale), "server 2, stale");
}

// The reply to a wait has no read of its own.
TEST_F(TimeLeftTest, IsRightAfterAWait) {
  const auto waits = servers.submit(3, lock::Query(lock::WaitStatus{"a", lock::Revision(0)}));
  servers.run(15s);
  const auto session = servers.open(1);
  const auto before = truly_left();
  servers.ask(1, set_status(session, 1, "a", "done"));
  servers.run(100ms);
  const auto replies = servers.replies(3, waits);
  ASSERT_EQ(replies.size(), 1u);
  const auto left = base::get<lock::NameView>(replies[0]).holders.at(0).left;
  EXPECT_LE(left, before);
  EXPECT_GE(left, truly_left() - 20ms);
}

// The server reaches no peer, and does not know how long it led after the last reply.
TEST_F(TimeLeftTest, IsNeverTooMuchAtAFormerLeader) {
  servers.run(10s);
  servers.isolate(1);
  servers.run(10s);
  ASSERT_FALSE(servers.at(1).node.raft().is_leader());
  const auto left = left_by(1, lock::Consistency::stale);
  EXPECT_LE(left, truly_left());
  EXPECT_GE(left, truly_left() - 400ms);
}

}  // namespace
}  // namespace node_test
