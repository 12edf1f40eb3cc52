// What real servers and their clients report across a stop of the cluster.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/servers.hpp"

namespace lockd_test {
namespace {

class Outages : public testing::Test, protected Servers {
 protected:
  void SetUp() override { serve(); }
  void serve() {
    start(1, {"--members", at(1)});
    ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  }
  Arguments call(const Arguments& arguments) const {
    return Arguments{world::lockctl(), "--endpoints", at(1)} + arguments;
  }
  world::Outcome ctl(const Arguments& arguments) const {
    return world::Running(call(arguments), {}, directory()).wait();
  }
};

TEST_F(Outages, AServerThatIsRevertedToASnapshotRepeatsNoToken) {
  ASSERT_TRUE(reaches_newest_level(1));
  kill(1);
  std::filesystem::copy(data(1), data(2));
  serve();
  const auto before = std::stoull(ctl({"acquire", "-n", "db"}).out);
  lose_volume(1);
  std::filesystem::rename(data(2), data(1));
  serve();
  EXPECT_GT(std::stoull(ctl({"acquire", "-n", "db"}).out), before);
}

TEST_F(Outages, ABenchmarkCountsTheRequestsThatGetNoReply) {
  world::Running bench(
      call({"bench", "--workload", "status", "--clients", "2", "--warmup", "0s", "--secs", "3s"}), {},
      directory());
  ASSERT_TRUE(world::eventually([&] {
    return ctl({"ls", "bench/"}).out.find("running") != std::string::npos;
  }));
  kill(1);
  const auto end = bench.wait();
  EXPECT_EQ(end.code, 1);
  EXPECT_THAT(end.err, testing::HasSubstr("2 requests failed; last error: no reply"));
}

TEST_F(Outages, ABenchmarkReplacesNoFileOfTheUser) {
  std::ofstream(directory() + "/mine") << "text";
  for (const char* flag : {"--report", "--history"}) {
    const Arguments bench{"bench", "--workload", "mixed", "--warmup", "0s", "--secs", "200ms", flag};
    EXPECT_EQ(ctl(bench + Arguments{"mine"}).code, 2);
    EXPECT_EQ(world::read_file(directory() + "/mine"), "text");
    for (int round = 0; round < 2; ++round) EXPECT_EQ(ctl(bench + Arguments{flag + 2}).code, 0);
  }
}

}  // namespace
}  // namespace lockd_test
