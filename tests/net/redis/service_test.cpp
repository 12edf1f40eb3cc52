// Real servers with Redis clients.
#include <ctime>
#include <deque>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <thread>
#include <unistd.h>

#include "core/api/refusal.hpp"
#include "sim/real/clock_offsets.hpp"
#include "tests/net/http/fixture.hpp"

namespace redis_test {
namespace {

using http_test::Servers;
using http_test::Wire;
using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

const char* const kRelease =
    "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";

class Client {
 public:
  explicit Client(int port) : wire_(port) {}

  // Sends an inline command. Returns the reply's first line, or the bytes of a bulk string.
  std::string call(const std::string& line) {
    send(line);
    return next();
  }
  void send(const std::string& line) { wire_.send(line + "\r\n"); }
  std::string next() {
    auto line = wire_.read_until("\r\n");
    line.resize(line.size() - std::min<std::size_t>(line.size(), 2));
    if (!line.starts_with('$') || line == "$-1") return line;
    auto text = wire_.read_until("\r\n");
    text.resize(text.size() - 2);
    return text;
  }

 private:
  Wire wire_;
};

Servers& three() {
  static Servers servers(3);
  return servers;
}

TEST(RedisService, HasTheSameLockAtEveryServer) {
  Client first(three().redis_port(0)), second(three().redis_port(1));
  EXPECT_EQ(first.call("SET lock me NX PX 60000"), "+OK");
  EXPECT_EQ(second.call("SET lock you NX PX 60000"), "$-1");
  const auto release = std::string("EVAL \"") + kRelease + "\" 1 lock ";
  EXPECT_EQ(second.call(release + "you"), ":0");
  EXPECT_EQ(first.call(release + "me"), ":1");
  EXPECT_EQ(second.call("SET lock you NX PX 60000"), "+OK");
  EXPECT_EQ(first.call(release + "me"), ":0") << "what it remembers is another's now";
  EXPECT_EQ(second.call("DEL lock"), ":1");
}

TEST(RedisService, ReadsMoreValuesAtOnceThanAClientMayLeaveUnread) {
  const Servers servers;
  Client client(servers.redis_port());
  const std::string value(25'000, 'x');
  std::string keys;
  for (int i = 0; i < 200; ++i) {
    keys += " k" + std::to_string(i);
    ASSERT_EQ(client.call("SET k" + std::to_string(i) + " " + value), "+OK");
  }
  ASSERT_EQ(client.call("MGET" + keys), "*200");
  for (int i = 0; i < 200; ++i) EXPECT_EQ(client.next().size(), value.size());
  EXPECT_EQ(client.call("DEL" + keys), ":200");
}

TEST(RedisService, AcceptsLargeValuesFromManyClientsAtOnce) {
  const Servers servers;
  const auto value = " " + std::string(400'000, 'x');
  std::deque<Client> clients;
  for (int i = 0; i < 48; ++i) clients.emplace_back(servers.redis_port());
  for (std::size_t i = 0; i < clients.size(); ++i) clients[i].send("SET k" + std::to_string(i) + value);
  for (auto& client : clients) EXPECT_EQ(client.next(), "+OK");
}

TEST(RedisService, ReturnsATokenOnlyToTheHolder) {
  Client first(three().redis_port(0)), second(three().redis_port(1));
  const auto take = [](Client& client, const std::string& who) {
    for (const auto& line :
         {std::string("MULTI"), "SET fenced " + who + " NX PX 60000", "LOCKD.TOKEN fenced " + who})
      client.call(line);
    EXPECT_EQ(client.call("EXEC"), "*2");
    const auto taken = client.next();
    return taken + " " + client.next();
  };
  const auto token = take(first, "me");
  EXPECT_TRUE(token.starts_with("+OK :")) << token;
  EXPECT_EQ(first.call("LOCKD.TOKEN fenced me"), token.substr(4));
  EXPECT_EQ(take(second, "you"), "$-1 $-1");
  // This is one change and creates no key, so the token equals the one that a later read returns.
  for (const auto* line : {"MULTI", "DEL fenced", "SET fenced you", "LOCKD.TOKEN fenced you"})
    first.call(line);
  EXPECT_EQ(first.call("EXEC"), "*3");
  for (const auto* part : {":1", "+OK"}) EXPECT_EQ(first.next(), part);
  const auto reported = first.next();
  EXPECT_EQ(reported, first.call("LOCKD.TOKEN fenced you"));
  EXPECT_EQ(second.call("DEL fenced"), ":1");
}

TEST(RedisService, RunsAMultiUnlessAWatchedKeyHasChanged) {
  Client client(three().redis_port(0)), other(three().redis_port(2));
  client.call("SET watched 1");
  EXPECT_EQ(client.call("WATCH watched"), "+OK");
  EXPECT_EQ(other.call("INCR watched"), ":2");
  EXPECT_EQ(client.call("MULTI"), "+OK");
  EXPECT_EQ(client.call("INCR watched"), "+QUEUED");
  EXPECT_EQ(client.call("EXEC"), "*-1");
  EXPECT_EQ(client.call("MULTI"), "+OK");
  EXPECT_EQ(client.call("INCR watched"), "+QUEUED");
  EXPECT_EQ(client.call("GET watched"), "+QUEUED");
  EXPECT_EQ(client.call("EXEC"), "*2");
  EXPECT_EQ(client.next(), ":3");
  EXPECT_EQ(client.next(), "3");
  EXPECT_EQ(client.call("MULTI"), "+OK");
  EXPECT_TRUE(client.call("NOTHING").starts_with("-ERR unknown command"));
  EXPECT_EQ(client.call("PING"), "+QUEUED");
  EXPECT_TRUE(client.call("EXEC").starts_with("-EXECABORT"));
}

TEST(RedisService, NotifiesSubscribersAtOtherServers) {
  Client subscriber(three().redis_port(1)), publisher(three().redis_port(0));
  const auto read = [&](int lines) {
    std::string all;
    for (int i = 0; i < lines; ++i) all += subscriber.next() + " ";
    return all;
  };
  subscriber.call("SUBSCRIBE news __keyspace@0__:told");
  EXPECT_EQ(read(7), "subscribe news :1 *3 subscribe __keyspace@0__:told :2 ");
  // The watch is active once this server has applied it.
  publisher.call("SET told 1");
  EXPECT_EQ(read(4), "*3 message __keyspace@0__:told set ");
  publisher.call("PUBLISH news \"it is out\"");
  EXPECT_EQ(read(4), "*3 message news it is out ");
}

// A server finds the other Redis ports by polling, so it may not know them yet when a leader is elected.
bool finds_two_other_ports(int port) {
  for (int i = 0; i < 1000; ++i) {
    if (Client(port).call("SENTINEL SENTINELS mymaster") == "*2") return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

TEST(RedisService, CountsTheSubscribersOfAllServers) {
  Servers servers(3);
  const int leader = servers.leader(), second = (leader + 1) % 3, third = (leader + 2) % 3;
  ASSERT_TRUE(finds_two_other_ports(servers.redis_port(leader)));
  Client asker(servers.redis_port(leader));
  Wire by_name(servers.redis_port(second)), by_pattern(servers.redis_port(third));
  by_name.send("SUBSCRIBE deploy\r\n");
  by_name.read_until(":1\r\n");
  by_pattern.send("PSUBSCRIBE dep*\r\n");
  by_pattern.read_until(":1\r\n");
  EXPECT_EQ(asker.call("PUBSUB NUMSUB deploy"), "*2");
  EXPECT_EQ(asker.next(), "deploy");
  EXPECT_EQ(asker.next(), ":1");
  EXPECT_EQ(asker.call("PUBSUB CHANNELS de*"), "*1");
  EXPECT_EQ(asker.next(), "deploy");
  EXPECT_EQ(asker.call("PUBSUB NUMPAT"), ":1");
  EXPECT_EQ(asker.call("PUBLISH deploy now"), ":2");
  const auto before_kill = std::chrono::steady_clock::now();
  servers.kill(second);
  EXPECT_EQ(asker.call("PUBLISH deploy now"), ":1");
  // A server that was only cut off would still have its subscribers for 3 s.
  EXPECT_EQ(asker.call("PUBSUB CHANNELS de*"), "*0");
  EXPECT_GT(std::chrono::steady_clock::now() - before_kill, std::chrono::seconds(3));
  EXPECT_EQ(asker.call("PUBSUB NUMPAT"), ":1");
}

TEST(RedisService, CountsSubscribersAfterTheLeaderHasFailed) {
  Servers servers(3);
  const int leader = servers.leader();
  Client asker(servers.redis_port((leader + 1) % 3));
  Wire subscriber(servers.redis_port((leader + 2) % 3));
  subscriber.send("PSUBSCRIBE dep*\r\n");
  subscriber.read_until(":1\r\n");
  servers.kill(leader);
  servers.leader();
  EXPECT_EQ(asker.call("PUBSUB NUMPAT"), ":1");
}

std::string lockctl(const Servers& servers, const std::string& arguments) {
  return http_test::run(LOCKD_BINARY_DIR "/lockctl --endpoints " + servers.endpoints() + " " + arguments +
                        " 2>&1; echo exit $?");
}

TEST(RedisService, HasTheClustersTimeAtAServerWhoseClockIsAhead) {
  Servers servers(3, 2);
  servers.leader();
  const auto folder =
      std::filesystem::path(testing::TempDir()) / ("lockd-clock-" + std::to_string(::getpid()));
  std::filesystem::create_directory(folder);
  real::ClockOffsets offsets{};
  offsets.wall_ns = std::chrono::nanoseconds(std::chrono::hours(1)).count();
  std::ofstream(folder / "clock").write(reinterpret_cast<const char*>(&offsets), sizeof offsets);
  const auto all = servers.endpoints(), own = all.substr(all.rfind(',') + 1);
  const auto redis = testing_net::own_loopback_address() + ":" + std::to_string(servers.redis_port(2));
  {
    lockd_test::Program ahead(
        {"--data", servers.data(2), "--listen", own, "--members", all, "--redis", redis},
        {{"SKEWED_CLOCK_FILE", folder / "clock"}}, LOCKD_BINARY_DIR "/skewed/lockd");
    EXPECT_TRUE(ahead.says("serving on")) << ahead.output();
    Client client(servers.redis_port(2));
    EXPECT_EQ(client.call("TIME"), "*2");
    EXPECT_LT(std::abs(std::stoll(client.next()) - std::time(nullptr)), 60);
    EXPECT_THAT(lockctl(servers, "health --wait 20s"),
                AllOf(HasSubstr(own + ": its clock is "), HasSubstr(" ahead of"), HasSubstr("exit 0")));
  }
  std::filesystem::remove_all(folder);
}

TEST(RedisService, NamesTheSettingThatLimitsItsConnections) {
  Servers servers(1, 1, {"--max-connections", "3"});
  servers.leader();
  std::deque<Client> clients;
  for (int i = 0; i < 3; ++i) EXPECT_EQ(clients.emplace_back(servers.redis_port()).call("GET a"), "$-1");
  EXPECT_THAT(Client(servers.redis_port()).call("GET a"), HasSubstr("--max-connections"));
}

TEST(RedisService, WorksWithTheNarrowestLimitsThatAnOperatorCanSet) {
  const Servers servers;
  ASSERT_THAT(
      lockctl(servers,
              "limits listed=1 replies_per_session=1 text_bytes=64 value_bytes=1 ttl_min=1m ttl_max=1m "
              "names_per_request=1 locks=1 waiters=1 audit_entries=0"),
      HasSubstr("exit 0"));
  Client client(servers.redis_port());
  EXPECT_EQ(client.call("CLIENT SETNAME " + std::string(300, 'n')), "+OK");
  EXPECT_EQ(client.call("SET lock holder NX PX 30000"), "+OK");
  EXPECT_EQ(client.call("MSET a 1 b 2 c 3"), "+OK");
  EXPECT_EQ(client.call("EXISTS a b c d"), ":3");
  EXPECT_EQ(client.call("DBSIZE"), ":4");
  EXPECT_EQ(client.call(std::string("EVAL \"") + kRelease + "\" 1 lock holder"), ":1");
  EXPECT_EQ(client.call("FLUSHALL"), "+OK");
  EXPECT_EQ(client.call("DBSIZE"), ":0");
}

TEST(RedisService, SharesScriptsAmongServers) {
  ASSERT_TRUE(finds_two_other_ports(three().redis_port(1)));
  Client first(three().redis_port(0)), second(three().redis_port(1));
  for (auto* client : {&first, &second}) ASSERT_EQ(client->call("PUBSUB NUMPAT"), ":0");
  const auto digest = first.call("SCRIPT LOAD \"return 76\"");
  EXPECT_EQ(second.call("EVALSHA " + digest + " 0"), ":76");
  EXPECT_EQ(second.call("SCRIPT FLUSH"), "+OK");
  EXPECT_THAT(first.call("EVALSHA " + digest + " 0"), StartsWith("-NOSCRIPT"));
}

TEST(RedisService, LetsNoScriptChangeTheLibrariesOfALaterOne) {
  const Servers servers;
  Client client(servers.redis_port());
  for (const char* change : {"getmetatable('').__index.len = nil", "getmetatable('').__index = {}",
                             "select(2, pairs(string)).len = nil", "select(2, pairs(_G)).string = {}",
                             "setfenv(0, {})", "table.insert(string, 'x')"}) {
    client.call(std::string("EVAL \"") + change + "\" 0");
    EXPECT_EQ(client.call(std::string("EVAL \"return string.len('a') + ('b'):len() + #string --") + change +
                          "\" 0"),
              ":2")
        << change;
  }
  EXPECT_EQ(client.call("EVAL \"for k in pairs(string) do if k == 'len' then return 1 end end\" 0"), ":1");
}

TEST(RedisService, LimitsTheArgumentsOfAnInlineCommand) {
  const Servers servers;
  std::string command = "EXISTS";
  for (int i = 0; i < 100'000; ++i) command += " a";
  EXPECT_THAT(Client(servers.redis_port()).call(command), HasSubstr("the limit is 100000"));
}

TEST(RedisService, NamesTheLimitOfACommandWithTooLargeValues) {
  const Servers servers;
  Client client(servers.redis_port());
  std::string keys;
  for (int i = 0; i < 80; ++i) {
    keys += " k" + std::to_string(i);
    ASSERT_EQ(client.call("SETRANGE k" + std::to_string(i) + " 500000 x"), ":500001");
  }
  EXPECT_THAT(client.call("EXISTS" + keys), AllOf(StartsWith("-OOM"), HasSubstr("32 MiB")));
}

TEST(RedisService, KeepsNumberedDatabasesApart) {
  Client first(three().redis_port(0)), second(three().redis_port(1)), subscriber(three().redis_port(2));
  EXPECT_EQ(second.call("SELECT 1"), "+OK");
  subscriber.call("SUBSCRIBE __keyspace@1__:a");
  for (int i = 0; i < 3; ++i) subscriber.next();
  EXPECT_EQ(first.call("SET a zero"), "+OK");
  EXPECT_EQ(second.call("SET a one"), "+OK");
  for (const auto* part : {"*3", "message", "__keyspace@1__:a", "set"}) EXPECT_EQ(subscriber.next(), part);
  EXPECT_EQ(first.call("GET a"), "zero");
  EXPECT_EQ(first.call("KEYS a*"), "*1");
  EXPECT_EQ(first.next(), "a");
  for (const auto* line : {"WATCH a", "MULTI", "APPEND a !"}) second.call(line);
  EXPECT_EQ(second.call("EXEC"), "*1");
  EXPECT_EQ(second.next(), ":4");
  EXPECT_EQ(first.call("FLUSHDB"), "+OK");
  EXPECT_EQ(first.call("DBSIZE"), ":0");
  EXPECT_EQ(second.call("GET a"), "one!");
  EXPECT_EQ(second.call("FLUSHALL"), "+OK");
  EXPECT_EQ(second.call("DBSIZE"), ":0");
}

TEST(RedisService, OmitsRepliesOnRequest) {
  Client client(three().redis_port(0));
  client.send("CLIENT REPLY SKIP");
  client.send("SET quiet 1");
  EXPECT_EQ(client.call("GET quiet"), "1");
  client.send("CLIENT REPLY OFF");
  client.send("DEL quiet");
  EXPECT_EQ(client.call("CLIENT REPLY ON"), "+OK");
  EXPECT_EQ(client.call("EXISTS quiet"), ":0");
}

TEST(RedisService, WaitsForAnItemUntilItComesOrTheTimeIsUp) {
  Client waiting(three().redis_port(1)), other(three().redis_port(0));
  EXPECT_EQ(waiting.call("BLPOP queue 0.05"), "*-1");
  waiting.send("BLPOP empty queue 0");
  other.call("SET elsewhere 1");
  EXPECT_EQ(other.call("RPUSH queue a b"), ":2");
  for (const auto* part : {"*2", "queue", "a"}) EXPECT_EQ(waiting.next(), part);
  EXPECT_EQ(waiting.call("BRPOPLPUSH queue done 0"), "b") << "without waiting";
  EXPECT_TRUE(waiting.call("BLPOP queue -1").starts_with("-ERR timeout is negative"));
  EXPECT_EQ(waiting.call("EVAL \"return redis.call('blpop', 'done', 0)\" 0").substr(0, 4), "-ERR");
  EXPECT_EQ(other.call("DEL done elsewhere"), ":2");
}

TEST(RedisService, WakesAWaiterBehindOneThatWaitsForSomethingElse) {
  Client other(three().redis_port(0));
  const auto has_blocked = [&](int count) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (std::chrono::steady_clock::now() < deadline) {
      Wire info(three().redis_port(0));
      info.send("INFO\r\n");
      info.read_until("blocked_clients:");
      if (std::stoi(info.read_until("\r\n")) == count) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return false;
  };
  for (const auto* first : {"BRPOPLPUSH unused behind 0", "BZPOPMIN behind 0"}) {
    ASSERT_TRUE(has_blocked(0));
    Client head(three().redis_port(0)), waiting(three().redis_port(0));
    head.send(first);
    ASSERT_TRUE(has_blocked(1));
    waiting.send("BLPOP behind 10");
    ASSERT_TRUE(has_blocked(2));
    EXPECT_EQ(other.call("RPUSH behind a"), ":1");
    EXPECT_EQ(waiting.next(), "*2") << first;
  }
}

std::uint64_t metric_of(const Servers& servers, const std::string& name) {
  const auto text = servers.call("GET", "/metrics").body;
  const auto line = text.find("\nlockd_" + name);
  return std::stoull(text.substr(text.find(' ', line)));
}

TEST(RedisService, KeepsNoWatchOfACommandThatHasEnded) {
  const Servers servers;
  Client client(servers.redis_port()), subscriber(servers.redis_port());
  constexpr std::uint64_t kCommands = 40;
  for (std::uint64_t i = 0; i < kCommands; ++i) {
    ASSERT_EQ(client.call("BLPOP queue 0.01"), "*-1");
    ASSERT_EQ(subscriber.call("SUBSCRIBE c" + std::to_string(i)), "*3");
    for (int part = 0; part < 3; ++part) subscriber.next();
  }
  EXPECT_EQ(client.call("SET later 1"), "+OK");
  // The server's own feed is one, and the last commands' may not be closed yet.
  EXPECT_LE(metric_of(servers, "watches"), 3u);
}

TEST(RedisService, WritesForAClientWithALongName) {
  Client client(three().redis_port(0));
  EXPECT_EQ(client.call("CLIENT SETNAME " + std::string(300, 'n')), "+OK");
  EXPECT_EQ(client.call("SET named 1"), "+OK");
  EXPECT_EQ(client.call("DEL named"), ":1");
}

TEST(RedisService, TakesNothingForAClientThatHasLeft) {
  Client other(three().redis_port(0));
  {
    Client gone(three().redis_port(0));
    gone.send("BLPOP left 0");
    gone.send("PING");
  }
  EXPECT_EQ(other.call("EXISTS left"), ":0");
  EXPECT_EQ(other.call("RPUSH left a"), ":1");
  EXPECT_EQ(other.call("BLPOP left 0.2"), "*2");
}

TEST(RedisService, RepliesToTheHandshakesOfClientLibraries) {
  Client client(three().redis_port(0));
  EXPECT_EQ(client.call("PING"), "+PONG");
  EXPECT_EQ(client.call("HELLO 3"), "%7");
  EXPECT_TRUE(client.call("HELLO 4").starts_with("server")) << "the rest of the first reply";
  EXPECT_EQ(Client(three().redis_port(0)).call("CLIENT SETNAME x"), "+OK");
  EXPECT_EQ(Client(three().redis_port(0)).call("SELECT 16").substr(0, 4), "-ERR");
  EXPECT_EQ(Client(three().redis_port(0)).call("WAIT 1 0"), ":1");
  // An expiry that stands for "never" is capped at a hundred years.
  EXPECT_EQ(Client(three().redis_port(0)).call("SET far x PXAT 4503599627370495"), "+OK");
  EXPECT_TRUE(Client(three().redis_port(0)).call("PTTL far").starts_with(":3153"));
}

TEST(RedisService, RefusesCommandsOverTheTransactionLimits) {
  Client client(three().redis_port(0));
  const std::string large(900'000, 'x');
  EXPECT_TRUE(client.call("SET big " + large).starts_with("-OOM ")) << "larger than the value limit";
  client.call("MULTI");
  for (int i = 0; i < 12; ++i) client.call("SET big" + std::to_string(i) + " " + large);
  EXPECT_TRUE(client.call("EXEC").starts_with("-EXECABORT"));
  EXPECT_EQ(client.call("RPUSH long " + std::string(300'000, 'x')), ":1");
  EXPECT_THAT(client.call("RPUSH long " + std::string(300'000, 'x')),
              AllOf(StartsWith("-OOM "), HasSubstr("520192")));
  EXPECT_EQ(client.call("DEL long"), ":1");
  std::string keys;
  for (int i = 0; i < 300; ++i) keys += " k" + std::to_string(i);
  EXPECT_TRUE(client.call("DEL" + keys).starts_with("-OOM transaction too large"));
  EXPECT_TRUE(client.call("SET " + std::string(2'000, 'k') + " v")
                  .starts_with("-ERR " + refusal(lock::Code::key_too_long, 1'024).text()));
  EXPECT_EQ(client.call("PING"), "+PONG");
}

TEST(RedisService, WaitsForAClientThatReadsSlowly) {
  Client late(three().redis_port(0));
  const std::string text(500'000, 'x');
  std::thread sending([&] {
    for (int i = 0; i < 60; ++i) late.send("ECHO " + text);
  });
  EXPECT_EQ(Client(three().redis_port(0)).call("PING"), "+PONG") << "the server goes on";
  for (int i = 0; i < 60; ++i) ASSERT_EQ(late.next().size(), text.size());
  sending.join();
}

TEST(RedisService, RunsTheCommandsThatArrivedBeforeADisconnect) {
  Client other(three().redis_port(0));
  {
    Client gone(three().redis_port(0));
    // In one write: closing a socket with an unread reply discards what it has not sent yet.
    std::string commands = "INCR said";
    for (int i = 1; i < 50; ++i) commands += "\r\nINCR said";
    gone.send(commands);
  }
  while (other.call("GET said") != "50") ASSERT_TRUE(other.call("PING") == "+PONG");
  EXPECT_EQ(other.call("DEL said"), ":1");
}

// A retry queue for an empty key name must be left like any other.
TEST(RedisService, CountsAllKeysAndWritesWhileOthersDo) {
  Client counting(three().redis_port(0)), writing(three().redis_port(1));
  for (int i = 0; i < 30; ++i) {
    for (const auto* line : {"MULTI", "DBSIZE", "SET counted 1"}) counting.call(line);
    writing.send("SET meanwhile 1");
    ASSERT_EQ(counting.call("EXEC"), "*2");
    counting.next();
    counting.next();
    ASSERT_EQ(writing.next(), "+OK");
  }
  EXPECT_EQ(writing.call("DEL counted meanwhile"), ":2");
}

TEST(RedisService, WatchesAKeyOfTheDatabaseThatWasChosenThen) {
  Client client(three().redis_port(0)), other(three().redis_port(1));
  for (const auto* line : {"WATCH a", "SELECT 1", "MULTI", "SET b 1"}) client.call(line);
  other.call("SET a 1");
  EXPECT_EQ(client.call("EXEC"), "*-1");
  for (const auto* line : {"SELECT 0", "WATCH a", "SELECT 1"}) client.call(line);
  other.call("SELECT 1");
  other.call("SET a 1");
  for (const auto* line : {"MULTI", "SET b 1"}) client.call(line);
  EXPECT_EQ(client.call("EXEC"), "*1");
  EXPECT_EQ(client.next(), "+OK");
  EXPECT_EQ(client.call("FLUSHALL"), "+OK");
}

TEST(RedisService, RunsPipelinedCommandsInOrder) {
  Client client(three().redis_port(0));
  EXPECT_EQ(client.call("SET first 1\r\nRESET\r\nGET first\r\nDEL first\r\nGET first"), "+OK");
  for (const auto* reply : {"+RESET", "1", ":1", "$-1"}) EXPECT_EQ(client.next(), reply);
}

TEST(RedisService, DisconnectsAnHttpClient) {
  Wire wire(three().redis_port(0));
  wire.send("POST / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\nSET stolen 1\r\n");
  EXPECT_EQ(wire.rest(), "-ERR HTTP request on the Redis port; use the address of lockd --http\r\n");
  EXPECT_EQ(Client(three().redis_port(0)).call("EXISTS stolen"), ":0");
}

TEST(RedisService, KeepsAcknowledgedWritesWhenTheLeaderDies) {
  Servers servers(3);
  const auto leader = servers.leader();
  const auto other = (leader + 1) % 3;
  Client client(servers.redis_port(other));
  EXPECT_EQ(client.call("SET lock me NX PX 60000"), "+OK");
  const auto token = client.call("LOCKD.TOKEN lock");
  servers.kill(leader);
  EXPECT_EQ(client.call("SET lock you NX PX 60000"), "$-1");
  EXPECT_EQ(client.call("GET lock"), "me");
  EXPECT_EQ(client.call("DEL lock"), ":1");
  EXPECT_EQ(client.call("SET lock you NX PX 60000"), "+OK");
  EXPECT_GT(std::stoul(client.call("LOCKD.TOKEN lock").substr(1)), std::stoul(token.substr(1)));
}

// Sends the commands in one write, and returns their replies.
std::vector<std::string> pipelined(Client& client, const std::vector<std::string>& commands) {
  std::string all;
  for (const auto& command : commands) all += (all.empty() ? "" : "\r\n") + command;
  client.send(all);
  std::vector<std::string> replies;
  while (replies.size() < commands.size()) replies.push_back(client.next());
  return replies;
}

TEST(RedisPipeline, SharesCommitsAmongCommandsAndScripts) {
  Servers servers(1);
  Client client(servers.redis_port());
  EXPECT_EQ(client.call("SET warm 1"), "+OK");
  const auto commit = [&] { return servers.call("GET", "/health").json().value("commit", 0); };
  const auto before = commit();
  std::vector<std::string> takes, releases;
  for (int i = 0; i < 400; ++i) {
    takes.push_back("SET lock" + std::to_string(i) + " me NX PX 600000");
    releases.push_back(std::string("EVAL \"") + kRelease + "\" 1 lock" + std::to_string(i) + " me");
  }
  EXPECT_THAT(pipelined(client, takes), testing::Each("+OK"));
  EXPECT_THAT(pipelined(client, releases), testing::Each(":1"));
  EXPECT_LT(commit() - before, 200);
}

// Sends this many commands of 100 kB, each with a reply of that size, and reads nothing.
void send_echoes(Client& client, int count) {
  for (int i = 0; i < count; ++i) client.send("ECHO " + std::string(100'000, 'x'));
}

TEST(RedisPipeline, CompletesForAClientThatSendsAllOfItBeforeItReads) {
  const Servers servers;
  Client client(servers.redis_port());
  send_echoes(client, 650);
  client.send("SET last 1");
  for (int i = 0; i < 650; ++i) ASSERT_EQ(client.next().size(), 100'000u) << i;
  EXPECT_EQ(client.next(), "+OK");
}

TEST(RedisPipeline, IsRefusedBeyondTheInputThatTheServerKeeps) {
  Servers servers;
  Client client(servers.redis_port());
  send_echoes(client, 1'300);
  client.send("SET last 1");
  EXPECT_TRUE(servers.program().says("pipeline too large: the client has sent 64 MiB"));
  EXPECT_EQ(Client(servers.redis_port()).call("EXISTS last"), ":0");
}

TEST(RedisPipeline, LeavesMemoryForTheOtherConnectionsOfItsAccount) {
  Servers servers;
  std::deque<Client> clients;
  for (int i = 0; i < 4; ++i) send_echoes(clients.emplace_back(servers.redis_port()), 650);
  EXPECT_TRUE(servers.program().says("pipeline too large"));
  EXPECT_EQ(Client(servers.redis_port()).call("SET large " + std::string(400'000, 'x')), "+OK");
}

TEST(RedisPipeline, GivesEachCommandItsOwnResult) {
  Client client(three().redis_port(0));
  const auto too_long = "SET " + std::string(2'000, 'k') + " 1";
  EXPECT_THAT(
      pipelined(client, {"INCR piped", "LPUSH piped x", "INCR piped", too_long, "GET", "INCR piped",
                         "EVAL \"redis.call('incr', KEYS[1]) while true do end\" 1 piped",
                         "EVAL \"redis.call('incr', KEYS[1]) error('x')\" 1 piped", "MULTI", "INCR piped",
                         "DISCARD", "SELECT 1", "GET piped", "SELECT 0", "GET piped", "*x"}),
      testing::ElementsAre(":1", StartsWith("-WRONGTYPE"), ":2", StartsWith("-"), StartsWith("-ERR wrong"),
                           ":3", HasSubstr("nothing was written"), StartsWith("-ERR"), "+OK", "+QUEUED",
                           "+OK", "+OK", "$-1", "+OK", "4", StartsWith("-ERR")));
}

TEST(RedisPipeline, GivesEveryHolderANewToken) {
  Client client(three().redis_port(1));
  std::vector<std::string> commands;
  for (const std::string owner : {"a", "b", "c", "d"})
    commands.insert(commands.end(),
                    {"DEL passed", "SET passed " + owner + " NX", "LOCKD.TOKEN passed " + owner});
  const auto replies = pipelined(client, commands);
  std::int64_t last = 0;
  for (std::size_t i = 2; i < replies.size(); i += 3) {
    ASSERT_THAT(replies[i], StartsWith(":"));
    const auto token = std::stoll(replies[i].substr(1));
    EXPECT_GT(token, std::exchange(last, token));
  }
}

TEST(RedisPipeline, FinishesBesideOtherWritersOfAKey) {
  constexpr int kClients = 6, kRounds = 100;
  {
    std::deque<std::jthread> clients;
    for (int number = 0; number < kClients; ++number) {
      clients.emplace_back([number] {
        Client client(three().redis_port(number % 3));
        std::vector<std::string> commands;
        for (int i = 0; i < kRounds; ++i)
          commands.insert(commands.end(), {"INCR hot", "INCR cool" + std::to_string(number)});
        const auto replies = pipelined(client, commands);
        EXPECT_THAT(replies, testing::Each(StartsWith(":")));
        EXPECT_EQ(replies.back(), ":" + std::to_string(kRounds));
      });
    }
  }
  EXPECT_EQ(Client(three().redis_port(0)).call("GET hot"), std::to_string(kClients * kRounds));
}

}  // namespace
}  // namespace redis_test
