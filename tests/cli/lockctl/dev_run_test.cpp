// Tests that `lockctl dev run` gives its command a cluster, and leaves nothing behind.
#include <csignal>

#include "tests/cli/lockctl/local_cluster.hpp"

namespace dev_cluster_test {
namespace {

class TemporaryLocalCluster : public LocalCluster {
 protected:
  TemporaryLocalCluster() { std::filesystem::create_directory(temporary_); }

  world::Running dev_run(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {world::lockctl(), "dev", "run", "--servers", "1"});
    const world::Environment environment{{"TMPDIR", temporary_.string()},
                                         {"PATH", LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"))}};
    return {arguments, environment, (directory_ / "project").string()};
  }
  // Finds every process that has inherited the variable.
  bool is_nothing_left() const {
    return std::filesystem::is_empty(temporary_) &&
           in(".", "grep -lzsx TMPDIR=" + temporary_.string() + " /proc/[0-9]*/environ").out.empty();
  }

  const std::filesystem::path temporary_ = directory_ / "temporary";
};

TEST_F(TemporaryLocalCluster, TheCommandGetsItsAddressesAndDecidesTheExitCode) {
  does("project", "lockctl dev up --servers 1; lockctl acquire -t 1h deploy");
  const auto end = dev_run({"--http", "--redis", "--faults", "--", "sh", "-ec", R"(
      lockctl run -n deploy -- true
      curl -fs -o /dev/null $LOCKD_HTTP_URL/health
      redis-cli -u $LOCKD_REDIS_URL ping
      lockctl -q dev add
      lockctl -q dev partition clients
      lockctl -q dev pause 1
      setsid sleep 100 &
      exit 7)"})
                       .wait();
  EXPECT_EQ(end.code, 7);
  EXPECT_EQ(end.out, "PONG\n");
  EXPECT_EQ(end.err, "");
  EXPECT_TRUE(is_nothing_left());
  EXPECT_EQ(in("project", "lockctl acquire -n deploy").code, 124);
}

TEST_F(TemporaryLocalCluster, TakesFlagsForTheServersAndTls) {
  const auto end =
      dev_run({"--tls", "--", "-v", "--", "sh", "-ec", "lockctl run logged -- true; lockctl dev logs"})
          .wait();
  EXPECT_EQ(end.code, 0) << end.err;
  EXPECT_THAT(end.out, testing::HasSubstr("logged"));
  EXPECT_EQ(dev_run({"echo", "--http"}).wait().out, "--http\n");
}

TEST_F(TemporaryLocalCluster, NothingIsLeftAfterAFailure) {
  EXPECT_EQ(dev_run({"--", "./missing"}).wait().code, 127);
  EXPECT_EQ(dev_run({"--", "--heartbeet", "--", "true"}).wait().code, 125);
  EXPECT_EQ(dev_run({"--", "-v"}).wait().code, 125);
  EXPECT_EQ(dev_run({"--", "lockctl", "dev", "down"}).wait().code, 0);
  EXPECT_TRUE(is_nothing_left());
}

TEST_F(TemporaryLocalCluster, NothingIsLeftAfterASignal) {
  for (const int signal : {SIGINT, SIGTERM, SIGKILL}) {
    auto run = dev_run({"--faults", "--", "sh", "-c", "setsid sleep 100 & echo ready; exec sleep 100"});
    ASSERT_TRUE(world::eventually([&] { return !run.out().empty(); })) << run.err();
    run.signal(signal);
    EXPECT_NE(run.wait().code, 0);
    EXPECT_TRUE(signal == SIGKILL ? world::eventually([&] { return is_nothing_left(); }) : is_nothing_left())
        << signal;
  }
}

TEST_F(TemporaryLocalCluster, NothingIsLeftAfterSigkillDuringTheStart) {
  auto run = dev_run({"--faults", "--", "sleep", "100"});
  ASSERT_TRUE(world::eventually([&] { return !std::filesystem::is_empty(temporary_); }));
  run.signal(SIGKILL);
  EXPECT_TRUE(world::eventually([&] { return is_nothing_left(); }));
}

}  // namespace
}  // namespace dev_cluster_test
