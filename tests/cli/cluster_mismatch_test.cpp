// One of three servers has founded a cluster of its own by mistake, so one list of endpoints names two
// clusters.
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <optional>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {
namespace {

using testing::HasSubstr;

class TwoClusters : public testing::Test {
 protected:
  static std::string at(int server) {
    return testing_net::own_loopback_address() + ":" + std::to_string(7500 + server);
  }
  static std::vector<std::string> starting(int server, const std::string& members) {
    return {"--data", data(server), "--listen", at(server), "--members", members};
  }
  static std::string data(int server) { return world::folder() + "/two-clusters-" + std::to_string(server); }
  world::Outcome ctl(const std::string& endpoints, std::vector<std::string> arguments,
                     const world::Environment& environment = {}) {
    arguments.insert(arguments.begin(), {world::lockctl(), "--endpoints", endpoints});
    return world::Running(arguments, environment, world::folder()).wait();
  }
  ~TwoClusters() override {
    for (const int server : {1, 2, 3, 4}) std::filesystem::remove_all(data(server));
  }

  void SetUp() override {
    {
      Program founder{starting(3, all_)};
      for (auto* server : {&one_, &two_, &founder})
        ASSERT_TRUE(server->says("serving on")) << server->output();
    }
    std::filesystem::remove_all(data(3));
    three_.emplace(starting(3, at(3)));
  }

  const std::string all_ = at(1) + "," + at(2) + "," + at(3);
  Program one_{starting(1, all_)}, two_{starting(2, all_)};
  std::optional<Program> three_;
};

TEST_F(TwoClusters, AreShownApartAndNeverGrantOneLockTwice) {
  ASSERT_TRUE(three_->says("leader of term")) << three_->output();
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
  Program four{starting(4, at(4))};
  ASSERT_TRUE(four.says("leader of term")) << four.output();
  const auto none = ctl(at(3) + "," + at(4), {"acquire", "-n", "y"});
  EXPECT_EQ(none.code, 123) << none.err;
  EXPECT_EQ(ctl(at(3), {"acquire", "-n", "x"}).code, 0) << "the other cluster has never been asked for it";
  one_.signal(SIGKILL);
  two_.signal(SIGKILL);
  const auto out_of_reach = ctl(all_, {"acquire", "-n", "z"});
  EXPECT_EQ(out_of_reach.code, 123) << out_of_reach.err;
  EXPECT_THAT(out_of_reach.err, HasSubstr("only the endpoint " + at(3) + " replies"));
}

}  // namespace
}  // namespace lockd_test
