// Whether a server with replicas of several groups is caught up.
#include "core/wire/peer/codec.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

struct GroupReadiness : RemoteGroup {
  GroupReadiness() { add_group(); }

  lock::Health health(std::uint64_t server) {
    return base::get<lock::Health>(reply_to(server, lock::Query(lock::GetHealth{})));
  }
  void drop_group_frames_to(std::set<std::uint64_t> servers) {
    cluster.is_lost = [servers = std::move(servers)](NodeId to, const std::string& frame) {
      const auto type = wire::type_of_frame(frame);
      return servers.contains(to.value) && (type == wire::FrameType::group || type == wire::FrameType::alive);
    };
  }
  void place(std::vector<NodeId> servers) {
    expect<lock::MapChanged>(
        lock::Admin(lock::ChangeMap{lock::PlaceReplicas{GroupId(1), std::move(servers)}}));
  }
  // Server 5 starts again, catches up with the first group, and finds a replica that gets no messages.
  void start_fifth_with_a_new_replica() {
    drop_group_frames_to({5});
    place({NodeId(1), NodeId(2), NodeId(5)});
    cluster.servers.at(4) = std::make_unique<TestServer>(cluster, 5);
    for (std::uint64_t id = 1; id <= 5; ++id) cluster.announce(id, base::kLevelNewest);
    cluster.elect(2);
    cluster.run(1s);
    ASSERT_TRUE(cluster.at(5).host->node().catch_up().is_caught_up());
  }
  void expect_all_caught_up_for(base::Duration length) {
    for (const auto end = cluster.now + length; cluster.now < end; cluster.run(10ms)) {
      for (const auto& server : cluster.servers)
        ASSERT_EQ(server->host->node().catch_up().server_waits_for(), "") << "server " << server->id.value;
    }
  }
};

TEST_F(GroupReadiness, TheSmallestGroupDecidesHowManyServersMayFail) {
  EXPECT_EQ(health(1).can_lose, 1u);
  isolate(5);
  cluster.run(1s);
  EXPECT_EQ(health(1).can_lose, 1u);
  cluster.cut.clear();
  isolate(3);
  cluster.run(1s);
  EXPECT_EQ(health(1).can_lose, 0u);
  EXPECT_EQ(health(1).caught_up, true);
}

TEST_F(GroupReadiness, AGroupWithoutAMajorityAndItsElectionMakeNoServerUnready) {
  drop_group_frames_to({1, 2, 3});
  expect_all_caught_up_for(7s);
  ASSERT_EQ(cluster.at(2).host->replica(GroupId(1))->status().leader, std::nullopt);
  cluster.is_lost = {};
  expect_all_caught_up_for(2s);
  EXPECT_NE(cluster.at(2).host->replica(GroupId(1))->status().leader, std::nullopt);
}

TEST_F(GroupReadiness, AQuiescentGroupThatMovesMakesNoServerUnready) {
  expect_all_caught_up_for(7s);
  ASSERT_TRUE(cluster.at(2).host->replica(GroupId(1))->status().is_quiescent);
  place({NodeId(2), NodeId(4), NodeId(5)});
  expect_all_caught_up_for(3s);
  EXPECT_TRUE(machine(1, 0).map().groups.at(GroupId(1)).is_placed);
}

TEST_F(GroupReadiness, AStartingServerWaitsForItsReplicas) {
  start_fifth_with_a_new_replica();
  EXPECT_EQ(health(5).waiting_for, "group 1 has no leader");
  cluster.is_lost = {};
  cluster.run(2s);
  EXPECT_EQ(health(5).caught_up, true);
}

TEST_F(GroupReadiness, AStartingServerStopsWaitingForAGroupWithoutALeader) {
  start_fifth_with_a_new_replica();
  cluster.run(Tuning().steady_after - 2s);
  EXPECT_EQ(health(5).caught_up, false);
  cluster.run(2s);
  EXPECT_EQ(health(5).caught_up, true);
}

TEST_F(GroupReadiness, AFullMajorityOfAnotherGroupIsReportedByItsLeader) {
  cluster.run(3s);
  ASSERT_TRUE(cluster.at(2).host->replica(GroupId(1))->status().is_quiescent);
  cluster.at(2).host->disk_room(0);
  cluster.at(3).host->disk_room(0);
  cluster.run(1s);
  EXPECT_EQ(health(1).state->cause, lock::Cause::majority_full);
  EXPECT_THAT(health(1).state->reason, testing::StartsWith("group 1: "));
  EXPECT_EQ(health(5).state->cause, lock::Cause::healthy);
  cluster.run(5s);
  cluster.at(2).host->disk_room(1u << 30);
  cluster.run(1s);
  EXPECT_EQ(health(1).state->cause, lock::Cause::healthy);
}

TEST_F(GroupReadiness, AnotherGroupThatCommitsNothingIsReportedByItsLeader) {
  cluster.is_lost = [](NodeId, const std::string& frame) {
    if (wire::type_of_frame(frame) != wire::FrameType::group) return false;
    const auto inner = wire::out_of_group(std::string_view(frame).substr(wire::kHeaderBytes)).value();
    const auto message = wire::decode_message(inner.message, wire::level_of_frame(frame)).value();
    return base::holds_alternative<raft::Append>(message);
  };
  begin(1, lock::Command(lock::OpenSession{.ttl = 60s, .who = "test", .near = "n"}));
  cluster.run(6s);
  EXPECT_EQ(health(1).state->cause, lock::Cause::group_stalled);
}

TEST_F(GroupReadiness, AServerThatIsCutOffFromTheLeaderOfAnotherGroupIsOutOfService) {
  reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  cluster.run(1s);
  take("n");
  cluster.cut.insert({{2, 3}, {3, 2}});
  cluster.run(5s);
  EXPECT_EQ(health(3).state->service(), lock::Service::none);
  EXPECT_THAT(health(3).state->reason, testing::HasSubstr("group 1: the other servers have a leader"));
  EXPECT_EQ(health(2).state->cause, lock::Cause::healthy);
  heal();
  EXPECT_EQ(health(3).state->cause, lock::Cause::healthy);
}

}  // namespace
}  // namespace host
