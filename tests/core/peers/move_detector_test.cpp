#include "core/peers/move_detector.hpp"

#include <gtest/gtest.h>

namespace peers {
namespace {

base::Instant second(int count) {
  return {std::chrono::seconds(count)};
}

TEST(MoveDetector, ReportsAMoveOnceForEachPeriodOfVacancy) {
  MoveDetector detector;
  EXPECT_FALSE(detector.on_vacant(second(100)));
  EXPECT_FALSE(detector.on_vacant(second(109)));
  EXPECT_TRUE(detector.on_vacant(second(110)));
  EXPECT_FALSE(detector.on_vacant(second(111)));
  EXPECT_TRUE(detector.on_vacant(second(121)));
}

TEST(MoveDetector, StartsAgainWhenAServerListensAtTheListedAddress) {
  MoveDetector detector;
  EXPECT_FALSE(detector.on_vacant(second(0)));
  detector.on_occupied();
  EXPECT_FALSE(detector.on_vacant(second(10)));
  EXPECT_TRUE(detector.on_vacant(second(20)));
}

TEST(ProvesIdentity, RequiresTheIncarnationOfAMemberThatHasOne) {
  raft::Member member;
  EXPECT_FALSE(proves_identity(&member, 0));
  member.incarnation = 7;
  EXPECT_TRUE(proves_identity(&member, 7));
  EXPECT_FALSE(proves_identity(&member, 8));
  EXPECT_FALSE(proves_identity(nullptr, 7));
}

}  // namespace
}  // namespace peers
