// Tests what `lockctl dev` prints, which settings its servers get, and that its commands can follow each
// other.
#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "tests/cli/lockctl/local_cluster.hpp"
#include "tests/cli/released.hpp"

namespace dev_cluster_test {
namespace {

class LocalSettings : public LocalCluster {
 protected:
  // Returns the command line of each server, one a line.
  std::string command_lines() const {
    return does("project", R"(for pid in $(lockctl -o json dev status | jq .pid); do
                                tr '\0' ' ' </proc/$pid/cmdline; echo
                              done)");
  }
  std::size_t servers_with(const std::string& text) const {
    std::istringstream lines(command_lines());
    std::size_t count = 0;
    for (std::string line; std::getline(lines, line);) count += line.find(text) != std::string::npos ? 1 : 0;
    return count;
  }
};

TEST_F(LocalSettings, UpPrintsWhatTheFlagsOfThisCallAskFor) {
  const auto all =
      nlohmann::json::parse(does("project", "lockctl -o json dev up --servers 1 --http --redis"));
  for (const auto& [flag, field] : {std::pair("", "endpoints"), {"--http", "http"}, {"--redis", "redis"}}) {
    const auto expected = all.at(field).get<std::string>() + "\n";
    EXPECT_EQ(does("project", std::string("lockctl dev up ") + flag), expected);
    EXPECT_EQ(does("project", std::string("lockctl dev endpoints ") + flag), expected);
  }
  fails("project", "lockctl dev up --faults", "was started without --faults");
  fails("project", "lockctl dev up --tls", "was started without --tls");
}

TEST_F(LocalSettings, StatusShowsEveryAddressAlsoOfAnAddedServer) {
  does("project", "lockctl dev up --servers 2 --http --redis; lockctl dev add");
  EXPECT_EQ(
      does("project", R"(lockctl -o json dev status | jq -r '.http + " " + .redis' | while read http redis; do
                                 lockctl dev status | grep -F "$http" | grep -qF "$redis"
                                 curl -fs -o /dev/null "$http/health"
                                 redis-cli -u "redis://$redis" ping
                               done)"),
      "PONG\nPONG\nPONG\n");
  does("project", "lockctl dev kill 1; curl -fs $(lockctl dev endpoints --http)/metrics");
}

TEST_F(LocalSettings, StatusSaysThatAServerIsPaused) {
  does("project", "lockctl dev up --servers 1; lockctl dev pause 1");
  EXPECT_THAT(in("project", "lockctl dev status").out, testing::HasSubstr(" paused "));
  EXPECT_EQ(does("project", "lockctl -o json dev status | jq -r .role"), "paused\n");
}

TEST_F(LocalSettings, LeaderWaitsForAnElectionOnlyWhileAMajorityRuns) {
  does("project",
       "lockctl dev up; lockctl dev pause leader; lockctl dev kill leader; lockctl dev kill follower");
  fails("project", "lockctl --timeout 1h dev kill leader", "too many servers are down, paused or cut off");
}

TEST_F(LocalSettings, OneServerStartsWithoutAMajority) {
  does("project", "lockctl dev up --servers 3; lockctl dev stop");
  EXPECT_THAT(in("project", "lockctl dev restart 1").err, testing::HasSubstr("may not catch up"));
  does("project", "lockctl dev restart 2; lockctl run a -- true");
}

TEST_F(LocalSettings, FlagsApplyToRestartedAndAddedServersFromAnyDirectory) {
  std::ofstream(directory_ / "project/src/lockd.toml") << "heartbeat = \"20ms\"\n";
  does("project/src", "lockctl dev up --dir .. --servers 2 -- --config lockd.toml");
  does("project", "lockctl dev add; lockctl dev restart 1; lockctl dev stop; lockctl dev up");
  EXPECT_EQ(servers_with("--config lockd.toml"), 3U);
  fails("project", "lockctl dev up -- -v", "`lockctl dev restart`");
  does("project", "lockctl dev restart -- --loops 2");
  EXPECT_EQ(servers_with("--loops 2"), 3U);
  does("project", "lockctl dev stop; lockctl dev up --");
  EXPECT_EQ(servers_with("--loops") + servers_with("--config"), 0U);
}

TEST_F(LocalSettings, FlagsThatDoNotWorkAreNotKept) {
  fails("project", "lockctl dev up --servers 3 --faults --tls -- --heartbeet 1s", "--heartbeet");
  EXPECT_FALSE(std::filesystem::exists(directory_ / "project/.lockd-dev"));
  fails("project", "lockctl dev up -- --listen=127.0.0.1:1", "use --port");
  fails("project", "lockctl dev up --lockd ./missing", "is not an executable file");
  does("project", "lockctl dev up --servers 1 -- -v");
  fails("project", "lockctl dev restart -- --heartbeet 1s", "keeps its earlier settings");
  fails("project", "lockctl dev up -- --heartbeet 1s", "--heartbeet");
  does("project", "lockctl dev up");
  EXPECT_EQ(servers_with(" -v"), 1U);
}

TEST_F(LocalSettings, AReleaseRunsBehindTheRelayAndIsUpgraded) {
  const auto released = lockd_test::released_programs("0.7.0");
  if (!released) GTEST_SKIP() << released.error();
  does("project",
       "lockctl dev up --servers 3 --faults --redis --lockd " + (released.value() / "lockd").string());
  const std::string versions = "lockctl -o json health | jq -r .version | sort -u";
  EXPECT_EQ(does("project", versions), "0.7.0\n");
  does("project", "LOCKD_ENDPOINTS=$(lockctl dev endpoints old) lockctl acquire -t 1h deploy");
  does("project", "lockctl dev restart --lockd " LOCKD_BINARY_DIR "/lockd");
  EXPECT_EQ(does("project", versions), LOCKD_VERSION "\n");
  EXPECT_EQ(in("project", "lockctl acquire -n deploy").code, 124);
}

TEST_F(LocalSettings, TakesOverAClusterWhoseFileHasNoSettings) {
  const auto released = lockd_test::released_programs("0.5.0");
  if (!released) GTEST_SKIP() << released.error();
  const auto old = (released.value() / "lockctl").string();
  does("project", old + " dev up --servers 2 --http; " + old + " dev add; " + old + " dev stop");
  does("project", "lockctl dev up --lockd " LOCKD_BINARY_DIR "/lockd; lockctl dev add; lockctl dev restart");
  EXPECT_EQ(does("project", "lockctl -o json dev status | jq -c 'has(\"http\")'"),
            "true\ntrue\nfalse\ntrue\n");
  does("project", "lockctl run a -- true; lockctl dev down");
}

TEST_F(LocalSettings, TheHintForOtherDirectoriesWorksThereWithTls) {
  does("project", "lockctl dev up --servers 1 --tls 2>&1 | grep -o 'eval .*' >../hint");
  does("other", ". ../hint; lockctl run a -- true");
}

TEST_F(LocalSettings, TlsWorksWithoutSetUpAndWithAccessRules) {
  does("project", "lockctl dev up --servers 2 --tls --http --redis --faults; lockctl dev add");
  does("project/src", "lockctl run a -- sh -c 'cd /; lockctl status a'");
  fails("other", "lockctl --timeout 500ms --endpoints $(lockctl dev endpoints --dir ../project) ls",
        "requires TLS");
  EXPECT_EQ(does("other", R"sh(eval "$(lockctl dev endpoints --env --dir ../project)"
                             lockctl run a -- true
                             curl -fs -o /dev/null --cacert $LOCKD_CA --cert $LOCKD_CERT --key $LOCKD_KEY \
                               $LOCKD_HTTP_URL/v1/locks
                             redis-cli -u $LOCKD_REDIS_URL --cacert $LOCKD_CA --cert $LOCKD_CERT \
                               --key $LOCKD_KEY ping)sh"),
            "PONG\n");
  does("project", "lockctl cert client --dir .lockd-dev/tls guest; lockctl access allow dev to administer");
  const std::string as_guest =
      "export LOCKD_CERT=.lockd-dev/tls/guest.crt LOCKD_KEY=.lockd-dev/tls/guest.key; ";
  fails("project", as_guest + "lockctl run a -- true", "guest");
  does("project", as_guest + "lockctl dev partition clients; lockctl dev remove 3; lockctl dev heal");
  fails("project", "lockctl dev endpoints worker", "only the addresses of --http and --redis");
}

TEST_F(LocalSettings, LogsAreMergedByTime) {
  does("project", "lockctl dev up --servers 2; lockctl dev stop");
  std::ofstream(directory_ / "project/.lockd-dev/node1.log")
      << "2027-01-01T00:00:01.000Z one\nno time\n2027-01-01T00:00:03.000Z three\n";
  std::ofstream(directory_ / "project/.lockd-dev/node2.log")
      << R"({"time":"2027-01-01T00:00:02.000Z"})" << '\n';
  EXPECT_EQ(does("project", "lockctl dev logs"),
            "node1 | 2027-01-01T00:00:01.000Z one\n"
            "node1 | no time\n"
            "node2 | {\"time\":\"2027-01-01T00:00:02.000Z\"}\n"
            "node1 | 2027-01-01T00:00:03.000Z three\n");
  EXPECT_EQ(does("project", "lockctl dev logs 2"), "{\"time\":\"2027-01-01T00:00:02.000Z\"}\n");
  fails("project", "lockctl dev logs 3", "unknown server '3'");
}

TEST_F(LocalSettings, FollowedLogsIncludeNewServersAndEndWithTheCluster) {
  does("project", "lockctl dev up --servers 1");
  world::Running logs({world::lockctl(), "dev", "logs", "-f"}, {}, (directory_ / "project").string());
  ASSERT_TRUE(world::eventually([&] { return !logs.out().empty(); }));
  does("project", "lockctl dev logs -f | grep -q node1; lockctl dev add");
  EXPECT_TRUE(world::eventually([&] { return logs.out().find("node2 | ") != std::string::npos; }));
  does("project", "lockctl dev down");
  EXPECT_EQ(logs.wait().code, 0);
}

// A leader that waited two of these timeouts for a successor would be killed, together with its wrapper.
TEST_F(LocalSettings, StopDoesNotWaitForAHandover) {
  std::ofstream(directory_ / "project/wrapper") << R"(#!/bin/sh
    trap 'kill $!' TERM INT
    lockd "$@" &
    until wait; do :; done
    touch "$2.exited")";
  does("project", "chmod +x wrapper; lockctl dev up --servers 3 --lockd wrapper -- --election-max 3s");
  does("project", "rm -f .lockd-dev/*.exited");
  EXPECT_EQ(does("project", "lockctl dev stop; ls .lockd-dev | grep -c exited"), "3\n");
}

}  // namespace
}  // namespace dev_cluster_test
