// Requests to a cluster of one group bypass the router, until the server or a reply knows of a second group.
#include "core/wire/peer/codec.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

using testing::ElementsAre;

struct SingleGroup : GroupElsewhere {
  std::uint64_t routed_calls(std::uint64_t server) { return world.at(server).host->routed_calls(); }

  // Adds the second group, but keeps the first group's new log entries, and so the map, from server 5.
  void add_group_unknown_to_5() {
    world.is_lost = [](NodeId to, const std::string& frame) {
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
    const auto watch = begin(server, lock::Query(going_on("")));
    const auto session = open_near(server, name);
    EXPECT_THAT(answer(server, asks(session, 1, lock_of(name))), is_a<lock::Granted>());
    EXPECT_THAT(answer(server, lock::Command(lock::KeepAlive{session})), is_a<lock::KeptAlive>());
    EXPECT_THAT(answer(server, asks(session, 2, lock::Leave{lock::Sequence(1)})), is_a<lock::Released>());
    EXPECT_THAT(answer(server, lock::Query(lock::List{})), is_a<lock::Listing>());
    EXPECT_THAT(answer(server, lock::Query(lock::GetGroups{})), is_a<lock::Groups>());
    EXPECT_THAT(answer(server, lock::Admin(lock::GetMetrics{})), is_a<lock::Metrics>());
    EXPECT_THAT(seen(server, watch), ElementsAre(name, name));
    EXPECT_EQ(routed_calls(server), 0u);
  }
}

TEST_F(SingleGroup, GrantsAnAcquireThatWasQueuedBeforeItsLockMovedToASecondGroup) {
  for (const std::uint64_t server : {1, 4}) ASSERT_EQ(routed_calls(server), 0u);
  const auto holder = open_near(1, "n");
  answer(1, asks(holder, 1, lock_of("n")));
  const auto second = open_near(4, "n"), third = open_near(1, "n");
  const auto forwarded = begin(4, asks(second, 1, lock_of("n")));
  world.run(100ms);
  const auto local = begin(1, asks(third, 1, lock_of("n")));
  world.run(100ms);
  ASSERT_THAT(told(4, forwarded), ElementsAre(is_a<lock::Queued>()));
  ASSERT_THAT(told(1, local), ElementsAre(is_a<lock::Queued>()));
  ASSERT_EQ(routed_calls(1) + routed_calls(4), 0u);

  add_group();
  EXPECT_EQ(routed_calls(4), 1u);
  answer(1, lock::Command(lock::CloseSession{holder}));
  world.run(200ms);
  EXPECT_THAT(told(4, forwarded).back(), is_a<lock::Granted>());
  answer(1, lock::Command(lock::CloseSession{second}));
  world.run(200ms);
  EXPECT_THAT(told(1, local).back(), is_a<lock::Granted>());
}

TEST_F(SingleGroup, ContinuesWatchesOfNamesThatStayAndOfNamesThatMove) {
  const auto stays = begin(4, lock::Query(lock::Watch{"a", {}}));
  const auto moves = begin(4, lock::Query(lock::Watch{"n", {}}));
  world.run(100ms);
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
  world.is_lost = {};
  world.run(1s);
  EXPECT_EQ(base::get<lock::Listing>(told(5, list).at(0)).names.size(), 2u);
}

// The leader's replies point to a group that server 5 cannot reach yet, so the client has to retry.
TEST_F(SingleGroup, SendsNoReplyToTheClientThatDependsOnAnUnknownGroup) {
  const auto session = open_near(1, "a");
  answer(1, asks(session, 1, lock_of("n")));
  add_group_unknown_to_5();
  EXPECT_THAT(answer(5, asks(session, 2, lock_of("o"))), is_a<lock::LeadershipLost>());
  EXPECT_THAT(answer(5, lock::Command(lock::KeepAlive{session})), is_a<lock::LeadershipLost>());
  EXPECT_EQ(routed_calls(5), 2u);
}

}  // namespace
}  // namespace host
