#include "core/state/parts/numbering.hpp"

#include <set>

#include "core/state/snapshot/merge.hpp"
#include "founding.hpp"
#include "world.hpp"

namespace lock {
namespace {

std::uint64_t token_step(World& world) {
  const auto session = world.open();
  const auto first = world.take(session, "one-" + std::to_string(session.value));
  return world.take(session, "two-" + std::to_string(session.value)).value - first.value;
}

TEST(Lanes, OfAllGroupsHaveNoNumberInCommon) {
  std::set<std::uint64_t> numbers;
  for (std::uint64_t group = 0; group < kGroups; ++group) {
    const Lane lane = dense_lane(group);
    for (auto number = lane.next_after(4'095); number < 8'192; number = lane.next_after(number))
      ASSERT_TRUE(numbers.insert(number).second) << number << " of group " << group;
  }
  EXPECT_EQ(numbers.size(), 16 * 64 + 64 * 16 + 944 * 2u);
}

TEST(Lanes, StartAgainWhenTheGroupsAreMergedByARestore) {
  World world;
  for (int i = 0; i < 20; ++i) add_group(world.machine);
  EXPECT_EQ(token_step(world), 64u);
  world.machine = merge_groups({world.machine}).value().machine;
  EXPECT_EQ(token_step(world), 1u);
  const Lane added = lane_of(add_group(world.machine).placement(), world.machine.level());
  EXPECT_EQ(std::pair(added.stride, added.offset), std::pair(std::uint64_t{64}, std::uint64_t{4}));
  EXPECT_EQ(token_step(world), 64u);
}

// A group of level 2 may hold any number of its former lane.
TEST(Lanes, StayThoseOfLevel2WhereAGroupWasAddedAtLevel2) {
  World world({}, base::kLevelSecond);
  add_group(world.machine);
  world.machine.raise(base::kLevelThird);
  const Lane added = lane_of(add_group(world.machine).placement(), world.machine.level());
  EXPECT_EQ(std::pair(added.stride, added.offset), std::pair(kGroups, std::uint64_t{2}));
  EXPECT_EQ(token_step(world), kGroups);
}

}  // namespace
}  // namespace lock
