#include "core/api/split_points.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lock {
namespace {

using testing::ElementsAre;

TEST(SplitPoints, AreWhereFirstSegmentsChange) {
  const std::vector<std::string> names{"a/1", "a/2", "a/3", "b/1", "b/2", "b/3", "c", "d/1"};
  EXPECT_THAT(split_points(names, 2, 25), ElementsAre("b/"));
  EXPECT_THAT(split_points(names, 2, 0), ElementsAre("b/2"));
  EXPECT_THAT(split_points(names, 1, 25), ElementsAre());
}

TEST(SplitPoints, KeepASegmentWholeAmongFewNamesUnlessAPartWouldBeEmpty) {
  EXPECT_THAT(split_points({"a/1", "b/1", "c/1", "c/2", "d/1"}, 3, 25), ElementsAre("b/", "d/"));
  EXPECT_THAT(split_points({"a/1", "a/2", "b/1"}, 3, 25), ElementsAre("a/2", "b/"));
}

TEST(SplitPoints, AreWithinASegmentThatHasTooMany) {
  std::vector<std::string> names{"a"};
  for (int i = 100; i < 200; ++i) names.push_back("b/" + std::to_string(i));
  EXPECT_THAT(split_points(names, 4, 25), ElementsAre("b/124", "b/149", "b/174"));
}

TEST(SplitPoints, AreFewerThanRequestedIfThereAreTooFewNames) {
  EXPECT_THAT(split_points({}, 3, 25), ElementsAre());
  EXPECT_THAT(split_points({"a", "b"}, 3, 25), ElementsAre("b"));
}

TEST(SplitPoints, AreNeverBetweenCopiesOfOneName) {
  EXPECT_THAT(split_points({"a/1", "a/1", "a/1", "a/1"}, 2, 25), ElementsAre());
  EXPECT_THAT(split_points({"a/1", "a/1", "a/1", "a/2"}, 2, 25), ElementsAre("a/2"));
  EXPECT_THAT(split_points({"a/1", "a/2", "a/2", "a/2"}, 2, 25), ElementsAre("a/2"));
}

}  // namespace
}  // namespace lock
