// The servers turn a record from `running` into `lost` without any operation of a client.
#include <gtest/gtest.h>

#include "sim/check/stale.hpp"
#include "story.hpp"

namespace check {
namespace {

Story with_record(const std::string& state) {
  Story story;
  story.by(1).then(Acquire{true, std::nullopt}, Granted{7});
  story.then(StatusSet{state, std::nullopt, "half", 7, std::nullopt, 60'000}, StatusWritten{3});
  return story;
}

StatusSeen showing(const std::string& state, Revision revision, const std::string& value = "half") {
  StatusSeen seen;
  seen.record = RecordSeen{state, std::nullopt, value, revision, 7};
  return seen;
}

Story after_the_hold(const std::string& state = "running") {
  return with_record(state).then(Leave{7}, Stood{true}).by(2);
}

TEST(LostRecords, FollowTheEndOfTheirHold) {
  EXPECT_TRUE(after_the_hold().then(StatusGet{}, showing("lost", 4)).is_linearizable());
  EXPECT_TRUE(after_the_hold().then(StatusClear{4}, Cleared{true}).is_linearizable());
  EXPECT_FALSE(with_record("running").then(StatusGet{}, showing("lost", 4)).is_linearizable());
}

TEST(LostRecords, ChangeOnlyTheStateAndTheRevision) {
  EXPECT_FALSE(after_the_hold("done").then(StatusGet{}, showing("lost", 4)).is_linearizable());
  for (const auto& seen : {showing("lost", 3), showing("lost", 4, "other"), showing("running", 4)})
    EXPECT_FALSE(after_the_hold().then(StatusGet{}, seen).is_linearizable());
}

TEST(LostRecords, StayLost) {
  for (const auto& seen : {showing("running", 3), showing("lost", 5)})
    EXPECT_FALSE(
        after_the_hold().then(StatusGet{}, showing("lost", 4)).then(StatusGet{}, seen).is_linearizable());
}

TEST(LostRecords, MayBeSeenByAStaleRead) {
  const History reads{{2, "k", StatusGet{}, 100, 105, showing("lost", 4)}};
  EXPECT_EQ(judge_stale_reads(after_the_hold().history(), reads), std::nullopt);
  EXPECT_NE(judge_stale_reads(after_the_hold("done").history(), reads), std::nullopt);
}

}  // namespace
}  // namespace check
