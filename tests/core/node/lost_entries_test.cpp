// A member returns without entries that it had acknowledged, as from an older copy of its folder.
#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

struct LostEntries : testing::Test {
  Servers servers{3};

  LostEntries() {
    servers.elect(1);
    write();
  }
  void write() {
    servers.open(1);
    servers.run(200ms);
  }
  std::size_t reports() {
    std::size_t found = 0;
    for (const auto& note : servers.at(1).notes) found += base::holds_alternative<node::PeerForgot>(note);
    return found;
  }
  lock::Reply move_second() {
    lock::ChangeMembers change;
    change.addresses.push_back({base::NodeId(2), "elsewhere:1"});
    const auto ticket = servers.submit(1, lock::Admin(change));
    servers.run(200ms);
    return servers.replies(1, ticket).at(0);
  }
};

TEST_F(LostEntries, AreReportedAndPreventAChangeOfAddress) {
  const auto before = servers.disk_of(2);
  write();
  servers.restart(2, before);
  servers.run(200ms);
  EXPECT_EQ(reports(), 1u);
  EXPECT_TRUE(is<lock::Refused>(move_second()));
}

TEST_F(LostEntries, AreNotReportedAfterARestartWithTheSameFolder) {
  write();
  servers.restart(2, servers.disk_of(2));
  write();
  EXPECT_EQ(reports(), 0u);
  EXPECT_TRUE(is<lock::MembersChanged>(move_second()));
}

TEST_F(LostEntries, KeepTheServerFromVotingAfterTheLeaderHasFailed) {
  const auto before = servers.disk_of(2);
  servers.isolate(3);
  write();
  servers.restart(2, before);
  servers.run(200ms);
  EXPECT_TRUE(servers.at(2).node.raft().is_outdated());
  servers.heal();
  servers.isolate(1);
  servers.run(5s);
  for (const std::uint64_t id : {2U, 3U}) EXPECT_FALSE(servers.at(id).node.raft().is_leader());
}

TEST(LostEntriesThatAreNotCommitted, AreProvedByTheLeader) {
  Servers servers(5);
  for (std::uint64_t id = 1; id <= 5; ++id)
    servers.announce(id, node::Announcement{base::kLevelNewest, true, ""});
  servers.elect(1);
  servers.run(200ms);
  const auto before = servers.disk_of(2);
  for (const std::uint64_t id : {3U, 4U, 5U}) servers.isolate(id);
  servers.submit(1, lock::Command(lock::OpenSession{}));
  servers.settle();
  servers.restart(2, before);
  servers.run(200ms);
  EXPECT_TRUE(servers.at(2).node.raft().is_outdated());
}

}  // namespace
}  // namespace node_test
