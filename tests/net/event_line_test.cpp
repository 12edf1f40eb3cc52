// Tests the log messages for a node's events.
#include "net/server/event_line.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/api/group_map.hpp"

namespace net {
namespace {

TEST(EventLine, NamesServersAndNotTheirReplicas) {
  const base::GroupId group(1);
  const base::NodeId replica(lock::kServerNumbers + 2);
  raft::Configuration configuration;
  configuration.members.emplace_back().id = replica;
  configuration.members.back().suffrage = raft::Suffrage::voter;
  EXPECT_EQ(to_line(group, node::Reconfigured{configuration}), "members: voter 2");
  EXPECT_THAT(to_line(group, node::PeerForgot{replica}), testing::HasSubstr("`lockctl members remove 2`"));
  EXPECT_THAT(to_line(group, node::DisksFull{{replica}}), testing::StartsWith("the disk of server 2 "));
}

TEST(EventLine, OnlyFaultsThatAnOperatorMustFixNeedAction) {
  const base::NodeId server(2);
  for (const auto& note :
       std::vector<node::Note>{node::PeerForgot{server}, node::PeerTooOld{}, node::MessageTooLarge{},
                               node::Halted{}, node::DiskStalled{}, node::DisksFull{{server}}})
    EXPECT_TRUE(needs_action(note)) << to_line({}, note);
  for (const auto& note : std::vector<node::Note>{node::DisksFull{}, node::DiskResumed{},
                                                  node::BecameLeader{}, node::LevelChanged{}})
    EXPECT_FALSE(needs_action(note)) << to_line({}, note);
}

}  // namespace
}  // namespace net
