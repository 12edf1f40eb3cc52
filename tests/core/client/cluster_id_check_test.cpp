// Tests which cluster a client's endpoints refer to, and how many of them the client must probe.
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

Connect connect_to(const char* endpoint) {
  return {LinkId(1), endpoint};
}

TEST(ClusterIdCheck, AcceptsADirectConnectionAndAServerWithoutAClusterIdUnchecked) {
  const ClusterIdCheck direct(kEndpoints, {LinkId(4), "d:1", true}, {kOther, {}, false, true}, kOne);
  EXPECT_EQ(direct.verdict(), Verdict::accepted);
  EXPECT_EQ(direct.connected().link, LinkId(4));
  EXPECT_EQ(direct.connected().cluster, kOther);
  EXPECT_TRUE(direct.connected().is_full);
  EXPECT_EQ(ClusterIdCheck(kEndpoints, connect_to("a:1"), {kNone, {}}, kOne).verdict(), Verdict::accepted);
}

TEST(ClusterIdCheck, ProbesNoEndpointIfMostAreMembers) {
  const ClusterIdCheck all(kEndpoints, connect_to("a:1"), {kOne, {"a:1", "b:1", "c:1"}}, kNone);
  EXPECT_EQ(all.verdict(), Verdict::accepted);
  EXPECT_THAT(all.pending(), IsEmpty());
  const ClusterIdCheck after_a_replacement(kEndpoints, connect_to("a:1"), {kOne, {"a:1", "b:1", "d:1"}},
                                           kNone);
  EXPECT_EQ(after_a_replacement.verdict(), Verdict::accepted);
  EXPECT_EQ(ClusterIdCheck({"a:1"}, connect_to("a:1"), {kOne, {}}, kNone).verdict(), Verdict::accepted);
}

TEST(ClusterIdCheck, RejectsAServerThatWasBootstrappedAlone) {
  ClusterIdCheck check(kEndpoints, connect_to("c:1"), {kOther, {"c:1"}}, kNone);
  EXPECT_THAT(check.pending(), ElementsAre("a:1", "b:1"));
  check.add({"b:1", kOne});
  EXPECT_EQ(check.verdict(), Verdict::pending);
  check.add({"a:1", kOne});
  EXPECT_EQ(check.verdict(), Verdict::other_cluster);
}

TEST(ClusterIdCheck, ListsTheClustersOfAMismatch) {
  ClusterIdCheck check(kEndpoints, connect_to("c:1"), {kOther, {"c:1"}}, kNone);
  check.add({"b:1", kOne});
  check.add({"a:1", kNone});
  ASSERT_EQ(check.verdict(), Verdict::mismatch);
  EXPECT_THAT(check.mismatch_message(),
              HasSubstr("2 clusters: b:1 to 0000000000000001; c:1 to 0000000000000002"));
}

TEST(ClusterIdCheck, AcceptsAliasesOnceMostHaveReportedTheirCluster) {
  ClusterIdCheck check(kEndpoints, connect_to("a:1"), {kOne, {"10.0.0.1:1", "10.0.0.2:1", "10.0.0.3:1"}},
                       kNone);
  EXPECT_THAT(check.pending(), ElementsAre("b:1", "c:1"));
  check.add({"c:1", kOne});
  EXPECT_EQ(check.verdict(), Verdict::accepted);
}

TEST(ClusterIdCheck, AcceptsTheSurvivorOfACluster) {
  ClusterIdCheck check(kEndpoints, connect_to("a:1"), {kOne, {"a:1"}}, kNone);
  check.add({"b:1", kNone});
  EXPECT_EQ(check.verdict(), Verdict::pending);
  check.add({"c:1", kNone});
  EXPECT_EQ(check.verdict(), Verdict::accepted);
}

// The server may have been bootstrapped by mistake while the intended cluster is unreachable.
TEST(ClusterIdCheck, RejectsTheOnlyServerThatRepliesIfItHasAlwaysBeenAlone) {
  const auto after_timeout = [](base::ClusterId previous) {
    ClusterIdCheck check(kEndpoints, connect_to("a:1"), {kOne, {"a:1"}, true}, previous);
    check.time_out();
    return check;
  };
  const auto check = after_timeout(kNone);
  EXPECT_EQ(check.verdict(), Verdict::mismatch);
  EXPECT_THAT(check.mismatch_message(),
              HasSubstr("only the endpoint a:1 replies, and its cluster has never had another"));
  EXPECT_EQ(after_timeout(kOther).verdict(), Verdict::other_cluster);
  ClusterIdCheck of_two_names({"a:1", "localhost:1"}, connect_to("a:1"), {kOne, {"a:1"}, true}, kNone);
  of_two_names.add({"localhost:1", kOne});
  EXPECT_EQ(of_two_names.verdict(), Verdict::accepted);
}

