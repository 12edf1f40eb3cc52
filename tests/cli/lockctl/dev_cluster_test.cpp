// Tests which local cluster `lockctl dev` finds, and that it acts only on that cluster's servers.
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "tests/cli/lockctl/local_cluster.hpp"
#include "tests/net/reserved_port.hpp"

namespace dev_cluster_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using testing::Not;

TEST_F(LocalCluster, UpInASubdirectoryRestartsTheClusterAbove) {
  const auto endpoints = does("project", "lockctl dev up --dir . --servers 1");
  does("project/src", "lockctl acquire -t 1h deploy; lockctl dev stop");
  EXPECT_EQ(does("project/src", "lockctl dev up"), endpoints);
  EXPECT_EQ(in("project/src", "lockctl acquire -n deploy").code, 124);
  fails("project/src", "lockctl dev up --servers 3", "--dir .");
  EXPECT_FALSE(fs::exists(directory_ / "project/src/.lockd-dev"));
  does("project/src", "lockctl dev up --dir . --servers 1; lockctl acquire -n deploy");
}

TEST_F(LocalCluster, UpWarnsOnlyIfAVariableNamesAnotherCluster) {
  const auto up = in("project", "LOCKD_ENDPOINTS=unix:/none lockctl dev up --dir . --servers 1");
  EXPECT_EQ(up.code, 0);
  EXPECT_THAT(up.err, HasSubstr("LOCKD_ENDPOINTS sends commands to unix:/none"));
  EXPECT_THAT(in("project", "LOCKD_ENDPOINTS=$(lockctl -q dev up) lockctl dev up").err,
              Not(HasSubstr("sends commands")));
}

TEST_F(LocalCluster, GitIgnoresItsDirectory) {
  EXPECT_EQ(does("project",
                 "git init -q; lockctl dev up --dir . --servers 1 >&2; git status --porcelain .lockd-dev"),
            "");
}

TEST_F(LocalCluster, ErrorsSayHowToStartAStoppedCluster) {
  does("project", "lockctl dev up --dir . --servers 1; lockctl dev kill 1");
  for (const std::string command : {"run a -- true", "status a", "health", "dev status", "dev kill leader",
                                    "dev add", "dev restart", "dev pause 1"})
    fails("project/src", "lockctl --timeout 200ms " + command, "with `lockctl dev up`");
}

TEST_F(LocalCluster, PortFixesTheAddresses) {
  const testing_net::ReservedPort first, second;
  const auto up = "lockctl dev up --dir . --servers 1 --port " + first.text();
  EXPECT_EQ(does("project", up), "127.0.0.1:" + first.text() + "\n");
  does("project", "lockctl dev stop; " + up);
  fails("project", "lockctl dev up --port " + second.text(), "begins at 127.0.0.1:" + first.text());
  fails("other", up, "cannot listen on 127.0.0.1:" + first.text());
  EXPECT_FALSE(fs::exists(directory_ / "other/.lockd-dev"));
  does("project", "lockctl dev add --port " + second.text());
  EXPECT_EQ(port_of(2), second.text());
  fails("other", "lockctl dev up --servers 3 --http --port 65531", "--port: must be from 1 to 65530");
}

TEST_F(LocalCluster, LeavesAloneAnotherClusterOnOneOfItsPorts) {
  does("project", "lockctl dev up --dir . --servers 3; lockctl dev stop");
  does("other", "lockctl dev up --dir . --servers 1 --port " + port_of(1));
  for (const std::string command : {"dev up", "dev restart 1", "run -n a -- true"})
    fails("project", "lockctl " + command, "another lockd is using 127.0.0.1:" + port_of(1));
  for (const std::string command : {"status", "add", "remove 2", "kill leader"})
    fails("project", "lockctl dev " + command, "is stopped");
  does("project", "lockctl dev down");
  EXPECT_EQ(does("other", "lockctl -o json members | wc -l"), "1\n");
}

