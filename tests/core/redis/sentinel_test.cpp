// The monitor and the sentinel of server 2, in a cluster whose health the test sets.
#include "core/redis/sentinel.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/redis/monitor.hpp"
#include "core/redis/shared.hpp"
#include "tests/core/holder/fakes.hpp"
#include "tests/core/redis/process_cpu_clock.hpp"

namespace redis::sentinel_test {
namespace {

using namespace std::chrono_literals;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

struct PausableLoop : holder::FakeLoop {
  base::Instant now() const override { return FakeLoop::now() + paused_for; }
  std::chrono::nanoseconds wall_time() const override { return true_time() + ahead; }
  std::chrono::nanoseconds true_time() const { return now().since_origin + 1000h; }
  base::Duration paused_for{0}, ahead{0};
};

struct Server {
  lock::Health health;
  bool is_silent = false;
  std::optional<base::Duration> ahead = 0s;  // nullopt: it reports no time
};

// Replies after a millisecond, or when the server is no longer silent.
class HealthDriver : public client::Driver {
 public:
  HealthDriver(PausableLoop& loop, const Server& server)
      : loop_(loop), server_(server), timer_(loop.make_timer()) {}
  void give_up(client::CallId) override {}
  void on_lost(OnLost) override {}
  const client::Client& protocol() const override { throw std::logic_error("not needed"); }

 private:
  client::CallId start(client::Question, std::optional<base::Duration>, lock::Consistency,
                       Handlers handlers) override {
    reply_soon(handlers.finished);
    return {};
  }
  void reply_soon(const OnFinished& finished) {
    timer_->start(1ms, [this, finished] {
      if (server_.is_silent) return reply_soon(finished);
      auto health = server_.health;
      if (server_.ahead) health.wall_time_us = (loop_.true_time() + *server_.ahead) / 1us;
      finished({{}, lock::Reply(health), {}, {}});
    });
  }

  const PausableLoop& loop_;
  const Server& server_;
  std::unique_ptr<client::Timer> timer_;
};

// Returns the strings of a reply, each followed by a space.
std::string flatten(const Reply& reply) {
  if (const auto* text = base::get_if<std::string>(&reply.value)) return *text + " ";
  if (const auto* failure = base::get_if<Failure>(&reply.value)) return failure->text;
  if (reply == Reply{NilArray{}}) return "nil";
  const auto* map = base::get_if<Map>(&reply.value);
  std::string all;
  for (const auto& item : map ? map->items : base::get<Array>(reply.value).items) all += flatten(item);
  return all;
}

// Server N has the member address hN:7101 and the Redis address hN:638N.
class RedisMonitor : public testing::Test {
 protected:
  RedisMonitor() {
    set_members({1, 2, 3});
    elect(3);
  }

  static std::string member(std::uint64_t id) { return "h" + std::to_string(id) + ":7101"; }
  Server& server(std::uint64_t id) { return servers_[member(id)]; }
  void set_members(const std::vector<std::uint64_t>& ids) {
    std::vector<std::string> members;
    for (const auto id : ids) {
      members.push_back(member(id));
      auto& health = server(id).health;
      health.node = id;
      health.redis_address = "h" + std::to_string(id) + ":638" + std::to_string(id);
    }
    server(2).health.members = members;
  }
  void elect(std::uint64_t leader) {
    for (auto& [address, each] : servers_) each.health.leader = leader;
  }
  void start(bool is_address_guessed = false) {
    const auto open_driver = [this](const client::Config& config) {
      return std::make_unique<HealthDriver>(loop_, servers_.at(config.endpoints.at(0)));
    };
    monitor_.emplace(shared_, Monitor::Config{{"h2", "6382"}, member(2), is_address_guessed},
                     Monitor::Ports{open_driver, [this] { ++closings_; }});
    loop_.pass(10ms);
  }
  std::string ask(Arguments args) {
    args.insert(args.begin(), "SENTINEL");
    return flatten(shared_.sentinel.reply(args, {"reached", "1"}));
  }
  std::string master() { return ask({"get-master-addr-by-name", "mymaster"}); }
  std::string refusal(const std::string& name) {
    const auto reply = shared_.sentinel.refusal(name);
    return reply ? flatten(*reply) : "";
  }

