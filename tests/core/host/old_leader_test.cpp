// Requests that the leader, a server of an older release, cannot decode.
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

// Server 1 leads and lacks the newest level. Levels 3 and 4 stand for any two that differ in their requests.
struct OldLeader : RemoteGroup {
  OldLeader()
      : RemoteGroup([](node::Config& config) {
          config.level_min = base::kLevelThird;
          if (config.raft.self == NodeId(1)) config.newest_level = base::kLevelThird;
        }) {}

  lock::Command pause(const std::string& job) {
    return sequenced(open_near(2, job), 1, lock::PauseJob{job, {}, {}});
  }
  static lock::Reply level_refusal() {
    return refusal(lock::Code::cluster_level_too_low, base::kLevelFourth, base::kLevelThird);
  }
};

TEST_F(OldLeader, AFollowerRefusesWhatItCannotForward) {
  EXPECT_EQ(reply_to(2, pause("report")), level_refusal());
}

TEST_F(OldLeader, AFollowerDoesNotRedirectTheClientToIt) {
  cluster.at(2).host->client_frame(ConnectionId(100), TestCluster::request(1, pause("report")), by);
  cluster.run(100ms);
  EXPECT_EQ(replies_of(2, 0), std::vector{level_refusal()});
}

TEST_F(OldLeader, AServerRefusesWithOrWithoutAReplicaOfTheGroup) {
  add_group();
  ASSERT_EQ(cluster.at(4).host->replica(GroupId(1)), nullptr);
  for (const std::uint64_t server : {2, 4}) {
    for (const char* job : {"backup", "report"})
      EXPECT_EQ(reply_to(server, pause(job)), level_refusal()) << server << " " << job;
  }
  EXPECT_EQ(reply_to(4, lock::Query(lock::GetEntries{"report", lock::Token(1)})), level_refusal());
}

TEST_F(OldLeader, AFollowerThatCannotConfirmTheLevelDoesNotRefuse) {
  const auto request = pause("report");
  isolate(2);
  EXPECT_THAT(reply_to(2, request), is_a<lock::NotLeader>());
}

}  // namespace
}  // namespace host
