#include "core/peers/version_check.hpp"

#include <gtest/gtest.h>

namespace peers {
namespace {

const VersionCheck kCheck(base::ClusterId(7), base::NodeId(2));

TEST(VersionCheck, AcceptsAHelloOnlyFromThePeerInThisCluster) {
  const auto sender = [](std::uint64_t cluster, std::uint64_t node) {
    return kCheck.sender_of({.cluster = base::ClusterId(cluster), .node = base::NodeId(node), .version = {}});
  };
  EXPECT_EQ(sender(7, 2), VersionCheck::Sender::peer);
  EXPECT_EQ(sender(7, 3), VersionCheck::Sender::other);
  EXPECT_EQ(sender(8, 2), VersionCheck::Sender::other);
  EXPECT_EQ(sender(0, 0), VersionCheck::Sender::anonymous);
}

TEST(VersionCheck, IdentifiesAnAnonymousServerByItsHealth) {
  const auto hello = [](std::uint64_t cluster, std::uint64_t node) {
    lock::Health health;
    health.cluster = cluster;
    health.node = node;
    health.version = "0.1.0";
    return kCheck.hello_from(health);
  };
  ASSERT_TRUE(hello(7, 2));
  EXPECT_EQ(hello(7, 2)->newest, base::kLevelFirst);
  EXPECT_EQ(hello(7, 2)->version, "0.1.0");
  EXPECT_FALSE(hello(7, 3));
  EXPECT_FALSE(hello(8, 2));
  EXPECT_FALSE(kCheck.hello_from(lock::NotLeader{}));
}

}  // namespace
}  // namespace peers