  std::int64_t clock_ahead_ms() { return (shared_.clock.now() - loop_.true_time()) / 1ms; }

  PausableLoop loop_;
  ProcessCpuClock cpu_clock_;
  Shared shared_{loop_, cpu_clock_, {}};
  std::map<std::string, Server> servers_;
  std::optional<Monitor> monitor_;
  int closings_ = 0;
};

TEST_F(RedisMonitor, KeepsTheMedianTimeThroughAFailoverAndAStepOfItsOwnClock) {
  server(1).ahead = -60s;
  server(3).ahead = 2s;
  loop_.ahead = 60s;
  start();
  EXPECT_EQ(clock_ahead_ms(), 2'000);
  server(3).is_silent = true;
  elect(1);
  loop_.pass(1min);
  EXPECT_EQ(clock_ahead_ms(), 2'000);
  loop_.ahead = 1h;
  EXPECT_EQ(clock_ahead_ms(), 2'000);
  server(3).is_silent = false;
  loop_.pass(2ms);
  EXPECT_EQ(clock_ahead_ms(), 2'000) << "after a reply that took a minute";
}

TEST_F(RedisMonitor, TurnsTheTimeBackOnlyForALargeCorrection) {
  server(1).ahead = -1h;
  server(3).ahead = 1h;
  start();
  const auto before = shared_.clock.now();
  loop_.ahead = -500ms;
  EXPECT_EQ(shared_.clock.now(), before);
  loop_.ahead = -5s;
  EXPECT_EQ(shared_.clock.now(), before - 5s);
}

TEST_F(RedisMonitor, TrustsItsOwnClockOnceAMajorityAgrees) {
  server(1).is_silent = true;
  start();
  EXPECT_TRUE(shared_.clock.is_ready());
}

TEST_F(RedisMonitor, WaitsBrieflyForAThirdClockAndThenUsesTheEarlierOfTwo) {
  server(1).is_silent = true;
  loop_.ahead = 60s;
  start();
  EXPECT_FALSE(shared_.clock.is_ready());
  loop_.pass(1s);
  EXPECT_TRUE(shared_.clock.is_ready());
  EXPECT_EQ(clock_ahead_ms(), 0);
}

TEST_F(RedisMonitor, UsesItsOwnClockIfNoOtherServerReportsOne) {
  server(1).ahead = server(3).ahead = std::nullopt;
  loop_.ahead = 60s;
  start();
  EXPECT_TRUE(shared_.clock.is_ready());
  EXPECT_EQ(clock_ahead_ms(), 60'000);
}

TEST_F(RedisMonitor, NamesTheLeaderAndFollowsItsChanges) {
  start();
  EXPECT_EQ(master(), "h3 6383 ");
  elect(0);
  loop_.pass(600ms);
  EXPECT_EQ(master(), "h3 6383 ") << "during an ordinary election";
  elect(1);
  monitor_->poll_now();
  loop_.pass(2ms);
  EXPECT_EQ(master(), "h1 6381 ");
  EXPECT_EQ(closings_, 0);
}

TEST_F(RedisMonitor, NamesItselfOnceItHasALeaderUntilItKnowsTheLeadersAddress) {
  server(3).is_silent = true;
  elect(0);
  start();
  EXPECT_THAT(master(), StartsWith("ERR no master"));
  elect(3);
  loop_.pass(250ms);
  EXPECT_EQ(master(), "reached 1 ");
  EXPECT_THAT(ask({"MASTERS"}), HasSubstr("flags master "));
  server(3).is_silent = false;
  loop_.pass(2ms);
  EXPECT_EQ(master(), "h3 6383 ");
}

TEST_F(RedisMonitor, NamesTheFirstHealthyServerIfTheLeaderHasNoRedisPort) {
  server(3).health.redis_address = "";
  start();
  EXPECT_EQ(master(), "h1 6381 ");
  EXPECT_THAT(ask({"MASTER", "m"}), HasSubstr("num-other-sentinels 1 "));
  elect(0);
  loop_.pass(2500ms);
  elect(3);
  monitor_->poll_now();
  loop_.pass(1ms);
  EXPECT_EQ(master(), "h1 6381 ") << "a long election is not a failure of that server";
  server(1).is_silent = true;
  loop_.pass(2100ms);
  EXPECT_EQ(master(), "h2 6382 ");
  server(1).is_silent = false;
  loop_.pass(2ms);
  EXPECT_EQ(master(), "h1 6381 ");
  server(1).health.leader = 0;
  loop_.pass(2100ms);
  EXPECT_EQ(master(), "h2 6382 ");
}

TEST_F(RedisMonitor, IgnoresAddressesThatItsClientsCannotUse) {
  server(3).health.redis_address = "127.0.0.1:6379";
  server(1).health.cluster = 99;
  start();
  loop_.pass(1100ms);
  EXPECT_EQ(master(), "h2 6382 ");
  EXPECT_EQ(ask({"SENTINELS", "m"}), "");
}

TEST_F(RedisMonitor, FollowsChangesOfMembersAndMarksSilentOnes) {
  start();
  set_members({2, 3, 4});
  elect(3);
  server(4).health.redis_address = "[fd00::4]:6384";
  loop_.pass(300ms);
  const auto id = std::string(39, '0');
  EXPECT_EQ(ask({"SENTINELS", "m"}), "name h3:6383 ip h3 port 6383 runid " + id + "3 flags sentinel " +
                                         "name [fd00::4]:6384 ip fd00::4 port 6384 runid " + id +
                                         "4 flags sentinel ");
  server(4).is_silent = true;
  loop_.pass(2100ms);
  const auto replicas = ask({"SLAVES", "m"});
  EXPECT_THAT(replicas, HasSubstr("2 flags slave role-reported slave master-link-status ok master-host h3 "));
  EXPECT_THAT(replicas, HasSubstr("4 flags s_down,slave,disconnected "));
}

TEST_F(RedisMonitor, IsUnhealthyAfterThreeSecondsWithoutALeader) {
  start();
  elect(0);
  loop_.pass(1100ms);
  EXPECT_THAT(ask({"MASTERS"}), HasSubstr("s_down,o_down"));
  loop_.pass(1800ms);
  EXPECT_EQ(refusal("SET"), "");
  loop_.pass(400ms);
  EXPECT_EQ(closings_, 1);
  EXPECT_THAT(refusal("SET"), StartsWith("CLUSTERDOWN "));
  EXPECT_THAT(refusal("PING"), StartsWith("ERR "));
  EXPECT_EQ(refusal("SENTINEL") + refusal("HELLO") + refusal("SUBSCRIBE") + refusal("MULTI"), "");
  EXPECT_EQ(master(), "nil");
  loop_.pass(10s);
  elect(3);
  loop_.pass(300ms);
  EXPECT_EQ(refusal("SET"), "");
  EXPECT_EQ(master(), "h3 6383 ");
  EXPECT_EQ(closings_, 1);
}

TEST_F(RedisMonitor, IsUnhealthyWhileItsOwnServerIsStalled) {
  start();
  server(2).is_silent = true;
  loop_.pass(3300ms);
  EXPECT_EQ(closings_, 1);
  server(2).is_silent = false;
  loop_.pass(2ms);
  EXPECT_TRUE(shared_.sentinel.is_healthy());
}

TEST_F(RedisMonitor, KeepsItsClientsButNamesNoFormerMasterAfterAPause) {
  elect(2);
  start();
  loop_.paused_for = 10s;
  EXPECT_THAT(master(), StartsWith("ERR no master"));
  loop_.pass(300ms);
  EXPECT_THAT(master(), StartsWith("ERR no master")) << "its server has not yet heard of the new leader";
  elect(1);
  monitor_->poll_now();
  loop_.pass(250ms);
  EXPECT_EQ(master(), "h1 6381 ");
  EXPECT_EQ(closings_, 0);
}

TEST_F(RedisMonitor, TheOnlyMemberWithAWildcardNamesTheAddressThatTheClientReached) {
  set_members({2});
  elect(2);
  start(true);
  loop_.paused_for = 10s;
  EXPECT_EQ(master(), "reached 1 ");
  set_members({1, 2});
  elect(2);
  loop_.pass(300ms);
  EXPECT_EQ(master(), "h2 6382 ");
}

class RedisAnnouncements : public testing::Test {
 protected:
  std::vector<std::string> name_master(const std::string& host) {
    return sentinel_.update({.address = {"self", "1"}, .master = Sentinel::Master{1, {host, "1"}}});
  }
  void use(const std::string& name) { sentinel_.reply({"SENTINEL", "get-master-addr-by-name", name}, {}); }

  Sentinel sentinel_;
};

TEST_F(RedisAnnouncements, CoverEachUsedNameOnceForEachChange) {
  EXPECT_THAT(name_master("a"), IsEmpty());
  for (const char* name : {"jobs", "mymaster", "jobs", "mymaster x 1 forged 1", ""}) use(name);
  use(std::string(257, 'x'));
  EXPECT_THAT(name_master("a"), IsEmpty());
  EXPECT_THAT(name_master("b"), ElementsAre("lockd a 1 b 1", "mymaster a 1 b 1", "jobs a 1 b 1"));
}

TEST_F(RedisAnnouncements, CoverOnlyTheMostRecentNames) {
  name_master("a");
  for (int i = 0; i < 300; ++i) {
    use("name" + std::to_string(i));
    use("jobs");
  }
  const auto messages = name_master("b");
  EXPECT_EQ(messages.size(), 258u);
  EXPECT_THAT(messages, Contains("jobs a 1 b 1"));
}

TEST_F(RedisAnnouncements, RepeatTheMasterForAClientThatGotNone) {
  name_master("a");
  sentinel_.update({.is_healthy = false, .master = sentinel_.view().master, .is_master_known = false});
  use("mymaster");
  EXPECT_THAT(name_master("a"), Contains("mymaster a 1 a 1"));
  EXPECT_THAT(name_master("a"), IsEmpty());
}

TEST_F(RedisAnnouncements, CorrectAStandIn) {
  sentinel_.update({.address = {"self", "1"}, .is_master_known = false, .stands_in = true});
  use("mymaster");
  EXPECT_THAT(name_master("a"), Contains("mymaster self 1 a 1"));
}

TEST(RedisConfig, ClaimsOnlyTheEventClassesThatExist) {
  for (const char* classes : {"AKE", "Kg$", "Ee"})
    EXPECT_EQ(config_reply({"CONFIG", "SET", "notify-keyspace-events", classes}), ok());
  EXPECT_EQ(flatten(config_reply({"CONFIG", "GET", "notify-*"})), "notify-keyspace-events g$lshzxKE ");
}

TEST(SentinelNames, AreNotDisplacedByAnonymousClients) {
  Sentinel sentinel;
  const auto ask = [&](const std::string& name, const Sentinel::Asker& asker) {
    sentinel.reply({"SENTINEL", "MASTER", name}, {"a", "1"}, asker);
  };
  sentinel.update({.master = Sentinel::Master{1, {"a", "1"}}});
  ask("of-team", {"team", 1});
  ask("of-anonymous", {"", 2});
  for (const char* name : {"of-team", "of-anonymous"}) ask(name, {"", 3});
  for (int i = 0; i < 300; ++i) ask("one-" + std::to_string(i), {"", 3});
  for (int i = 0; i < 300; ++i) ask("many-" + std::to_string(i), {"", 4 + i});
  const auto messages = sentinel.update({.master = Sentinel::Master{2, {"b", "1"}}});
  EXPECT_THAT(messages, testing::IsSupersetOf({"of-team a 1 b 1", "of-anonymous a 1 b 1"}));
}

}  // namespace
}  // namespace redis::sentinel_test
