// Real servers as the sentinels of their own cluster.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <thread>

#include "tests/net/http/fixture.hpp"

namespace redis_sentinel_test {
namespace {

using http_test::Servers;
using http_test::Wire;
using testing::HasSubstr;
using testing::StartsWith;
using testing_net::own_loopback_address;

// Returns the reply's elements, each followed by a space.
std::string call(int port, const std::string& command) {
  auto reply = http_test::run("redis-cli -h " + own_loopback_address() + " -p " + std::to_string(port) + " " +
                              command);
  std::ranges::replace(reply, '\n', ' ');
  return reply;
}

testing::AssertionResult comes_to_reply(int port, const std::string& command, const std::string& part) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  for (;;) {
    const auto reply = call(port, command);
    if (reply.find(part) != std::string::npos) return testing::AssertionSuccess();
    if (std::chrono::steady_clock::now() > deadline) return testing::AssertionFailure() << reply;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

std::string address_of(const Servers& servers, int server) {
  return own_loopback_address() + " " + std::to_string(servers.redis_port(server));
}

const char* const kGetMaster = "SENTINEL get-master-addr-by-name jobs";

TEST(RedisSentinelService, AllServersNameTheLeaderAndAnnounceTheNextWhenItIsPaused) {
  Servers servers(3);
  const auto leader = servers.leader();
  const auto old_master = address_of(servers, leader);
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(comes_to_reply(servers.redis_port(i), kGetMaster, old_master));
  const auto port = servers.redis_port((leader + 1) % 3);
  EXPECT_TRUE(comes_to_reply(port, "SENTINEL MASTER jobs", "num-slaves 2 num-other-sentinels 2 "));
  Wire listener(port);
  listener.send("SUBSCRIBE +switch-master\r\n");
  listener.read_until(":1\r\n");

  servers.program(leader).signal(SIGSTOP);
  listener.read_until("jobs " + old_master + " ");
  auto new_master = listener.read_until("\r\n");
  new_master.resize(new_master.size() - 2);
  EXPECT_NE(new_master, old_master);
  EXPECT_TRUE(comes_to_reply(servers.redis_port((leader + 2) % 3), kGetMaster, new_master));
  EXPECT_THAT(servers.call("GET", "/metrics", "", {}, (leader + 1) % 3).body,
              testing::ContainsRegex("lockd_redis_master_changes_total [1-9]"));
  servers.program(leader).signal(SIGCONT);
  EXPECT_TRUE(comes_to_reply(servers.redis_port(leader), kGetMaster, new_master));
}

TEST(RedisSentinelService, AServerWithoutALeaderClosesItsClientsAndRecovers) {
  Servers servers(2);
  const auto port = servers.redis_port(0);
  Wire client(port);
  client.send("SET a 1\r\n");
  EXPECT_EQ(client.read_until("\r\n"), "+OK\r\n");

  servers.kill(1);
  EXPECT_EQ(client.rest(), "");
  EXPECT_THAT(call(port, "PING"), StartsWith("ERR this server has no leader"));
  EXPECT_THAT(call(port, "SET a 2"), StartsWith("CLUSTERDOWN this server has no leader"));
  EXPECT_THAT(call(port, "ROLE"), StartsWith("slave "));
  EXPECT_THAT(call(port, "INFO replication"), HasSubstr("role:slave"));
  EXPECT_THAT(call(port, "SENTINEL MASTERS"), HasSubstr("s_down"));
  EXPECT_EQ(call(port, kGetMaster), " ");
  const auto metrics = servers.call("GET", "/metrics").body;
  EXPECT_THAT(metrics, HasSubstr("\nlockd_redis_healthy 0\n"));
  EXPECT_THAT(metrics, HasSubstr("\nlockd_redis_outages_total 1\n"));

  servers.start(1);
  EXPECT_TRUE(comes_to_reply(port, "PING", "PONG"));
  EXPECT_THAT(call(port, "INFO replication"), HasSubstr("role:master"));
  EXPECT_EQ(call(port, "GET a"), "1 ");
}

TEST(RedisMetrics, CountTheWorkOfThePort) {
  Servers servers;
  ASSERT_TRUE(comes_to_reply(servers.redis_port(), kGetMaster, address_of(servers, 0)));
  Wire client(servers.redis_port());
  client.send("EVAL return 0\r\nSUBSCRIBE news\r\n");
  client.read_until(":1\r\n");
  const auto metrics = servers.call("GET", "/metrics").body;
  for (const std::string line : {"scripts_total 1", "subscribers 1", "healthy 1", "is_master 1"})
    EXPECT_THAT(metrics, HasSubstr("\nlockd_redis_" + line + "\n"));
  EXPECT_THAT(metrics, testing::ContainsRegex("lockd_redis_commands_total [1-9]"));
  EXPECT_THAT(metrics, testing::ContainsRegex("lockd_redis_connections [1-9]"));
}

TEST(RedisSentinelService, NamesTheAdvertisedAddress) {
  Servers servers(1, 1, {"--redis-advertise", "proxy.example.org:16379"});
  EXPECT_TRUE(comes_to_reply(servers.redis_port(), kGetMaster, "proxy.example.org 16379 "));
}

TEST(RedisSentinelService, RefusesAnAdvertisedAddressThatClientsCannotUse) {
  lockd_test::Program without_port({"--data", "unused", "--redis-advertise", "a:1"});
  EXPECT_TRUE(without_port.says("requires --redis"));
  lockd_test::Program wildcard(
      {"--data", "unused", "--redis", "127.0.0.1:1", "--redis-advertise", "0.0.0.0:1"});
  EXPECT_TRUE(wildcard.says("wildcard address"));
}

}  // namespace
}  // namespace redis_sentinel_test