TEST(ClusterIdCheck, KeepsThePreviousClusterWhileItReplies) {
  const ClusterIdCheck::Hello another{kOther, kEndpoints};
  EXPECT_EQ(ClusterIdCheck(kEndpoints, connect_to("c:1"), another, kOther).verdict(), Verdict::accepted);
  ClusterIdCheck check(kEndpoints, connect_to("c:1"), another, kOne);
  EXPECT_THAT(check.pending(), ElementsAre("a:1", "b:1"));
  check.add({"a:1", kNone});
  check.add({"b:1", kOne});
  EXPECT_EQ(check.verdict(), Verdict::other_cluster);
  ClusterIdCheck after_a_recovery(kEndpoints, connect_to("c:1"), another, kOne);
  after_a_recovery.add({"a:1", kOther});
  EXPECT_EQ(after_a_recovery.verdict(), Verdict::accepted);
}

TEST(ClusterIdCheck, ReportsNoMismatchForAtMostOneCluster) {
  EXPECT_FALSE(describe_mismatch({{"a:1", kOne}, {"b:1", kNone}, {"c:1", kOne}}));
  EXPECT_FALSE(describe_mismatch({}));
}

TEST(ClusterIdCheck, TwoProcessesWithOneIdAreAMismatchAndTwoAddressesOfOneAreNot) {
  const base::NodeId id(1);
  for (const auto previous : {kNone, kOne}) {
    for (const std::uint64_t third : {7U, 8U}) {
      ClusterIdCheck check(kEndpoints, connect_to("a:1"), {kOne, {"a:1"}, true, false, id, 7, "a:1"},
                           previous);
      check.add({"b:1", kOne, id, 7});
      EXPECT_THAT(check.pending(), ElementsAre("c:1"));
      check.add({"c:1", kOne, id, third});
      EXPECT_EQ(check.verdict(), third == 7 ? Verdict::accepted : Verdict::mismatch);
    }
  }
}

TEST(ClusterIdCheck, ComparesAServerAtAnotherAddressWithItsMemberAddress) {
  const base::NodeId id(2);
  ClusterIdCheck check({"a:1", "b:1", "copy:1"}, connect_to("copy:1"),
                       {kOne, kEndpoints, false, false, id, 7, "b:1"}, kNone);
  EXPECT_THAT(check.pending(), ElementsAre("b:1"));
  check.add({"b:1", kOne, id, 8});
  EXPECT_THAT(check.mismatch_message(), HasSubstr("copy:1 and b:1 are different processes"));
}

const base::ClusterId kSuccessor(1'000'000'001);

void add_health_of_a_recovery_at_a(ClusterIdCheck& check) {
  check.add({"a:1", kSuccessor, {}, 0, 5'000});
  check.add({"b:1", kOne, {}, 0, 9});
  check.add({"c:1", kOne, {}, 0, 8});
}

TEST(ClusterIdCheck, KeepsAnOutvotedSuccessorButDoesNotSwitchToIt) {
  for (const auto previous : {kNone, kOne}) {
    ClusterIdCheck check(kEndpoints, connect_to("a:1"), {kSuccessor, {"a:1"}}, previous);
    EXPECT_FALSE(check.needs_health());
    check.add({"b:1", kOne});
    EXPECT_TRUE(check.needs_health());
    EXPECT_EQ(check.pending(), kEndpoints);
    add_health_of_a_recovery_at_a(check);
    EXPECT_EQ(check.verdict(), Verdict::mismatch);
    EXPECT_THAT(check.mismatch_message(), HasSubstr("stop lockd at b:1, c:1, move"));
  }
  ClusterIdCheck again(kEndpoints, connect_to("a:1"), {kSuccessor, {"a:1"}}, kSuccessor);
  add_health_of_a_recovery_at_a(again);
  EXPECT_EQ(again.verdict(), Verdict::accepted);
}

TEST(ClusterIdCheck, UsesASuccessorThatHasMostEndpoints) {
  ClusterIdCheck check(kEndpoints, connect_to("a:1"), {kSuccessor, {"a:1", "b:1"}}, kOne);
  check.add({"c:1", kOne});
  check.add({"a:1", kSuccessor, {}, 0, 5'000});
  check.add({"c:1", kOne, {}, 0, 8});
  EXPECT_EQ(check.verdict(), Verdict::pending);
  check.add({"b:1", kSuccessor, {}, 0, 5'000});
  EXPECT_EQ(check.verdict(), Verdict::accepted);
}

TEST(ClusterIdCheck, LeavesAMajorityIfAStragglerIsItsSuccessorOrMayBe) {
  ClusterIdCheck check(kEndpoints, connect_to("b:1"), {kOne, {"b:1", "c:1", "d:1"}}, kNone);
  EXPECT_THAT(check.stragglers(), ElementsAre("a:1"));
  check.add({"a:1", kSuccessor});
  auto unranked = check;
  unranked.time_out();
  EXPECT_EQ(unranked.verdict(), Verdict::other_cluster);
  add_health_of_a_recovery_at_a(check);
  EXPECT_EQ(check.verdict(), Verdict::mismatch);
}

}  // namespace
}  // namespace client
