// Work that a node postpones so that it can do more at once.
#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

class Batching : public testing::Test {
 protected:
  Batching() {
    servers_.elect(1);
    for (auto& session : sessions_) session = servers_.open(1);
    servers_.run(100ms);
  }

  const Node& node(std::uint64_t id) { return servers_.at(id).node; }
  std::uint64_t backlog(std::uint64_t id) {
    return node(id).raft().commit().value - node(id).applied().value;
  }
  void write(int count) {
    for (int i = 0; i < count; ++i) servers_.ask(1, set_status(sessions_[0], ++sequence_, "job", "running"));
  }
  // Session 0 gets the lock, and the next four wait for it.
  lock::Token make_busy() {
    const auto token = base::get<lock::Granted>(servers_.ask(1, acquire(sessions_[0], 1, "a"))).token;
    for (std::size_t i = 1; i <= 4; ++i)
      EXPECT_TRUE(is<lock::Queued>(servers_.ask(1, acquire(sessions_[i], 1, "a"))));
    return token;
  }
  Ticket join_queue() {
    const auto ticket = servers_.submit(1, acquire(sessions_[5], 1, "a"));
    servers_.settle();
    return ticket;
  }

  Servers servers_{3};
  lock::SessionId sessions_[6];
  std::uint64_t sequence_ = 0;
};

TEST_F(Batching, AFollowerAppliesSmallEntriesAtTheNextHeartbeat) {
  write(10);
  EXPECT_EQ(backlog(2), 9u);
  servers_.run(50ms);
  EXPECT_EQ(node(2).applied(), node(1).applied());
}

TEST_F(Batching, AFollowerAppliesThemEarlierWhenTheyAreMany) {
  write(63);
  EXPECT_LT(backlog(2), 20u);
}

TEST_F(Batching, AStaleReadSeesAllThatTheFollowerKnowsToBeCommitted) {
  write(2);
  const auto view = servers_.ask(2, lock::Query(lock::GetStatus{"job"}), lock::Consistency::stale);
  EXPECT_TRUE(base::get<lock::NameView>(view).record);
}

TEST_F(Batching, AFollowerWithAWatchDefersNothing) {
  servers_.submit(2, lock::Query(lock::Watch{"job", {}}));
  servers_.settle();
  write(10);
  EXPECT_EQ(backlog(2), 0u);
  EXPECT_EQ(backlog(3), 9u);
}

TEST_F(Batching, ARequestForABusyLockSharesTheEntryOfTheRelease) {
  const auto token = make_busy();
  const auto before = node(1).applied();
  const auto ticket = join_queue();
  servers_.ask(1, release(sessions_[0], 2, "a", token));
  EXPECT_EQ(node(1).applied(), before.next());
  EXPECT_EQ(base::get<lock::Queued>(servers_.replies(1, ticket).at(0)).ahead, 4u);
}

TEST_F(Batching, ItIsProposedAfterTheDelayIfNoReleaseComes) {
  make_busy();
  const auto ticket = join_queue();
  EXPECT_TRUE(servers_.replies(1, ticket).empty());
  EXPECT_EQ(servers_.at(1).wake_at, servers_.at(1).now + 5ms);
  servers_.run(5ms);
  EXPECT_EQ(servers_.replies(1, ticket).size(), 1u);
}

TEST_F(Batching, ItIsNotDelayedIfTheLockHasBeenHeldForLong) {
  make_busy();
  servers_.run(10ms);
  EXPECT_EQ(servers_.replies(1, join_queue()).size(), 1u);
}

TEST(ALargeRequest, IsNotAppendedAgainWhenItIsRetried) {
  Servers servers(3);
  servers.elect(1);
  for (const std::uint64_t id : {1, 2, 3})
    servers.announce(id, node::Announcement{base::kLevelNewest, false, ""});
  servers.run(1s);
  lock::SetStatus write;
  write.name = "report";
  write.state = "done";
  write.value = std::string(10'000, 'x');
  const lock::Command request = lock::Sequenced{servers.open(1), lock::Sequence(1), {}, write};
  const auto& log = servers.at(1).node.raft().log();
  const auto before = log.last_index();
  servers.isolate(1);
  const auto first = servers.submit(1, request);
  servers.settle();
  const auto retry = servers.submit(1, request);
  servers.settle();
  EXPECT_EQ(log.last_index(), before.next());
  const auto foreign = servers.submit(1, request, lock::Consistency::linearizable, {"other"});
  servers.settle();
  EXPECT_EQ(log.last_index(), before.next().next()) << "the request of another caller is no copy";
  servers.heal();
  servers.run(200ms);
  EXPECT_TRUE(is<lock::LeadershipLost>(servers.replies(1, first).at(0)));
  EXPECT_TRUE(is<lock::StatusSet>(servers.replies(1, retry).at(0)));
  EXPECT_EQ(servers.replies(1, foreign).size(), 1u);
  EXPECT_EQ(servers.ask(1, request), servers.replies(1, retry).at(0));
  EXPECT_EQ(log.last_index(), before.next().next());
}

}  // namespace
}  // namespace node_test
