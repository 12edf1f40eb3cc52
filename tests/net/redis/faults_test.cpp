// Redis clients of real servers that are paused or busy.
#include <atomic>
#include <csignal>
#include <gtest/gtest.h>
#include <thread>

#include "core/redis/command_calls.hpp"
#include "tests/net/http/fixture.hpp"

namespace redis_test {
namespace {

// Sends an inline command, and returns the first line of the reply.
std::string call(http_test::Wire& wire, const std::string& command) {
  wire.send(command + "\r\n");
  return wire.read_until("\r\n");
}

TEST(RedisFaults, APausedServerDropsTheCommandOfAClientThatHasGivenUp) {
  http_test::Servers servers;
  servers.program().signal(SIGSTOP);
  http_test::Wire(servers.redis_port()).send("SET abandoned me NX\r\n");
  http_test::Wire patient(servers.redis_port());
  patient.send("SET awaited me NX\r\n");
  // The length of the pause is the fault.
  std::this_thread::sleep_for(redis::kHangUpGrace + std::chrono::milliseconds(100));
  servers.program().signal(SIGCONT);
  EXPECT_EQ(patient.read_until("\r\n"), "+OK\r\n");
  EXPECT_EQ(call(patient, "SET abandoned you NX"), "+OK\r\n");
}

TEST(RedisFaults, AScriptOnBusyKeysFinishes) {
  http_test::Servers servers(3);
  std::atomic<bool> is_over = false;
  std::atomic<int> started = 0;
  std::vector<std::jthread> writers;
  std::string keys;
  for (int i = 0; i < 9; ++i) {
    keys += " k" + std::to_string(i);
    writers.emplace_back([&, i] {
      http_test::Wire wire(servers.redis_port(i % 3));
      ++started;
      started.notify_all();
      while (!is_over && call(wire, "INCR k" + std::to_string(i)).starts_with(':')) continue;
      EXPECT_TRUE(is_over);
    });
  }
  for (int seen = 0; seen < 9; seen = started) started.wait(seen);
  http_test::Wire wire(servers.redis_port());
  const auto script =
      "EVAL \"for i = 1, 1e6 do end for _, k in ipairs(KEYS) do redis.call('incr', k) end\" 9";
  for (int i = 0; i < 5; ++i) EXPECT_EQ(call(wire, script + keys), "$-1\r\n");
  is_over = true;
}

TEST(RedisFaults, ASubscriberOfAPausedServerReceivesALargeBacklogInOrder) {
  http_test::Servers servers(3);
  const int leader = servers.leader(), paused = (leader + 1) % 3;
  http_test::Wire publisher(servers.redis_port(leader)), subscriber(servers.redis_port(paused));
  subscriber.send("SUBSCRIBE c0 c1\r\n");
  subscriber.read_until(":2\r\n");
  servers.program(paused).signal(SIGSTOP);
  const auto message = [](int i) { return std::string(50'000, 'x') + std::to_string(i) + "."; };
  for (int i = 0; i < 40; ++i)
    EXPECT_EQ(call(publisher, "PUBLISH c" + std::to_string(i % 2) + " " + message(i)), ":0\r\n");
  servers.program(paused).signal(SIGCONT);
  for (int i = 0; i < 40; ++i) ASSERT_TRUE(subscriber.read_until(".").ends_with(message(i))) << i;
}

}  // namespace
}  // namespace redis_test