TEST_F(LocalCluster, AWaitingCommandDoesNotRunUnderAClusterThatTakesItsPort) {
  does("project", "lockctl dev up --dir . --servers 1; lockctl dev stop");
  // `run` starts a child process after it has chosen the endpoints.
  const auto end = in("project",
                      "lockctl --timeout 50s run a -- echo ran & "
                      "until pgrep -P $! >/dev/null; do sleep 0.02; done; "
                      "lockctl -q dev up --dir ../other --servers 1 --port " +
                          port_of(1) + " >&2; wait $!");
  EXPECT_EQ(end.code, 123) << end.err;
  EXPECT_EQ(end.out, "");
}

TEST_F(LocalCluster, UpFailsIfAnotherProgramHasThePortOfOneServer) {
  does("project", "lockctl dev up --dir . --servers 3; lockctl dev stop");
  const testing_net::ReservedPort taken(static_cast<std::uint16_t>(std::stoi(port_of(3))));
  taken.listen();
  fails("project", "lockctl dev up", "server 3 on 127.0.0.1:" + taken.text() + " exited");
  does("project", "lockctl run a -- true; lockctl dev remove 3; lockctl dev up");
}

TEST_F(LocalCluster, ACopyDoesNotActOnTheServersOfItsOriginal) {
  does("project", "lockctl dev up --dir . --servers 3; lockctl dev kill 3; cp -r . ../copy");
  for (const std::string command : {"dev up", "dev restart 3", "kv put a b"})
    fails("copy", "lockctl " + command, "another lockd is using");
  for (const std::string command : {"kill 1", "pause 1", "resume 1", "remove 3", "status"})
    fails("copy", "lockctl dev " + command, "`lockctl dev up`");
  does("copy", "lockctl dev down");
  EXPECT_EQ(does("project", "lockctl run a -- true; lockctl dev status | grep -c ' down '"), "1\n");
}

TEST_F(LocalCluster, UpRestartsTheServersOfARenamedProject) {
  does("project", "lockctl dev up --dir . --servers 1; lockctl kv put a kept");
  fs::rename(directory_ / "project", directory_ / "renamed");
  EXPECT_EQ(does("renamed", "lockctl dev up >&2; lockctl kv put b new >&2; lockctl kv get a"), "kept");
}

TEST_F(LocalCluster, StartsAnAddedServerThatIsTheLastOne) {
  does("project",
       "lockctl dev up --dir . --servers 1; lockctl dev add; lockctl dev remove 1; lockctl dev stop");
  does("project", "lockctl dev up; lockctl run a -- true");
}

// In another PID namespace, the pids in the file are unknown.
TEST_F(LocalCluster, DoesNotTakeAServerWithAnUnknownPidForStopped) {
  does("project",
       "lockctl dev up --dir . --servers 1; cp .lockd-dev/cluster.json .; "
       "sed -i 's/\"started\": /&1/' .lockd-dev/cluster.json");
  for (const std::string command : {"stop", "down", "kill 1"})
    fails("project", "lockctl dev " + command, "in another container");
  does("project", "lockctl dev status; lockctl dev up; lockctl run a -- true");
  does("project", "mv cluster.json .lockd-dev");
}

TEST_F(LocalCluster, SignalsAndRestartsTakeAListOfServers) {
  const auto after = [&](const std::string& command, const std::string& role) {
    return does("project",
                command + "; lockctl -o json dev status | jq -j 'select(.role == \"" + role + "\").node'");
  };
  does("project", "lockctl dev up --dir . --servers 3");
  EXPECT_EQ(after("lockctl dev pause 1,3", "paused"), "13");
  EXPECT_EQ(after("lockctl dev resume 3 1", "paused"), "");
  EXPECT_EQ(after("lockctl dev kill leader,follower,leader", "down").size(), 2U);
  EXPECT_EQ(after("lockctl dev kill all", "down"), "123");
  fails("project", "lockctl dev kill all", "no server is running");
  EXPECT_EQ(after("lockctl dev restart 1,2 -- --heartbeat 20ms", "down"), "3");
  // The majority would be lost if server 1 came first.
  EXPECT_THAT(does("project", "lockctl dev restart 1,3 2>&1"),
              testing::ContainsRegex("server 3 restarted and caught up\n.*server 1 restarted and caught up"));
}

