// Tests the network faults of a local cluster with real clients.
#include <csignal>
#include <fcntl.h>
#include <stdexcept>
#include <unistd.h>

#include "tests/cli/lockctl/local_cluster.hpp"

namespace dev_cluster_test {
namespace {

class LocalFaults : public LocalCluster {
 protected:
  void up(const std::string& flags) const { does("project", "lockctl dev up --faults " + flags); }
  // Waits for an election.
  std::string leader() const {
    return does("project", "lockctl -o json dev delay 0 leader --from all | jq -j '.targets[0]'");
  }
  bool is_reachable(const std::string& client = "") const {
    return in("project", "lockctl --endpoints $(lockctl dev endpoints " + client + ") --timeout 1s ls")
               .code == 0;
  }
  void expect_served(const std::string& client = "") const {
    does("project", "lockctl --endpoints $(lockctl dev endpoints " + client + ") run probe -- true");
  }
  // Cuts off a holder that has only one of its addresses, and expects that it stops before the next one runs.
  void expect_holder_to_lose(const std::string& name, const std::string& endpoint) const {
    const auto project = (directory_ / "project").string();
    world::Running holder({world::lockctl(), "--endpoints", endpoint, "run", "-t", "9s", name, "--", "sh",
                           "-c", "echo $$ >pid; exec sleep 60"},
                          {}, project);
    ASSERT_TRUE(world::eventually([&] { return world::pid_in(project + "/pid") != 0; })) << holder.err();
    does("project",
         "lockctl dev partition worker; lockctl run " + name + " -- sh -c '! kill -0 $(cat pid)'; rm pid");
    EXPECT_EQ(holder.wait().code, 122);
    does("project", "lockctl dev heal");
  }
};

TEST_F(LocalFaults, NeedTheirFlag) {
  does("project", "lockctl dev up --servers 1");
  for (const std::string command : {"partition clients", "delay 1s clients", "heal", "endpoints worker"})
    fails("project", "lockctl dev " + command, "`lockctl dev up --faults`");
}

TEST_F(LocalFaults, WrongTargetsChangeNothing) {
  up("--servers 1");
  for (const auto& [command, message] : std::initializer_list<std::pair<std::string, std::string>>{
           {"partition leader", "would affect no connection"},
           {"partition clients,2", "unknown server '2'"},
           {"partition worker", "`lockctl dev endpoints NAME`"},
           {"partition clients --for 0", "--for"},
           {"delay 1s clients --jitter 2s", "--jitter"},
           {"delay 200 clients", "200ms or 200s"},
           {"partition clients --reset --one-way in", "both directions"},
           {"delay 2h clients", "at most 1h"},
           {"endpoints leader", "cannot name a client"},
           {"endpoints a,b", "must begin with a letter"},
           {"endpoints ''", "not empty"},
           {"endpoints worker --http", "without --http"}})
    fails("project", "lockctl dev " + command, message);
  EXPECT_THAT(does("project", "lockctl dev status"), testing::EndsWith("node1.log\n\nno network faults\n"));
}

TEST_F(LocalFaults, APartitionedLeaderIsReplacedAndReturns) {
  up("--servers 3");
  const auto old = leader();
  does("project", "lockctl dev partition leader");
  EXPECT_NE(leader(), old);
  expect_served();
  EXPECT_THAT(does("project", "lockctl dev status"),
              testing::HasSubstr("fault: partition between " + old + " and the other servers\n"));
  fails("project", "lockctl dev heal leader", "no fault names");
  does("project", "lockctl dev restart " + old + "; lockctl dev heal " + old + "; lockctl health --wait 30s");
}

TEST_F(LocalFaults, ARestartedServerStaysCutOff) {
  up("--servers 2");
  does("project", "lockctl dev partition 1; lockctl dev restart 1; lockctl dev kill 2; lockctl dev up");
  EXPECT_FALSE(is_reachable());
  fails("project", "lockctl dev kill leader", "cut off");
  does("project", "lockctl dev stop; lockctl dev up");
  expect_served();
}

TEST_F(LocalFaults, ClientsAreCutOffOnEveryPortWhileDevStillWorks) {
  up("--servers 2 --http --redis");
  does("project", "lockctl dev partition clients; lockctl dev add; lockctl dev remove 1; lockctl dev status");
  fails("project", "lockctl --timeout 300ms ls", "has network faults");
  const std::string variables = R"sh(eval "$(lockctl dev endpoints --env)"; )sh";
  constexpr int kCurlTimeout = 28, kTimeout = 124;
  EXPECT_EQ(in("project", variables + "curl -s -m 0.3 -X POST $LOCKD_HTTP_URL/v1/locks/a").code,
            kCurlTimeout);
  EXPECT_EQ(in("project", variables + "timeout 0.3 redis-cli -u $LOCKD_REDIS_URL set b 1").code, kTimeout);
  does("project", "lockctl dev heal; lockctl acquire -n a");
  EXPECT_EQ(does("project", variables + "redis-cli -u $LOCKD_REDIS_URL exists b"), "0\n");
}

TEST_F(LocalFaults, DataIsHeldBackUntilTheFaultEndsByItself) {
  up("--servers 1 --redis");
  EXPECT_EQ(does("project", R"(lockctl dev partition clients --for 1s
                               redis-cli -u redis://$(lockctl dev endpoints --redis) ping
                               lockctl -o json dev status | jq -c .faults)"),
            "PONG\n[]\n");
}

TEST_F(LocalFaults, HealForATimeLetsTheFaultReturn) {
  up("--servers 1");
  does("project", "lockctl dev partition clients; lockctl dev heal --for 1h");
  expect_served();
  does("project", "lockctl dev heal --for 100ms");
  EXPECT_TRUE(world::eventually([&] { return !is_reachable(); }));
}

TEST_F(LocalFaults, AOneWayCutLetsTheRequestThrough) {
  up("--servers 1 --redis");
  does("project", R"(url=redis://$(lockctl dev endpoints worker --redis)
                     lockctl dev partition worker --one-way in
                     redis-cli -u $url set key value >reply &
                     until lockctl kv get key; do :; done
                     test ! -s reply
                     lockctl dev heal
                     wait $!
                     grep OK reply)");
}

TEST_F(LocalFaults, AResetEndsOpenAndNewConnections) {
  up("--servers 1 --redis");
  does("project", R"(url=redis://$(lockctl dev endpoints --redis)
                     redis-cli -u $url subscribe news >reply &
                     until [ -s reply ]; do sleep 0.01; done
                     lockctl dev partition clients --reset
                     if wait $! || redis-cli -u $url ping | grep PONG; then exit 1; fi)");
}

TEST_F(LocalFaults, ADelayAppliesOnlyToItsTargets) {
  up("--servers 1 --http");
  const auto seconds = does("project", R"(url=$(lockctl dev endpoints slow --http)
                                          lockctl dev delay 1h slow
                                          lockctl dev delay 300ms slow --jitter 50ms
                                          curl -fs -o /dev/null -w '%{time_total}' $url/health)");
  EXPECT_GE(std::stod(seconds), 0.25);
  does("project", "lockctl dev delay 1h slow");
  EXPECT_FALSE(is_reachable("slow"));
  expect_served();
  EXPECT_EQ(in("project", "lockctl dev delay 0 slow").err,
            "lockctl: no delay between slow and the servers\n");
  expect_served("slow");
}

TEST_F(LocalFaults, LockctlAdaptsToARoundTripOfOneSecond) {
  up("--servers 1");
  does("project", "lockctl dev delay 1s clients; lockctl --timeout 40s run deploy -- true");
}

TEST_F(LocalFaults, ARedirectDoesNotLeadAHolderAroundItsPartition) {
  up("--servers 3");
  const auto follower = leader() == "1" ? "2" : "1";
  expect_holder_to_lose("deploy", does("project", std::string("lockctl dev endpoints worker | cut -d, -f") +
                                                      follower + " | tr -d '\\n'"));
}

TEST_F(LocalFaults, NeitherDoesTheLocationOfAGroup) {
  up("--servers 3");
  does("project",
       "lockctl dev endpoints worker; lockctl groups add; lockctl groups split m; lockctl dev add");
  const auto endpoint = does("project", "lockctl dev endpoints worker | cut -d, -f4 | tr -d '\\n'");
  for (const char* name : {"a", "z"}) expect_holder_to_lose(name, endpoint);
  does("project", "lockctl --endpoints " + endpoint + " backup copy; lockd check copy");
}

TEST_F(LocalFaults, SentinelNamesTheAddressesOfTheClient) {
  up("--servers 2 --redis");
  for (const std::string client : {"", "worker"}) {
    does("project", "own=$(lockctl dev endpoints --redis " + client + R"()
                     redis-cli -u redis://${own%,*} sentinel get-master-addr-by-name lockd >reply
                     master=$(paste -sd: reply)
                     case ,$own, in *,$master,*) ;; *) echo "$master is not in $own" >&2; exit 1; esac)");
  }
}

TEST_F(LocalFaults, UpReplacesALostRelayAndDownEndsIt) {
  up("--servers 1");
  // The relay keeps a lock on its file.
  const auto relay = [&] {
    struct flock lock {};
    const int file = ::open((directory_ / "project/.lockd-dev/relay").c_str(), O_RDONLY | O_CLOEXEC);
    lock.l_type = F_WRLCK;
    if (::fcntl(file, F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK)
      throw std::runtime_error("no relay runs");
    ::close(file);
    return lock.l_pid;
  };
  const pid_t first = relay();
  ::kill(first, SIGKILL);
  ASSERT_TRUE(world::eventually([&] { return world::dead(first); }));
  for (const std::string command : {"--timeout 200ms ls", "dev status", "dev heal"})
    fails("project", "lockctl " + command, "lost its relay");
  does("project", "lockctl dev up");
  expect_served();
  const pid_t second = relay();
  does("project", "lockctl dev down");
  EXPECT_TRUE(world::dead(second));
}

}  // namespace
}  // namespace dev_cluster_test
