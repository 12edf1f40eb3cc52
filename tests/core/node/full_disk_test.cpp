// The leader says in the log whose disks are full, once no majority has space.
#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

class Disks : public testing::Test {
 protected:
  Disks() {
    servers.elect(1);
    for (const std::uint64_t id : {1, 2, 3})
      servers.announce(id, node::Announcement{base::kLevelNewest, false, ""});
    servers.run(1s);
  }
  void has_room(std::uint64_t id, std::uint64_t bytes) {
    servers.at(id).inputs.push_back(node::DiskSpace{bytes});
    servers.run(1s);
  }
  std::vector<base::NodeId> full(std::uint64_t id) { return servers.at(id).node.machine().full_disks(); }

  Servers servers{3};
  const std::uint64_t needed = node::SnapshotPolicy().spare_bytes;
};

TEST_F(Disks, OfAFullMajorityAreKnownToEveryReplicaUntilOneHasSpace) {
  const std::vector<base::NodeId> followers{base::NodeId(2), base::NodeId(3)};
  has_room(2, needed - 1);
  EXPECT_TRUE(full(1).empty());
  has_room(3, 0);
  for (std::uint64_t id = 1; id <= 3; ++id) EXPECT_EQ(full(id), followers);
  has_room(2, needed + needed / 8);
  EXPECT_EQ(full(3), followers) << "some more than was missing";
  has_room(2, needed * 2);
  for (std::uint64_t id = 1; id <= 3; ++id) EXPECT_TRUE(full(id).empty());
}

TEST_F(Disks, ThatAreFullDoNotLeadWhileAnotherHasSpace) {
  has_room(2, 0);
  has_room(1, 0);
  ASSERT_TRUE(servers.at(3).node.raft().is_leader());
  const auto reply = servers.ask(3, lock::Admin(lock::TransferLeadership{base::NodeId(1)}));
  EXPECT_EQ(base::get<lock::Refused>(reply).code, lock::Code::server_disk_full);
}

TEST_F(Disks, StayFullForANewLeaderThatHasNotHeardOfThem) {
  has_room(2, 0);
  has_room(3, 0);
  has_room(1, 0);
  servers.isolate(1);
  servers.elect(3);
  servers.run(1s);
  EXPECT_EQ(full(3).size(), 3u);
}

TEST_F(Disks, OfServersThatAreGoneGiveNoMajoritySpace) {
  has_room(2, 0);
  servers.isolate(3);
  servers.run(5s);
  EXPECT_TRUE(full(1).empty());
  servers.run(6s);
  EXPECT_EQ(full(1).size(), 1u);
  servers.heal();
  servers.run(1s);
  EXPECT_TRUE(full(1).empty()) << "it has come back";
}

TEST_F(Disks, NeedMoreSpaceForALargerState) {
  has_room(2, needed + 1'000);
  has_room(3, needed + 1'000);
  EXPECT_TRUE(full(1).empty());
  const auto session = servers.open(1);
  for (std::uint64_t i = 1; i <= 20; ++i)
    servers.ask(1, set_status(session, i, "record-" + std::to_string(i), std::string(100, 'x')));
  servers.run(1s);
  EXPECT_EQ(full(1).size(), 2u);
}

}  // namespace
}  // namespace node_test
