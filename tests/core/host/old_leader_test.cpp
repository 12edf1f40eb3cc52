// Requests that the leader, a server of an older release, cannot decode.
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

// Server 1 leads and supports only level 2. The other servers are new.
struct OldLeader : RemoteGroup {
  OldLeader()
      : RemoteGroup([](node::Config& config) {
          if (config.raft.self == NodeId(1)) config.newest_level = base::kLevelSecond;
        }) {}

  lock::Command add_to_pool(const std::string& pool) {
    return sequenced(open_near(2, pool), 1, lock::ChangePool{pool, lock::PoolAction::add, {"one"}});
  }
  static lock::Reply level_refusal() {
    return refusal(lock::Code::cluster_level_too_low, base::kLevelThird, base::kLevelSecond);
  }
};

TEST_F(OldLeader, AFollowerRefusesWhatItCannotForward) {
  EXPECT_EQ(reply_to(2, add_to_pool("rigs")), level_refusal());
  EXPECT_EQ(reply_to(2, lock::Admin(lock::EndGracePeriod{})), level_refusal());
}

TEST_F(OldLeader, AFollowerDoesNotRedirectTheClientToIt) {
  cluster.at(2).host->client_frame(ConnectionId(100), TestCluster::request(1, add_to_pool("rigs")), by);
  cluster.run(100ms);
  EXPECT_EQ(replies_of(2, 0), std::vector{level_refusal()});
}

TEST_F(OldLeader, AServerRefusesWithOrWithoutAReplicaOfTheGroup) {
  add_group();
  ASSERT_EQ(cluster.at(4).host->replica(GroupId(1)), nullptr);
  for (const std::uint64_t server : {2, 4}) {
    for (const char* pool : {"gpus", "rigs"})
      EXPECT_EQ(reply_to(server, add_to_pool(pool)), level_refusal()) << server << " " << pool;
    EXPECT_EQ(reply_to(server, lock::Query(lock::List{"", "", false, lock::NameKind::jobs})),
              level_refusal());
  }
}

TEST_F(OldLeader, AFollowerThatCannotConfirmTheLevelDoesNotRefuse) {
  const auto request = add_to_pool("rigs");
  isolate(2);
  EXPECT_THAT(reply_to(2, request), is_a<lock::NotLeader>());
}

}  // namespace
}  // namespace host
