// Which cluster a client's endpoints mean, and how many of them it has to ask for that.
#include "core/client/cluster_id_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace client {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using Verdict = ClusterIdCheck::Verdict;

const base::ClusterId kOne(1), kOther(2), kNone;
const std::vector<std::string> kEndpoints = {"a:1", "b:1", "c:1"};

TEST(ClusterIdCheck, AsksNobodyWhereMostEndpointsAreMembers) {
  const ClusterIdCheck all(kEndpoints, {"a:1", kOne, {"a:1", "b:1", "c:1"}}, kNone);
  EXPECT_EQ(all.verdict(), Verdict::one_cluster);
  EXPECT_THAT(all.unasked(), IsEmpty());
  const ClusterIdCheck after_a_replacement(kEndpoints, {"a:1", kOne, {"a:1", "b:1", "d:1"}}, kNone);
  EXPECT_EQ(after_a_replacement.verdict(), Verdict::one_cluster);
  EXPECT_EQ(ClusterIdCheck({"a:1"}, {"a:1", kOne, {}}, kNone).verdict(), Verdict::one_cluster);
}

TEST(ClusterIdCheck, LeavesTheServerThatWasBootstrappedAlone) {
  ClusterIdCheck census(kEndpoints, {"c:1", kOther, {"c:1"}}, kNone);
  EXPECT_THAT(census.unasked(), ElementsAre("a:1", "b:1"));
  census.add({"b:1", kOne});
  EXPECT_EQ(census.verdict(), Verdict::open);
  census.add({"a:1", kOne});
  EXPECT_EQ(census.verdict(), Verdict::elsewhere);
}

TEST(ClusterIdCheck, TellsWhoBelongsWhereOnceNoClusterIsMeant) {
  ClusterIdCheck census(kEndpoints, {"c:1", kOther, {"c:1"}}, kNone);
  census.add({"b:1", kOne});
  census.add({"a:1", kNone});
  ASSERT_EQ(census.verdict(), Verdict::mixture);
  EXPECT_THAT(census.why(), HasSubstr("2 clusters: b:1 to 0000000000000001; c:1 to 0000000000000002"));
}

TEST(ClusterIdCheck, TakesServersByOtherNamesOnceMostHaveToldTheirCluster) {
  ClusterIdCheck census(kEndpoints, {"a:1", kOne, {"10.0.0.1:1", "10.0.0.2:1", "10.0.0.3:1"}}, kNone);
  EXPECT_THAT(census.unasked(), ElementsAre("b:1", "c:1"));
  census.add({"c:1", kOne});
  EXPECT_EQ(census.verdict(), Verdict::one_cluster);
}

TEST(ClusterIdCheck, TakesTheOnlyOneThatAnswersWhereTheOthersAreGone) {
  ClusterIdCheck census(kEndpoints, {"a:1", kOne, {"a:1"}}, kNone);
  census.add({"b:1", kNone});
  EXPECT_EQ(census.verdict(), Verdict::open);
  census.add({"c:1", kNone});
  EXPECT_EQ(census.verdict(), Verdict::one_cluster);
}

// It was bootstrapped by mistake, perhaps, and the cluster that is meant is out of reach.
TEST(ClusterIdCheck, DoesNotTakeTheOnlyOneThatAnswersWhereItHasAlwaysBeenAlone) {
  const auto after_silence = [](base::ClusterId former) {
    ClusterIdCheck census(kEndpoints, {"a:1", kOne, {"a:1"}, true}, former);
    census.add({"b:1", kNone});
    census.add({"c:1", kNone});
    return census;
  };
  const auto census = after_silence(kNone);
  EXPECT_EQ(census.verdict(), Verdict::mixture);
  EXPECT_THAT(census.why(), HasSubstr("only a:1 answers, and its cluster has never had another"));
  EXPECT_EQ(after_silence(kOther).verdict(), Verdict::elsewhere);
  ClusterIdCheck of_two_names({"a:1", "localhost:1"}, {"a:1", kOne, {"a:1"}, true}, kNone);
  of_two_names.add({"localhost:1", kOne});
  EXPECT_EQ(of_two_names.verdict(), Verdict::one_cluster);
}

TEST(ClusterIdCheck, LetsNoClusterTakeThePlaceOfTheFormerWhileThatAnswers) {
  const ClusterIdCheck::Reached another{"c:1", kOther, kEndpoints};
  EXPECT_EQ(ClusterIdCheck(kEndpoints, another, kOther).verdict(), Verdict::one_cluster);
  ClusterIdCheck census(kEndpoints, another, kOne);
  EXPECT_THAT(census.unasked(), ElementsAre("a:1", "b:1"));
  census.add({"a:1", kNone});
  census.add({"b:1", kOne});
  EXPECT_EQ(census.verdict(), Verdict::elsewhere);
  ClusterIdCheck after_a_recovery(kEndpoints, another, kOne);
  after_a_recovery.add({"a:1", kOther});
  EXPECT_EQ(after_a_recovery.verdict(), Verdict::one_cluster);
}

TEST(ClusterIdCheck, TellsOfNoMixtureWhereThereIsOneClusterAtMost) {
  EXPECT_FALSE(describe_mismatch({{"a:1", kOne}, {"b:1", kNone}, {"c:1", kOne}}));
  EXPECT_FALSE(describe_mismatch({}));
}

}  // namespace
}  // namespace client
