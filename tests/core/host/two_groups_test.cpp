// Features that must not notice that the names are in two groups, and the moves that they cause.
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

using testing::ElementsAre;

struct TwoGroups : RemoteGroup {
  TwoGroups() { add_group(); }

  static lock::Acquire all_of(const std::vector<std::string>& names, std::uint32_t any = 0) {
    lock::Acquire acquire;
    for (const auto& name : names) acquire.locks.push_back({name});
    acquire.any = any;
    return acquire;
  }
  lock::Command in_new_session(lock::Operation operation) {
    const auto session = open_near(1, lock::name_in(operation));
    return sequenced(session, 1, std::move(operation));
  }
  void set_quota(lock::SetQuota quota) {
    expect<lock::PolicyChanged>(lock::Admin(lock::ChangePolicy{{std::move(quota)}}));
  }
  std::size_t ranges() { return machine(1, 0).map().directory.pieces().size(); }
};

TEST_F(TwoGroups, GrantTheFirstFreeNameOfAPoolAndMoveOnlyWhatThatNeeds) {
  const auto pool = all_of({"a", "x", "y", "z"}, 1);
  EXPECT_THAT(expect<lock::Granted>(in_new_session(pool)).names, ElementsAre("a"));
  EXPECT_EQ(ranges(), 2u);
  EXPECT_THAT(expect<lock::Granted>(in_new_session(pool)).names, ElementsAre("x"));
  EXPECT_EQ(owner_of("y"), GroupId(1));
}

TEST_F(TwoGroups, ReacquireTheNameOfAPoolThatTheSessionHoldsInTheOtherGroup) {
  const auto session = open_near(1, "a");
  expect<lock::Granted>(sequenced(session, 1, lock_of("z")));
  EXPECT_THAT(expect<lock::Granted>(sequenced(session, 2, all_of({"a", "z"}, 1))).names, ElementsAre("z"));
}

TEST_F(TwoGroups, ReacquireTheNameOfAPoolThatFollowsOneOfTheOtherGroup) {
  const auto session = open_near(1, "a");
  expect<lock::Granted>(sequenced(session, 1, lock_of("b")));
  EXPECT_THAT(expect<lock::Granted>(sequenced(session, 2, all_of({"a", "z", "b"}, 1))).names,
              ElementsAre("b"));
}

TEST_F(TwoGroups, ReturnIdleNamesToTheirRangeUnlessThePolicyIsManual) {
  const auto session = open_near(1, "a");
  expect<lock::Granted>(sequenced(session, 1, all_of({"a", "x"})));
  expect<lock::Granted>(sequenced(session, 2, all_of({"b", "y", "z"})));
  expect<lock::Released>(sequenced(session, 3, lock::Leave{lock::Sequence(2), "b"}));
  cluster.run(25s);
  EXPECT_EQ(ranges(), 8u);
  expect<lock::MapChanged>(lock::Admin(lock::ChangeMap{lock::SetPlacementPolicy{.is_manual = false}}));
  cluster.run(25s);
  EXPECT_EQ(owner_of("x"), GroupId(0));
  EXPECT_EQ(ranges(), 4u);
  cluster.run(40s);
  EXPECT_EQ(ranges(), 2u);
  EXPECT_EQ(machine(1, 0).placement()->places.pieces().size(), 2u);
}

TEST_F(TwoGroups, MoveNothingForSiblingsThatWaitForEachOtherWithoutADeadlock) {
  const auto parent = open_near(1, "a");
  const auto child = [&] {
    return expect<lock::SessionOpened>(lock::Command(lock::OpenSession{60s, "test", parent})).session;
  };
  for (const char* name : {"a", "z"}) {
    expect<lock::Granted>(sequenced(child(), 1, lock_of(name)));
    expect<lock::Queued>(sequenced(child(), 1, lock_of(name)));
  }
  for (int i = 0; i < 10; ++i) {
    expect<lock::KeptAlive>(lock::Command(lock::KeepAlive{parent}));
    take("y" + std::to_string(i));
    cluster.run(1s);
  }
  EXPECT_EQ(ranges(), 2u);
}

