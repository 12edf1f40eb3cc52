// An access key that has expired stays expired, in every group and under every leader.
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

struct AccessKeyExpiry : GroupElsewhere {
  const lock::Identity holder{"", std::string(32, 'k')};

  explicit AccessKeyExpiry(base::Level announced = base::kLevelNewest) : GroupElsewhere({}, announced) {
    add_group();
    answer(1, lock::Admin(lock::ChangePolicy{{lock::AddKey{"ci", holder.key, lock::Millis(10'000), ""}}}));
  }

  // Asks by a query, which leaves no stamp in the log.
  bool works_for(const std::string& name) {
    by = holder;
    const auto reply = answer(3, lock::Query(lock::GetStatus{name}));
    by = {};
    EXPECT_THAT(reply, testing::AnyOf(is_a<lock::NameView>(), is_refused_with("access key")));
    return base::holds_alternative<lock::NameView>(reply);
  }
  void change_leader(std::uint64_t group) {
    ASSERT_THAT(answer(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(group)})),
                is_a<lock::Transferred>());
    world.run(100ms);
  }
  void expect_expiry_to_survive_elections() {
    world.run(9s);
    EXPECT_TRUE(works_for("a") && works_for("z"));
    world.run(2s);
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
  world.run(8s);
  change_leader(1);
  world.run(3s);
  EXPECT_FALSE(works_for("z"));
}

TEST_F(AccessKeyExpiry, IsNotUndoneByAFirstGroupWhoseClockIsBehind) {
  world.run(8s);
  change_leader(0);
  world.run(3s);
  ASSERT_FALSE(works_for("z"));
  ASSERT_THAT(answer(2, lock::Admin(lock::Configure{})), is_a<lock::Settings>());
  EXPECT_FALSE(works_for("z"));
}

TEST_F(AccessKeyExpiry, EndsAWatchInAGroupWhoseClockIsBehind) {
  world.run(8s);
  change_leader(1);
  by = holder;
  const auto watch = begin(3, lock::Query(lock::Watch{"z", {}}));
  world.run(3s);
  EXPECT_THAT(told(3, watch), testing::ElementsAre(is_a<lock::Reset>(), is_refused_with("access key")));
}

struct AccessKeyExpiryAtLevel2 : AccessKeyExpiry {
  AccessKeyExpiryAtLevel2() : AccessKeyExpiry(base::Level(2)) {}
};

TEST_F(AccessKeyExpiryAtLevel2, SurvivesElectionsInIdleGroups) {
  expect_expiry_to_survive_elections();
}

TEST_F(AccessKeyExpiryAtLevel2, ReachesAGroupWhoseClockIsBehindWhenTheLevelRises) {
  world.run(8s);
  change_leader(1);
  world.run(3s);
  world.announce(5, base::kLevelNewest);
  world.run(200ms);
  EXPECT_FALSE(works_for("z"));
}

}  // namespace
}  // namespace host
