// An access key that has expired stays expired, in every group and under every leader.
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

struct AccessKeyExpiry : RemoteGroup {
  const lock::Identity holder{"", std::string(32, 'k')};

  explicit AccessKeyExpiry(base::Level announced = base::kLevelNewest) : RemoteGroup({}, announced) {
    add_group();
    reply_to(1, lock::Admin(lock::ChangePolicy{{lock::AddKey{"ci", holder.key, lock::Millis(10'000), ""}}}));
  }

  // Uses a query, which leaves no stamp in the log.
  bool works_for(const std::string& name) {
    by = holder;
    const auto reply = reply_to(3, lock::Query(lock::GetStatus{name}));
    by = {};
    EXPECT_THAT(reply, testing::AnyOf(is_a<lock::NameView>(), is_refused_with("access key")));
    return base::holds_alternative<lock::NameView>(reply);
  }
  void change_leader(std::uint64_t group) {
    ASSERT_THAT(reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(group)})),
                is_a<lock::Transferred>());
    cluster.run(100ms);
  }
  void expect_expiry_to_survive_elections() {
    cluster.run(9s);
    EXPECT_TRUE(works_for("a") && works_for("z"));
    cluster.run(2s);
    change_leader(1);
    EXPECT_FALSE(works_for("z"));
    change_leader(0);
    EXPECT_FALSE(works_for("a"));
  }
};

TEST_F(AccessKeyExpiry, SurvivesElectionsInIdleGroups) {
  expect_expiry_to_survive_elections();
}

TEST_F(AccessKeyExpiry, ReachesAGroupWhoseClockIsBehind) {
  cluster.run(8s);
  change_leader(1);
  cluster.run(3s);
  EXPECT_FALSE(works_for("z"));
}

TEST_F(AccessKeyExpiry, IsNotUndoneByAFirstGroupWhoseClockIsBehind) {
  cluster.run(8s);
  change_leader(0);
  cluster.run(3s);
  ASSERT_FALSE(works_for("z"));
  ASSERT_THAT(reply_to(2, lock::Admin(lock::Configure{})), is_a<lock::Settings>());
  EXPECT_FALSE(works_for("z"));
}

TEST_F(AccessKeyExpiry, EndsAWatchInAGroupWhoseClockIsBehind) {
  cluster.run(8s);
  change_leader(1);
  by = holder;
  const auto watch = begin(3, lock::Query(lock::Watch{"z", {}}));
  cluster.run(3s);
  EXPECT_THAT(replies_of(3, watch), testing::ElementsAre(is_a<lock::Reset>(), is_refused_with("access key")));
}

struct AccessKeyExpiryAtLevel2 : AccessKeyExpiry {
  AccessKeyExpiryAtLevel2() : AccessKeyExpiry(base::Level(2)) {}
};

TEST_F(AccessKeyExpiryAtLevel2, ReachesAGroupWhoseClockIsBehindWhenTheLevelRises) {
  cluster.run(8s);
  change_leader(1);
  cluster.run(3s);
  cluster.announce(5, base::kLevelNewest);
  cluster.run(200ms);
  EXPECT_FALSE(works_for("z"));
}

}  // namespace
}  // namespace host
