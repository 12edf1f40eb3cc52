#include "core/startup/decision.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace startup {
namespace {

using testing::HasSubstr;

const Founders kFounders = {{"b", 2}, {"a", 1}, {"c", 3}};

Settings at(const std::string& self) {
  return {"lockd", {"b", "a", "c"}, self};
}

Answer silent(const std::string& address) {
  return {address, base::Error{"connection refused"}};
}

Answer empty(const std::string& address, std::uint64_t directory, const Founders& founders = {}) {
  lock::Health health;
  health.empty = lock::EmptyServer{directory, list_hash(at(address)), founders, {}};
  return {address, health};
}

Answer running(const std::string& address, base::ClusterId cluster, const char* role,
               std::uint64_t term = 1) {
  lock::Health health;
  health.cluster = cluster.value;
  health.role = role;
  health.term = term;
  health.members = {"b", "a", "c"};
  return {address, health};
}

std::string reason_of(const Decision& decision) {
  const auto* wait = base::get_if<Wait>(&decision);
  return wait ? wait->why : "it does not wait";
}

const base::ClusterId kCluster = cluster_id("lockd", kFounders);

TEST(StartupDecision, WaitsWhileAListedServerIsSilent) {
  EXPECT_THAT(reason_of(decide(at("a"), {1, 9}, {empty("b", 2), silent("c")})),
              HasSubstr("no reply from c (connection refused)"));
  EXPECT_THAT(reason_of(decide(at("a"), {1, 9, kFounders}, {empty("b", 2, kFounders), silent("c")})),
              HasSubstr("no reply from c"));
}

TEST(StartupDecision, WaitsForASilentMemberThatTheListLacks) {
  EXPECT_THAT(reason_of(decide(at("a"), {1, 9}, {empty("b", 2), empty("c", 3), silent("d")})),
              HasSubstr("no reply from d"));
}

TEST(StartupDecision, OnlyTheLowestAddressChoosesTheFounders) {
  EXPECT_EQ(base::get<Adopt>(decide(at("a"), {1, 9}, {empty("b", 2), empty("c", 3)})).founders, kFounders);
  EXPECT_THAT(reason_of(decide(at("b"), {2, 9}, {empty("a", 1), empty("c", 3)})),
              HasSubstr("a has not chosen"));
  EXPECT_EQ(base::get<Adopt>(decide(at("b"), {2, 9}, {empty("a", 1, kFounders), empty("c", 3)})).founders,
            kFounders);
}

TEST(StartupDecision, AMachineThatHadAStoreIsNeverAFounder) {
  auto settings = at("a");
  settings.reset_command = "rm founded";
  const std::vector recorded{empty("b", 2, kFounders), empty("c", 3, kFounders)};
  EXPECT_THAT(reason_of(decide(settings, {1, 9}, {empty("b", 2), empty("c", 3)})), HasSubstr("`rm founded`"));
  EXPECT_THAT(reason_of(decide(settings, {1, 9}, recorded)), HasSubstr("`rm founded`"));
  EXPECT_THAT(reason_of(decide(settings, {1, 9, kFounders}, recorded)), HasSubstr("`rm founded`"));
  // With a new directory, it lets the other founders finish, and joins them.
  EXPECT_EQ(base::get<Adopt>(decide(settings, {7, 9}, recorded)).founders, kFounders);
  EXPECT_EQ(base::get<Join>(decide(settings, {7, 9}, {running("b", kCluster, "leader"), silent("c")})).leader,
            "b");
}

TEST(StartupDecision, FoundersMustAgreeOnTheAdministrator) {
  auto settings = at("a");
  settings.administrator = "alice";
  EXPECT_THAT(reason_of(decide(settings, {1, 9}, {empty("b", 2), empty("c", 3)})),
              HasSubstr("--administrator"));
  EXPECT_NE(cluster_id(settings.founding_terms(), kFounders), kCluster);
}

TEST(StartupDecision, FoundsOnlyWhenAllHaveRecordedTheFounders) {
  const Record record{1, 9, kFounders};
  EXPECT_THAT(reason_of(decide(at("a"), record, {empty("b", 2, kFounders), empty("c", 3)})),
              HasSubstr("c has not recorded"));
  EXPECT_EQ(
      base::get<Found>(decide(at("a"), record, {empty("b", 2, kFounders), empty("c", 3, kFounders)})).id,
      base::NodeId(2));
}

TEST(StartupDecision, ALateFounderTakesItsIdInTheRunningCluster) {
  const auto decision =
      decide(at("c"), {3, 9, kFounders}, {running("a", kCluster, "candidate"), silent("b")}, true);
  EXPECT_EQ(base::get<Found>(decision).id, base::NodeId(3));
}

TEST(StartupDecision, ANewDirectoryNeverTakesAFoundersId) {
  const Record record{33, 9, kFounders};
  EXPECT_THAT(reason_of(decide(at("c"), record, {empty("a", 1, kFounders), empty("b", 2, kFounders)})),
              HasSubstr("an earlier data directory"));
  EXPECT_EQ(base::get<Join>(decide(at("c"), record, {running("a", kCluster, "leader"), silent("b")})).leader,
            "a");
}

TEST(StartupDecision, OneSurvivingRecordPreventsASecondFounding) {
  EXPECT_EQ(base::get<Adopt>(decide(at("a"), {11, 9}, {empty("b", 22), empty("c", 3, kFounders)})).founders,
            kFounders);
}

TEST(StartupDecision, JoinsTheLeaderOfTheHighestTermAndWaitsWithoutOne) {
  EXPECT_EQ(base::get<Join>(decide(
                at("c"), {3, 9}, {running("a", kCluster, "leader", 4), running("b", kCluster, "leader", 5)})),
            (Join{"b", 5, kCluster}));
  EXPECT_THAT(reason_of(decide(at("c"), {3, 9}, {running("a", kCluster, "candidate"), empty("b", 2)})),
              HasSubstr("joining needs a majority"));
}

TEST(StartupDecision, DoesNotJoinUnderAnotherAddressThanItsListedOne) {
  const auto decision =
      decide(at("d"), {3, 9}, {running("a", kCluster, "leader"), silent("b"), empty("c", 3)});
  EXPECT_THAT(reason_of(decision), HasSubstr("set --advertise c"));
}

TEST(StartupDecision, RefusesToChooseBetweenClusters) {
  const auto decision =
      decide(at("c"), {3, 9}, {running("a", kCluster, "leader"), running("b", base::ClusterId(7), "leader")});
  EXPECT_THAT(reason_of(decision), HasSubstr("different clusters"));
}

TEST(StartupDecision, NeedsEqualListsOfDistinctServers) {
  const std::vector answers{empty("b", 2), empty("c", 3)};
  EXPECT_THAT(reason_of(decide({"other", {"a", "b", "c"}, "a"}, {1, 9}, answers)),
              HasSubstr("b has another"));
  EXPECT_THAT(reason_of(decide({"lockd", {"a", "b"}, "a"}, {1, 9}, {answers[0]})),
              HasSubstr("b has another"));
  EXPECT_TRUE(base::holds_alternative<Adopt>(decide({"lockd", {"c", "b", "a"}, "a"}, {1, 9}, answers)));
  EXPECT_THAT(reason_of(decide(at("a"), {2, 9}, answers)), HasSubstr("a and b are the same server"));
}

TEST(StartupDecision, AServerThatIsNotListedOnlyJoins) {
  EXPECT_THAT(reason_of(decide(at("d"), {4, 9}, {empty("a", 1), empty("b", 2), empty("c", 3)})),
              HasSubstr("--members does not list it"));
}

Answer named(Answer answer, const char* name) {
  answer.health->cluster_name = name;
  return answer;
}

TEST(StartupDecision, JoinsNoClusterWithAnotherName) {
  auto settings = at("a");
  const auto foreign = named(running("c", base::ClusterId(5), "leader"), "staging");
  EXPECT_EQ(base::get<Join>(decide(settings, {1, 9}, {silent("b"), foreign})).leader, "c");
  settings.explicit_name = "prod";
  EXPECT_THAT(reason_of(decide(settings, {1, 9}, {empty("b", 2), foreign})),
              HasSubstr("'staging', not to 'prod'"));
  EXPECT_EQ(base::get<Join>(decide(settings, {1, 9}, {running("b", kCluster, "leader"), foreign})).leader,
            "b");
}

TEST(StartupDecision, AnUnlistedLeaderCountsOnlyWhileAListedServerReportsItsCluster) {
  const auto leader = running("d", kCluster, "leader");
  EXPECT_EQ(
      base::get<Join>(decide(at("a"), {1, 9}, {running("b", kCluster, "follower"), silent("c"), leader}))
          .leader,
      "d");
  EXPECT_THAT(reason_of(decide(at("a"), {1, 9}, {silent("b"), silent("c"), leader})),
              HasSubstr("no reply from"));
}

TEST(StartupDecision, AServerWithOutdatedDataJoinsOnlyItsClusterAndPreventsAFounding) {
  const Record record{.directory = 1, .cluster = kCluster};
  EXPECT_THAT(reason_of(decide(at("a"), record, {empty("b", 2), empty("c", 3)})), HasSubstr("former data"));
  const auto foreign = running("c", base::ClusterId(5), "leader");
  EXPECT_THAT(reason_of(decide(at("a"), record, {silent("b"), foreign})), HasSubstr("former data"));
  EXPECT_EQ(base::get<Join>(decide(at("a"), record, {running("b", kCluster, "leader"), foreign})).leader,
            "b");
  auto outdated = empty("b", 2);
  outdated.health->empty->cluster = kCluster;
  EXPECT_THAT(reason_of(decide(at("a"), {1, 9}, {outdated, empty("c", 3)})), HasSubstr("no new cluster"));
}

TEST(StartupDecision, ACopyOfAFoundersRecordJoinsOnceThatFounderMayHaveRun) {
  const Record record{1, 9, kFounders};
  auto leader = running("b", kCluster, "leader");
  EXPECT_TRUE(base::holds_alternative<Join>(decide(at("a"), record, {leader, silent("c")})));
  auto its_follower = running("b", kCluster, "follower");
  its_follower.health->leader = 2;
  EXPECT_THAT(reason_of(decide(at("a"), record, {its_follower, silent("c")})),
              HasSubstr("no leader replies"));
}

// A restarted server has applied nothing, so only its term shows that the cluster has run.
TEST(StartupDecision, ARestartedFounderKeepsItsIdOnlyIfEveryOtherOneIsBeforeItsFirstElection) {
  const Record record{1, 9, kFounders};
  const auto fresh = running("b", kCluster, "follower", 0), restarted = running("b", kCluster, "follower", 1);
  EXPECT_EQ(base::get<Found>(decide(at("a"), record, {fresh, empty("c", 3)})).id, base::NodeId(2));
  EXPECT_THAT(reason_of(decide(at("a"), record, {restarted, empty("c", 3)})), HasSubstr("no leader replies"));
  EXPECT_THAT(reason_of(decide(at("a"), record, {fresh, silent("c")})), HasSubstr("no leader replies"));
}

TEST(StartupDecision, ASlowFounderThatHasSeenAllServersEmptyKeepsItsIdUnlessItWasRemoved) {
  const Record record{1, 9, kFounders};
  auto leader = running("b", kCluster, "leader");
  EXPECT_EQ(base::get<Found>(decide(at("a"), record, {leader, silent("c")}, true)).id, base::NodeId(2));
  leader.health->members = {"b", "c"};
  EXPECT_TRUE(base::holds_alternative<Join>(decide(at("a"), record, {leader, silent("c")}, true)));
}

TEST(StartupDecision, JoinsNeitherOfTwoClones) {
  auto clone = running("c", kCluster, "leader");
  clone.health->process = 4;
  EXPECT_THAT(reason_of(decide(at("a"), {1, 9}, {running("b", kCluster, "leader"), clone})),
              HasSubstr("copies"));
}

TEST(StartupDecision, DoesNotJoinASingleServerWhileItsListedMemberAddressIsSilent) {
  auto clone = running("b", kCluster, "leader");
  clone.health->members = {"a"};
  EXPECT_THAT(reason_of(decide(at("c"), {3, 9}, {silent("a"), clone})), HasSubstr("may be its clone"));
}

TEST(StartupRecord, ACopyAtAnotherAddressGetsItsOwnNumbers) {
  const auto image = resume({}, "a", 1, 2);
  EXPECT_EQ(resume(image, "a", 3, 4), (Record{.directory = 1, .incarnation = 4, .address = "a"}));
  EXPECT_EQ(resume(image, "b", 3, 4).directory, 3U);
  // A startup file may lack the address.
  EXPECT_EQ(resume({1, 9, kFounders}, "a", 3, 4).directory, 1U);
}

}  // namespace
}  // namespace startup
