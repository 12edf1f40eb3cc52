// Requests to a cluster of one group bypass the router, until the server or a reply knows of a second group.
#include "core/wire/peer/codec.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

using testing::ElementsAre;

struct SingleGroup : RemoteGroup {
  std::uint64_t routed_calls(std::uint64_t server) { return cluster.at(server).host->routed_calls(); }

  // Adds the second group, but keeps the first group's new log entries, and so the map, from server 5.
  void add_group_unknown_to_5() {
    cluster.is_lost = [](NodeId to, const std::string& frame) {
      if (to != NodeId(5) || wire::type_of_frame(frame) != wire::FrameType::peer) return false;
      const auto message = wire::decode_message(std::string_view(frame).substr(wire::kHeaderBytes));
      return base::holds_alternative<raft::Append>(message.value());
    };
    add_group();
    ASSERT_TRUE(machine(5, 0).map().groups.empty());
  }
};

TEST_F(SingleGroup, ServesRequestsAtLeaderAndFollowerWithoutARouter) {
  for (const std::uint64_t server : {1, 2}) {
    const std::string name = "n" + std::to_string(server);
    const auto watch = begin(server, lock::Query(resumable_watch("")));
    const auto session = open_near(server, name);
    EXPECT_THAT(reply_to(server, sequenced(session, 1, lock_of(name))), is_a<lock::Granted>());
    EXPECT_THAT(reply_to(server, lock::Command(lock::KeepAlive{session})), is_a<lock::KeptAlive>());
    EXPECT_THAT(reply_to(server, sequenced(session, 2, lock::Leave{lock::Sequence(1)})),
                is_a<lock::Released>());
    EXPECT_THAT(reply_to(server, lock::Query(lock::List{})), is_a<lock::Listing>());
    EXPECT_THAT(reply_to(server, lock::Query(lock::GetGroups{})), is_a<lock::Groups>());
    EXPECT_THAT(reply_to(server, lock::Admin(lock::GetMetrics{})), is_a<lock::Metrics>());
    EXPECT_THAT(seen(server, watch), ElementsAre(name, name));
    EXPECT_EQ(routed_calls(server), 0u);
  }
}

TEST_F(SingleGroup, GrantsAnAcquireThatWasQueuedBeforeItsLockMovedToASecondGroup) {
  for (const std::uint64_t server : {1, 4}) ASSERT_EQ(routed_calls(server), 0u);
  const auto holder = open_near(1, "n");
  reply_to(1, sequenced(holder, 1, lock_of("n")));
  const auto second = open_near(4, "n"), third = open_near(1, "n");
  const auto forwarded = begin(4, sequenced(second, 1, lock_of("n")));
  cluster.run(100ms);
  const auto local = begin(1, sequenced(third, 1, lock_of("n")));
  cluster.run(100ms);
  ASSERT_THAT(replies_of(4, forwarded), ElementsAre(is_a<lock::Queued>()));
  ASSERT_THAT(replies_of(1, local), ElementsAre(is_a<lock::Queued>()));
  ASSERT_EQ(routed_calls(1) + routed_calls(4), 0u);

  add_group();
  EXPECT_EQ(routed_calls(4), 1u);
  reply_to(1, lock::Command(lock::CloseSession{holder}));
  cluster.run(200ms);
  EXPECT_THAT(replies_of(4, forwarded).back(), is_a<lock::Granted>());
  reply_to(1, lock::Command(lock::CloseSession{second}));
  cluster.run(200ms);
  EXPECT_THAT(replies_of(1, local).back(), is_a<lock::Granted>());
}

TEST_F(SingleGroup, ContinuesWatchesOfNamesThatStayAndOfNamesThatMove) {
  const auto stays = begin(4, lock::Query(lock::Watch{"a", {}}));
  const auto moves = begin(4, lock::Query(lock::Watch{"n", {}}));
  cluster.run(100ms);
  ASSERT_EQ(routed_calls(4), 0u);
  add_group();
  take("a");
  take("n");
  EXPECT_THAT(seen(4, stays), ElementsAre("reset", "a"));
  EXPECT_THAT(seen(4, moves), ElementsAre("reset", "reset", "n"));
}

TEST_F(SingleGroup, ListsTheNamesOfAGroupThatTheServerLearnsOfWhileTheQueryWaits) {
  add_group_unknown_to_5();
  take("a");
  take("n");
  const auto list = begin(5, lock::Query(lock::List{}));
  ASSERT_EQ(routed_calls(5), 0u);
  cluster.is_lost = {};
  cluster.run(1s);
  EXPECT_EQ(base::get<lock::Listing>(replies_of(5, list).at(0)).names.size(), 2u);
}

// The leader's replies point to a group that server 5 cannot reach yet, so the client has to retry.
TEST_F(SingleGroup, SendsNoReplyToTheClientThatDependsOnAnUnknownGroup) {
  const auto session = open_near(1, "a");
  reply_to(1, sequenced(session, 1, lock_of("n")));
  add_group_unknown_to_5();
  EXPECT_THAT(reply_to(5, sequenced(session, 2, lock_of("o"))), is_a<lock::LeadershipLost>());
  EXPECT_THAT(reply_to(5, lock::Command(lock::KeepAlive{session})), is_a<lock::LeadershipLost>());
  EXPECT_EQ(routed_calls(5), 2u);
}

}  // namespace
}  // namespace host
