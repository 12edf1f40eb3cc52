// One of three servers has founded a cluster of its own by mistake, so one list of endpoints names two
// clusters.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/servers.hpp"

namespace lockd_test {
namespace {

using testing::HasSubstr;

class TwoClusters : public testing::Test, protected Servers {
 protected:
  world::Outcome ctl(const std::string& endpoints, std::vector<std::string> arguments,
                     const world::Environment& environment = {}) {
    arguments.insert(arguments.begin(), {world::lockctl(), "--endpoints", endpoints});
    return world::Running(arguments, environment, world::folder()).wait();
  }

  void SetUp() override {
    for (const int server : {1, 2, 3}) start(server);
    for (const int server : {1, 2, 3}) ASSERT_TRUE(logs(server, "serving on"));
    lose_volume(3);
    start(3, {"--members", at(3)});
  }

  const std::string all_ = list();
};

TEST_F(TwoClusters, AreShownApartAndNeverGrantOneLockTwice) {
  ASSERT_TRUE(logs(3, "leader of term"));
  ASSERT_TRUE(world::eventually([&] { return ctl(at(1) + "," + at(2), {"status", "x"}).code <= 1; }));
  const auto health = ctl(all_, {"health"});
  EXPECT_EQ(health.code, 123) << health.out;
  EXPECT_THAT(health.out, HasSubstr("CLUSTER"));
  EXPECT_THAT(health.err, HasSubstr("the endpoints belong to 2 clusters"));
  EXPECT_THAT(health.err, HasSubstr(at(1) + ", " + at(2) + " to "));

  int grants = 0;
  // No leader is cached, so each command starts at a random endpoint.
  for (int i = 0; i < 20; ++i) {
    const auto end = ctl(all_, {"acquire", "-n", "-t", "1h", "x"}, {{"XDG_CACHE_HOME", "/dev/null"}});
    grants += end.code == 0 ? 1 : 0;
    EXPECT_TRUE(end.code == 0 || end.code == 124) << end.code << end.err;
  }
  EXPECT_EQ(grants, 1);
  // Neither server lists the other as a member.
  start(4, {"--members", at(4)});
  ASSERT_TRUE(logs(4, "leader of term"));
  const auto none = ctl(at(3) + "," + at(4), {"acquire", "-n", "y"});
  EXPECT_EQ(none.code, 123) << none.err;
  EXPECT_EQ(ctl(at(3), {"acquire", "-n", "x"}).code, 0) << "the other cluster has never been asked for it";
  kill(1);
  kill(2);
  const auto out_of_reach = ctl(all_, {"acquire", "-n", "z"});
  EXPECT_EQ(out_of_reach.code, 123) << out_of_reach.err;
  EXPECT_THAT(out_of_reach.err, HasSubstr("only the endpoint " + at(3) + " replies"));
}

}  // namespace
}  // namespace lockd_test
