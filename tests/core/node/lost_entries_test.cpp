// Members that come back without what they had acknowledged, as from an older copy of their folder.
#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

struct Forgetful : testing::Test {
  Servers servers{3};

  Forgetful() {
    servers.elect(1);
    write();
  }
  void write() {
    servers.open(1);
    servers.run(200ms);
  }
  std::size_t told() {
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

TEST_F(Forgetful, AreToldOfAndGetNoPlace) {
  const auto before = servers.disk_of(2);
  write();
  servers.restart(2, before);
  servers.run(200ms);
  EXPECT_EQ(told(), 1u);
  EXPECT_TRUE(is<lock::Refused>(move_second()));
}

TEST_F(Forgetful, AreNotThoseThatStartAnewWithTheirOwnFolder) {
  write();
  servers.restart(2, servers.disk_of(2));
  write();
  EXPECT_EQ(told(), 0u);
  EXPECT_TRUE(is<lock::MembersChanged>(move_second()));
}

}  // namespace
}  // namespace node_test