TEST_F(TwoGroups, AndFurtherOnesSendTheirHeartbeatsInBatches) {
  for (std::uint64_t group = 2; group <= 9; ++group) {
    expect<lock::GroupAdded>(lock::Admin(lock::AddGroup{}));
    const auto name = "n" + std::to_string(group);
    move(lock::only(name), group);
    take(name);
  }
  // A read restarts the interval of its group.
  for (int group = 2; group <= 9; ++group) {
    cluster.now = cluster.now + 1ms;
    begin(1, lock::Query(lock::GetStatus{"n" + std::to_string(group)}));
    cluster.settle();
  }
  std::set<Instant> times;
  cluster.is_lost = [&](NodeId, const std::string& frame) {
    if (wire::type_of_frame(frame) == wire::FrameType::group) times.insert(cluster.now);
    return false;
  };
  for (const auto end = cluster.now + 1s; cluster.now < end; cluster.now = cluster.now + 1ms)
    cluster.settle();
  EXPECT_THAT(times.size(), testing::AllOf(testing::Ge(19u), testing::Le(40u)));
}

TEST_F(TwoGroups, KeepOnlyTheNewestRulesForAGroupThatIsDown) {
  stop_group();
  for (std::uint64_t locks = 1; locks <= 50; ++locks) {
    begin(1, lock::Admin(lock::ChangePolicy{{lock::SetQuota{"*", {.locks = locks}}}}));
    cluster.run(10ms);
  }
  EXPECT_EQ(machine(1, 0).placement()->outboxes.at(GroupId(1)).waiting.size(), 2u);
  heal();
  EXPECT_EQ(machine(1, 1).policy().state().quotas.at("*").locks, 50u);
}

TEST_F(TwoGroups, ShareAQuotaOnlyIfItIsClusterWide) {
  set_quota({"*", {.locks = 3}, true});
  for (const char* name : {"a", "b", "x"}) take(name);
  cluster.run(3s);
  EXPECT_THAT(reply_to(1, in_new_session(lock_of("y"))), is_refused_with("quota"));
  EXPECT_EQ(expect<lock::PolicyView>(lock::Query(lock::GetPolicy{})).quotas.at("*").usage.locks, 3u);
  set_quota({"*", {.locks = 3}});
  expect<lock::Granted>(in_new_session(lock_of("y")));
}

TEST_F(TwoGroups, NumberLaterAuditEntriesAboveAllThatWereRead) {
  // The clock of group 1 falls behind.
  stop_group();
  cluster.run(20s);
  heal();
  take("a");
  const auto last =
      expect<lock::AuditTrail>(lock::Query(lock::GetAudit{.name = "", .after = 0})).entries.back();
  ASSERT_EQ(last.name, "a");
  take("z");
  EXPECT_THAT(expect<lock::AuditTrail>(lock::Query(lock::GetAudit{.name = "", .after = last.number})).entries,
              ElementsAre(testing::Field(&lock::AuditEntry::name, "z")));
}

TEST_F(TwoGroups, OmitAGroupThatIsDownOnlyForClientsThatAcceptIt) {
  take("a");
  stop_group();
  EXPECT_THAT(reply_to(1, lock::Query(lock::List{})), is_a<lock::NotLeader>());
  const auto listing = expect<lock::Listing>(lock::Query(lock::List{"", "", true}));
  EXPECT_THAT(listing.names, ElementsAre(testing::Field(&lock::NameView::name, "a")));
  EXPECT_THAT(listing.missing, ElementsAre(GroupId(1)));
  const auto trail = expect<lock::AuditTrail>(lock::Query(lock::GetAudit{.name = "a", .accepts_part = true}));
  EXPECT_EQ(trail.entries.size(), 1u);
  EXPECT_THAT(trail.missing, ElementsAre(GroupId(1)));
  EXPECT_THAT(expect<lock::PolicyView>(lock::Query(lock::GetPolicy{})).missing, ElementsAre(GroupId(1)));
}

TEST_F(TwoGroups, BothTakeASnapshot) {
  take("z");
  expect<lock::SnapshotTaken>(lock::Admin(lock::TakeSnapshot{}));
  for (const auto& [group, replica] : cluster.at(1).host->replicas())
    EXPECT_EQ(replica->node().raft().log().snapshot().at.index, replica->node().applied()) << group.value;
}

}  // namespace
}  // namespace host
