// Requests for keys while the keys are split between two groups.
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

// 1,200 keys in the first group, which move in three steps.
struct KeysOnTheMove : RemoteGroup {
  static constexpr int kKeys = 1'200;
  const lock::KeyRange all_keys = lock::beginning_with("kv:");
  lock::SessionId session;
  std::uint64_t sequence = 0;

  explicit KeysOnTheMove(TestCluster::Configure configure = {}, base::Level announced = base::kLevelNewest)
      : RemoteGroup(std::move(configure), announced) {
    add_group();
    session = open_near(1, "a");
    EXPECT_THAT(put_keys(session, sequence, kKeys), is_a<lock::Committed>());
  }

  // This simulates a server that dies after the first step of the move.
  void begin_move() {
    propose(GroupId(0), lock::MoveNames{all_keys, GroupId(1)});
    ASSERT_EQ(machine(1, 1).keys().size(), 512u);
  }
  lock::Command write_both_ends() {
    return sequenced(session, ++sequence,
                     lock::Transaction{{}, {}, {put_of(0, "new"), put_of(kKeys - 1, "new")}});
  }
  std::string value_of(int number) {
    const auto found =
        base::get<lock::Keys>(reply_to(4, lock::Query(lock::GetKeys{lock::only(key_at(number))})));
    return std::string(found.keys.at(0).value.view());
  }
};

TEST_F(KeysOnTheMove, ATransactionOnKeysOfBothGroupsWaitsUntilTheClusterHasFinishedTheMove) {
  begin_move();
  const auto write = write_both_ends();
  ASSERT_THAT(reply_to(4, write), is_a<lock::Busy>());
  EXPECT_EQ(value_of(0), "old");
  cluster.run(4s);
  EXPECT_EQ(machine(1, 1).keys().size(), std::size_t{kKeys});
  EXPECT_THAT(reply_to(4, write), is_a<lock::Committed>());
  EXPECT_EQ(value_of(0), "new");
  EXPECT_EQ(value_of(kKeys - 1), "new");
}

TEST_F(KeysOnTheMove, NoConditionIsEvaluatedByAGroupThatLacksItsKeys) {
  begin_move();
  const lock::KeyIs first{key_at(0), {}}, last{key_at(kKeys - 1), {}};
  const std::vector<lock::Transaction> conditions = {
      {{}, {}, {}, {first, last}},
      {{}, {}, {}, {last, first}},
      {{{"a", {}}, {last.key, {}}}, {}, {}},
      {{}, {{{"k", ""}, kKeys, machine(1, 0).counters().revision}}, {}}};
  for (const auto& condition : conditions)
    EXPECT_THAT(reply_to(4, sequenced(session, ++sequence, condition)), is_a<lock::Busy>());
}

TEST_F(KeysOnTheMove, KeysOfOneGroupAreServedMeanwhile) {
  begin_move();
  for (const int first : {0, kKeys - 2}) {
    const lock::Transaction write{{}, {}, {put_of(first, "new"), put_of(first + 1, "new")}};
    EXPECT_THAT(reply_to(4, sequenced(session, ++sequence, write)), is_a<lock::Committed>());
    EXPECT_EQ(value_of(first + 1), "new");
  }
}

TEST_F(KeysOnTheMove, NoListingAndNoWatchShowsAPartAsTheWhole) {
  const auto watch = begin(2, lock::Query(lock::Watch{"kv:", {}}));
  cluster.run(100ms);
  begin_move();
  EXPECT_THAT(replies_of(2, watch), testing::ElementsAre(is_a<lock::Reset>(), is_a<lock::LeadershipLost>()));
  EXPECT_THAT(reply_to(4, lock::Query(lock::GetKeys{})), is_a<lock::Busy>());
  EXPECT_THAT(reply_to(4, lock::Query(lock::Watch{"kv:", {}})), is_a<lock::LeadershipLost>());
}

struct KeysAtLevel2 : KeysOnTheMove {
  KeysAtLevel2() : KeysOnTheMove({}, base::Level(2)) {}
};

TEST_F(KeysAtLevel2, StayWhereTheyAreUntilEveryGroupHasLevel3) {
  // The servers of group 1 all know level 3.
  EXPECT_EQ(machine(1, 1).level(), base::Level(2));
  const lock::Admin move = lock::MoveNames{{"b", ""}, GroupId(1)};
  EXPECT_THAT(reply_to(4, move), is_refused_with("needs level 3"));
  EXPECT_THAT(reply_to(4, lock::Admin(lock::MoveNames{{"b", "c"}, GroupId(1)})), is_a<lock::NamesMoved>());
  cluster.run(3s);
  cluster.announce(5, base::kLevelNewest);
  cluster.run(200ms);
  EXPECT_EQ(machine(2, 1).level(), base::kLevelNewest);
  EXPECT_THAT(reply_to(4, move), is_a<lock::NamesMoved>());
  EXPECT_EQ(machine(1, 1).keys().size(), std::size_t{kKeys});
}

// Server 1 runs 0.2.0.
struct KeysMovedByAnOlderLeader : KeysOnTheMove {
  KeysMovedByAnOlderLeader()
      : KeysOnTheMove([](node::Config& config) {
          if (config.raft.self == NodeId(1)) config.newest_level = base::Level(2);
        }) {}
};

TEST_F(KeysMovedByAnOlderLeader, AreNotWrittenByANewerOne) {
  begin_move();
  for (const GroupId group : {GroupId(0), GroupId(1)})
    EXPECT_THAT(reply_to(2, lock::Admin(lock::TransferLeadership{NodeId(2), group})),
                testing::Not(is_a<lock::Refused>()));
  cluster.run(200ms);
  ASSERT_TRUE(cluster.at(2).host->replica(GroupId(1))->status().is_leader);
  EXPECT_THAT(reply_to(4, write_both_ends()), is_a<lock::Busy>());
  EXPECT_EQ(machine(2, 1).keys().size(), 512u);
  const lock::Transaction one_key{{}, {}, {put_of(kKeys - 1, "new")}};
  EXPECT_THAT(reply_to(4, sequenced(session, ++sequence, one_key)), is_a<lock::Busy>());
}

}  // namespace
}  // namespace host
