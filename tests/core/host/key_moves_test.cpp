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

  KeysOnTheMove() {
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

}  // namespace
}  // namespace host