TEST_F(LocalCluster, AListWithAMistakeAffectsNoServer) {
  does("project", "lockctl dev up --dir . --servers 2; lockctl dev kill 2");
  const std::string pid = "lockctl -o json dev status | jq 'select(.running and .role != \"paused\").pid'";
  const auto before = does("project", pid);
  for (const std::string verb : {"kill", "pause", "resume", "restart"}) {
    fails("project", "lockctl dev " + verb + " 1,3", "unknown server '3'");
    fails("project", "lockctl dev " + verb + " 1,", "unknown server ''");
  }
  fails("project", "lockctl dev kill 1,2", "server 2 is not running");
  fails("project", "lockctl dev resume leader", "a paused server has no role");
  EXPECT_NE(before, "");
  EXPECT_EQ(does("project", pid), before);
}

// Prints the clusters below the current directory. Other tests have clusters too.
constexpr const char* kOwnClusters = R"sh(lockctl -o json dev ls | jq -r --arg here "$(pwd -P)/" '
    select(.directory | startswith($here)) |
    "\(.directory | ltrimstr($here)) \(.state) \(.servers) \(.pids | length)"')sh";

TEST_F(LocalCluster, LsShowsRunningClustersUnderTheirPresentDirectories) {
  does(".", "lockctl dev up --dir project --servers 2 --faults; lockctl dev up --dir other --servers 1");
  EXPECT_EQ(does(".", kOwnClusters), "other running 1 1\nproject running 2 3\n");
  does(".", "lockctl dev stop --dir project; lockctl dev pause --dir other all; mv other 'new name'");
  EXPECT_EQ(does(".", kOwnClusters), "new name running 1 1\n");
  does(".", R"sh(eval "$(lockctl dev ls | grep -F "$(pwd -P)/" | grep -o 'lockctl dev down .*')")sh");
  EXPECT_EQ(does(".", kOwnClusters), "");
}

TEST_F(LocalCluster, LsSaysHowToEndAClusterWhoseDirectoryWasDeleted) {
  // A paused server cannot notice the loss of its files.
  does("project", "lockctl dev up --dir . --servers 1; lockctl dev pause 1; rm -r .lockd-dev");
  EXPECT_EQ(does(".", kOwnClusters), "project orphaned 1 1\n");
  does("project", "lockctl dev up --dir . --servers 1");
  EXPECT_EQ(does(".", kOwnClusters), "project running 1 1\nproject orphaned 1 1\n");
  does(".", R"sh(own() { lockctl dev ls | grep -F "$(pwd -P)/" | grep -o 'kill -KILL .*'; }
                 eval "$(own)"; while own; do :; done)sh");
  EXPECT_EQ(does(".", kOwnClusters), "project running 1 1\n");
}

TEST_F(LocalCluster, SignalsHaveTheirEffectOnReturn) {
  does("project", "lockctl dev up --dir . --servers 1");
  EXPECT_THAT(does("project", "lockctl dev kill 1 --signal TERM; lockctl -o json dev status || :"),
              testing::ContainsRegex("\"running\": ?false"));
}

TEST_F(LocalCluster, AnotherUserIsToldThatItCannotStopTheServers) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can change the user";
  fs::permissions(world::folder(), fs::perms::others_exec, fs::perm_options::add);
  does("project", "cp $(command -v lockctl) .; lockctl dev up --dir . --servers 1");
  const std::string other = "setpriv --reuid 65534 --regid 65534 --clear-groups ./lockctl dev ";
  for (const std::string command : {"stop", "down", "restart", "add", "kill 1", "pause 1"})
    fails("project", other + command, "run this as the user that started");
  // The user owns the files, as after `sudo lockctl dev up` for an existing cluster.
  does("project", "chown -R 65534 .");
  for (const std::string command : {"stop", "down"})
    fails("project", other + command, "belongs to another user");
  does("project", "lockctl run a -- true");
}

}  // namespace
}  // namespace dev_cluster_test
