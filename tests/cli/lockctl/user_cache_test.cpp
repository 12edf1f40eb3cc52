#include "cli/lockctl/cluster/user_cache.hpp"

#include <cstdlib>
#include <filesystem>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "net/dns/endpoint.hpp"
#include "tests/cli/lockctl_world.hpp"

namespace lockctl {
namespace {

class LastLeader : public testing::Test {
 protected:
  LastLeader() { ::setenv("XDG_CACHE_HOME", (world::folder() + "/" + world::fresh_name()).c_str(), 1); }
  ~LastLeader() override { ::unsetenv("XDG_CACHE_HOME"); }

  const std::vector<std::string> kHere{"a:1", "b:1", "c:1"};
  const std::vector<std::string> kElsewhere{"d:1", "e:1"};
};

TEST_F(LastLeader, IsKnownToTheNextCommandOfThatCluster) {
  EXPECT_EQ(last_leader(kHere), "");
  remember_leader(kHere, "b:1");
  remember_leader(kElsewhere, "e:1");
  EXPECT_EQ(last_leader(kHere), "b:1");
  EXPECT_EQ(last_leader(kElsewhere), "e:1");
}

TEST_F(LastLeader, IsTheLatest) {
  for (const auto* leader : {"b:1", "c:1", "b:1"}) remember_leader(kHere, leader);
  EXPECT_EQ(last_leader(kHere), "b:1");
}

TEST_F(LastLeader, IsOneOfTheServersThatWereNamed) {
  remember_leader(kHere, "d:1");
  EXPECT_EQ(last_leader(kElsewhere), "");
}

TEST_F(LastLeader, OfManyClustersIsForgottenOneDay) {
  remember_leader(kHere, "a:1");
  for (int i = 0; i < 40; ++i) remember_leader({"x:" + std::to_string(i), "y:1"}, "x:" + std::to_string(i));
  EXPECT_EQ(last_leader(kHere), "");
  EXPECT_EQ(last_leader({"x:39", "y:1"}), "x:39");
}

using LastLocations = LastLeader;

TEST_F(LastLocations, AreKnownToTheNextCommandOfThatClusterWithoutVersions) {
  const lock::KeyRange odd = lock::only("a,b\nc");
  remember_locations(kHere, {{odd, "b:1", 7}, {{"m", ""}, "c:1", 7}, {{"c", "d"}, "x:1", 7}});
  remember_locations(kElsewhere, {{{"", "m"}, "d:1", 3}});
  EXPECT_EQ(last_locations(kHere), (std::vector<lock::Location>{{odd, "b:1"}, {{"m", ""}, "c:1"}}));
  remember_locations(kHere, {});
  EXPECT_TRUE(last_locations(kHere).empty());
  EXPECT_EQ(last_locations(kElsewhere), (std::vector<lock::Location>{{{"", "m"}, "d:1"}}));
}

TEST_F(LastLocations, TakeThePlaceOfAFileThatIsNoneOfTheirs) {
  remember_leader(kHere, "a:1");
  const auto path = std::string(std::getenv("XDG_CACHE_HOME")) + "/lockd/ranges";
  ASSERT_EQ(::mkfifo(path.c_str(), 0644), 0);
  EXPECT_TRUE(last_locations(kHere).empty());
  remember_locations(kHere, {{{"m", ""}, "c:1"}});
  EXPECT_EQ(last_locations(kHere).size(), 1u);
  using std::filesystem::perms;
  EXPECT_EQ(std::filesystem::status(path).permissions(), perms::owner_read | perms::owner_write);
}

TEST_F(LastLeader, IsRememberedByACommand) {
  world::Environment environment;
  environment["XDG_CACHE_HOME"] = std::getenv("XDG_CACHE_HOME");
  EXPECT_EQ(world::ctl({"run", world::fresh_name(), "--", "true"}, environment).code, 0);
  const auto parsed = net::parse_endpoints(world::endpoints());
  std::vector<std::string> endpoints;
  for (const auto& each : parsed.value()) endpoints.push_back(to_string(each));
  EXPECT_NE(last_leader(endpoints), "");
}

}  // namespace
}  // namespace lockctl
