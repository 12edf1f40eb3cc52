// One session on a cluster whose replies the test gives.
#include "core/redis/session.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>

#include "tests/core/holder/fakes.hpp"
#include "tests/core/redis/process_cpu_clock.hpp"

namespace redis {
namespace {

using namespace std::chrono_literals;
using holder::FakeDriver;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

class RedisSession : public testing::Test {
 protected:
  RedisSession() { EXPECT_TRUE(session->begin().ok()); }
  ~RedisSession() override { session->abandon(); }

  static std::unique_ptr<client::Driver> open(FakeDriver*& driver) {
    auto opened = std::make_unique<FakeDriver>();
    driver = opened.get();
    return opened;
  }
  void send(Arguments args) {
    session->handle(std::move(args), [] {});
  }
  // Returns what the client has received since the last call, with spaces for line ends.
  std::vector<std::string> received() { return std::exchange(output, {}); }

  // The subscription begins after this log index.
  void subscribe(const Arguments& args, std::uint64_t index = 10) {
    const bool is_first = feed == nullptr;
    send(args);
    if (is_first) from_feed(lock::Reset{1, {}});
    watcher->find<lock::Watch>()->handlers.noticed(lock::Reset{index, {}});
    watcher->finish<lock::Watch>(client::TimedOut{});
    EXPECT_EQ(received().size(), 1u);
  }
  void from_feed(const lock::Reply& reply) { feed->find<lock::Watch>()->handlers.noticed(reply); }
  void write(std::uint64_t index, const std::string& key, const std::string& events = {}) {
    from_feed(lock::Changes{index, {{index, lock::scoped(key), "written", {}, {}, "m", {}, {}, events}}});
  }
  static lock::Keys found(const std::string& key, std::uint32_t also_read) {
    return {{{key, base::Bytes("1"), lock::Revision(3), lock::Revision(3), 1, {}, {}}}, false, also_read};
  }

  holder::FakeLoop loop;
  ProcessCpuClock cpu_clock;
  FakeDriver *own = nullptr, *watcher = nullptr, *feed = nullptr;
  std::vector<std::string> output;
  std::string hidden;  // the names that the client may not see
  bool is_connected = true, was_disconnected = false, has_account = true;
  Shared shared{loop, cpu_clock, [this](const client::Config&) { return open(feed); }};
  std::shared_ptr<Session> session = std::make_shared<Session>(Session::Context{
      .shared = shared,
      .remote = "client",
      .server = {"host", "1"},
      .identify = [](const std::string&) { return lock::Identity{}; },
      .open_driver = [this](const client::Config& config,
                            const lock::Identity&) { return open(config.who.empty() ? watcher : own); },
      .send =
          [this](const Reply& reply, int protocol) {
            auto& text = output.emplace_back();
            redis::write(reply, protocol, text);
            std::erase(text, '\r');
            std::ranges::replace(text, '\n', ' ');
          },
      .is_connected = [this] { return is_connected; },
      .disconnect = [this] { was_disconnected = true; },
      .may_see = [this](const lock::Identity&, const std::string& names) { return names != hidden; },
      .authorize =
          [this](const lock::Identity&, lock::Need need, const Session::Decided& decided) {
            if (has_account || need < lock::Need::account) return decided(lock::Privileges());
            decided(lock::refusal(lock::Code::anonymous_has_no_rights));
          }});
};

TEST_F(RedisSession, ReadsSeveralKeysWithOneQuery) {
  send({"MGET", "a", "b"});
  EXPECT_THAT(own->reply<lock::GetKeys>(found("b", 1)).also, ElementsAre("b"));
  EXPECT_THAT(received(), ElementsAre("*2 $-1 $1 1 "));
}

// Returns the reply to a read of the key `h`, a large hash whose field `f` has this text.
lock::Keys large_hash(std::uint64_t revision, const std::string& text, bool has_value = true) {
  const auto value = encode(Hash{{"f", text}, {"padding", std::string(8'000, 'x')}});
  return {
      {{"h", base::Bytes(has_value ? value : ""), lock::Revision(revision), lock::Revision(1), 1, {}, {}}}};
}

TEST_F(RedisSession, ReadsOnlyTheRevisionOfALargeCollectionUntilItChanges) {
  send({"HGET", "h", "f"});
  EXPECT_FALSE(own->reply<lock::GetKeys>(large_hash(3, "a")).without_values);
  send({"HGET", "h", "f"});
  EXPECT_TRUE(own->reply<lock::GetKeys>(large_hash(3, "", false)).without_values);
  send({"HGET", "h", "f"});
  EXPECT_TRUE(own->reply<lock::GetKeys>(large_hash(4, "", false)).without_values);
  EXPECT_FALSE(own->reply<lock::GetKeys>(large_hash(5, "b")).without_values);
  send({"HGET", "h", "f"});
  own->reply<lock::GetKeys>(lock::Keys{});
  EXPECT_THAT(received(), ElementsAre("$1 a ", "$1 a ", "$1 b ", "$-1 "));
}

TEST_F(RedisSession, ReadsOnlyTheRevisionOfALargeCollectionThatItHasWritten) {
  send({"HSET", "h", "f", "b"});
  own->reply<lock::GetKeys>(large_hash(3, "a"));
  own->reply<lock::Transaction>(lock::Committed{lock::Revision(4), 0, {}});
  send({"HGET", "h", "f"});
  EXPECT_TRUE(own->reply<lock::GetKeys>(large_hash(4, "", false)).without_values);
  EXPECT_THAT(received(), ElementsAre(":0 ", "$1 b "));
}

TEST_F(RedisSession, KeepsARefusedChangeAndARefusedReadAwayFromADecodedCollection) {
  send({"HSET", "h", "f", "b"});
  own->reply<lock::GetKeys>(large_hash(3, "a"));
  own->reply<lock::Transaction>(lock::refusal(lock::Code::server_busy));
  send({"HGET", "h", "f"});
  own->reply<lock::GetKeys>(lock::refusal(lock::Code::anonymous_has_no_rights));
  send({"HGET", "h", "f"});
  EXPECT_TRUE(own->reply<lock::GetKeys>(large_hash(3, "", false)).without_values);
  EXPECT_THAT(received(), ElementsAre(StartsWith("-"), StartsWith("-"), "$1 a "));
}

TEST(RedisCollectionCache, EvictsTheLeastRecentlyUsedAtItsLimit) {
  CollectionCache cache({.memory_max = 20'000});
  const auto view_of = [](const char* key) {
    auto view = large_hash(3, "a").keys.front();
    view.key = key;
    return view;
  };
  for (const char* key : {"a", "b", "a", "c"}) cache.decode(view_of(key));
  EXPECT_TRUE(cache.contains("a") && cache.contains("c"));
  EXPECT_FALSE(cache.contains("b"));
}

TEST_F(RedisSession, GivesEachCommandALaterTimeWhileTheClockStandsStill) {
  const Arguments script{"EVAL", "return redis.call('TIME')[2] + 0", "0"};
  loop.jump(5s - loop.now().since_origin + 998us);
  send(script);
  session->handle_together({script, script, {"TIME"}}, [](std::size_t) {});
  for (const auto& args : {Arguments{"MULTI"}, script, script, Arguments{"EXEC"}, script}) send(args);
  EXPECT_THAT(received(), ElementsAre(":998 ", ":999 ", ":1000 ", "*2 $1 5 $4 1001 ", "+OK ", "+QUEUED ",
                                      "+QUEUED ", "*2 :1002 :1003 ", ":1004 "));
}

TEST_F(RedisSession, ReadsTheClockAfterTheKeysAndKeepsItForAKeyThatIsNamedByIt) {
  loop.jump(5s - loop.now().since_origin);
  send({"EVAL", "local us = redis.call('TIME')[2]; redis.call('GET', us); return us", "1", "a"});
  loop.jump(7us);
  own->reply<lock::GetKeys>(found("a", 0));
  loop.jump(1ms);
  EXPECT_EQ(own->reply<lock::GetKeys>(found("7", 0)).range.first, "7");
  own->reply<lock::Transaction>(lock::Committed{});
  EXPECT_THAT(received(), ElementsAre("$1 7 "));
}

TEST_F(RedisSession, GivesPipelinedScriptsDifferentRandomNumbers) {
  const std::vector<Arguments> scripts(20, {"EVAL", "return math.random(1000000000)", "0"});
  for (int i = 0; i < 2; ++i) session->handle_together(scripts, [](std::size_t) {});
  EXPECT_EQ(std::set(output.begin(), output.end()).size(), 40u);
}

TEST_F(RedisSession, MarksTheRequestsOfARenewalOrReleaseAsUrgent) {
  for (const std::string command : {"INCRBY", "PEXPIRE"}) {
    send({command, "a" + command, "1000"});
    EXPECT_EQ(own->reply<lock::GetKeys>(found("a" + command, 0)).is_urgent, command == "PEXPIRE");
    EXPECT_EQ(own->reply<lock::Transaction>(lock::Committed{}).is_urgent, command == "PEXPIRE");
  }
}

TEST_F(RedisSession, RecognizesEveryStepOfARelease) {
  EXPECT_TRUE(session->is_renewal_or_release({"EVALSHA", std::string(40, 'a'), "1", "lock"}));
  EXPECT_TRUE(session->is_renewal_or_release({"SCRIPT", "LOAD", "return redis.call('del', KEYS[1])"}));
  EXPECT_FALSE(session->is_renewal_or_release({"SCRIPT", "LOAD", "return 1"}));
  EXPECT_TRUE(session->is_renewal_or_release({"ZREM", "semaphore", "me"}));
  send({"MULTI"});
  EXPECT_FALSE(session->is_renewal_or_release({"EXEC"}));
  send({"DEL", "lock"});
  EXPECT_TRUE(session->is_renewal_or_release({"EXEC"}));
}

TEST_F(RedisSession, RecognizesAReleaseByTheCommandsThatItsScriptCalls) {
  for (const char* script :
       {"return redis.call('get', 'model')", "redis.call('set', KEYS[1], 'del')", "local delay = 1",
        "redis.log(1, 'del') -- redis.call('del', 'a')", "--[=[ ]] \n redis.call('del', 'a') ]=]",
        "return \"\\\" redis.call('del', 'a')\"", "return redis.call('expiretime', 'a')", "redis.call('\\",
        "[[", "redis"})
    EXPECT_FALSE(session->is_renewal_or_release({"EVAL", script, "0"})) << script;
  for (const char* script :
       {"redis . pcall (\n\"PExpire\" , 'a', 1)", "-- don't\nredis.call([[del]], 'a')",
        "local run = redis.call; run('hdel', 'a', 'b')", "redis.call(ARGV[1] and 'del' or 'get', 'a')",
        "redis.call(unpack({'zremrangebyscore', 'a', 1, 2}))"})
    EXPECT_TRUE(session->is_renewal_or_release({"EVAL", script, "0"})) << script;
  EXPECT_FALSE(session->is_renewal_or_release({"EXPIRETIME", "a"}));
}

TEST_F(RedisSession, RunsNoScriptBeforeItKnowsTheClustersTime) {
  loop.pass(100s);
  shared.clock.set_ready(false);
  send({"PING"});
  EXPECT_THAT(received(), ElementsAre("+PONG "));
  send({"EVAL", "return redis.call('time')[1]", "0"});
  EXPECT_THAT(received(), IsEmpty());
  shared.clock.set_others({-60s, -60s});
  shared.clock.set_ready(true);
  EXPECT_THAT(received(), ElementsAre("$2 40 "));
}

TEST_F(RedisSession, DoesNotTakeAPollForARenewal) {
  const Arguments poll{
      "EVAL", "if redis.call('exists', KEYS[1]) == 0 then redis.call('expire', KEYS[1], 9) end", "1", "a"};
  send(poll);
  EXPECT_TRUE(own->reply<lock::GetKeys>(found("a", 0)).is_urgent);
  ASSERT_EQ(received().size(), 1u);
  EXPECT_FALSE(session->is_renewal_or_release(poll));
  EXPECT_TRUE(session->is_renewal_or_release({"EVAL", "redis.call('expire', KEYS[1], 9)", "1", "a"}));
  send({"INCR", "b"});
  own->reply<lock::GetKeys>(found("b", 0));
  own->reply<lock::Transaction>(lock::Committed{});
  EXPECT_TRUE(session->is_renewal_or_release(poll));
}

TEST_F(RedisSession, FlushesNoKeyOfAnotherDatabase) {
  send({"SELECT", "1"});
  send({"GET", "a"});
  const auto foreign = own->reply<lock::GetKeys>(lock::Keys{}).range.first;
  send({"SELECT", "0"});
  send({"FLUSHDB"});
  bool has_own = false;
  while (own->find<lock::GetKeys>() != nullptr) {
    const auto range = own->reply<lock::GetKeys>(lock::Keys{}).range;
    EXPECT_FALSE(lock::contains(range, foreign));
    has_own = has_own || lock::contains(range, "a");
  }
  EXPECT_TRUE(has_own);
}

TEST_F(RedisSession, ScansForATypeWithOneQueryForEachPageOfKeys) {
  send({"SCAN", "0", "TYPE", "list"});
  for (const std::string page : {"a", "b"}) {
    lock::Keys keys{.keys = std::vector<lock::KeyView>(500), .more = page == "a"};
    for (std::size_t i = 0; i < keys.keys.size(); ++i) keys.keys[i].key = page + std::to_string(100 + i);
    keys.keys.front().value = base::Bytes(encode(List{"x"}));
    EXPECT_FALSE(own->reply<lock::GetKeys>(keys).without_values);
  }
  EXPECT_THAT(received(), ElementsAre("*2 $1 0 *2 $4 a100 $4 b100 "));
}

TEST_F(RedisSession, ReportsAWriteWithoutAReplyAsUnknown) {
  send({"INCR", "a"});
  own->reply<lock::GetKeys>(lock::Keys{});
  own->finish<lock::Transaction>(client::Unknown{});
  EXPECT_THAT(received(), ElementsAre(StartsWith("-UNKNOWN")));
}

TEST_F(RedisSession, ReportsARefusedWriteWithTheCodeOfTheRefusal) {
  send({"INCR", "a"});
  own->reply<lock::GetKeys>(lock::Keys{});
  own->reply<lock::Transaction>(lock::refusal(lock::Code::memory_share_used));
  EXPECT_THAT(received(), ElementsAre(StartsWith("-OOM")));
}

TEST_F(RedisSession, FreesTheRequestOfACommandThatHasEnded) {
  const auto captured = std::make_shared<int>();
  WriteCache cache;
  FakeDriver driver;
  const auto execution = std::make_shared<Execution>(
      shared, std::make_shared<CommandCalls>(loop, driver, [] { return true; }), cache,
      Execution::Request{.run = [captured](TransactionBuffer&, const Timing&) { return ok(); }},
      [](const Reply& reply) { EXPECT_EQ(reply, ok()); });
  execution->begin();
  EXPECT_EQ(captured.use_count(), 1);
}

TEST_F(RedisSession, QueuesNothingForAnAnonymousClientWithoutPermissions) {
  has_account = false;
  for (const char* name : {"MULTI", "PING", "DISCARD", "PING"}) send({name});
  EXPECT_THAT(received(), ElementsAre("+OK ", StartsWith("-NOPERM"), "+OK ", "+PONG "));
}

TEST_F(RedisSession, WatchesOnlyThePrefixOfAPatternIfTheClientMayNotSeeAllChannels) {
  hidden = "kv:__message__/*";
  send({"PSUBSCRIBE", "red/job-*"});
  from_feed(lock::Reset{1, {}});
  EXPECT_EQ(watcher->reply<lock::Watch>(lock::Reset{10, {}}).name, "kv:__message__/red/");
  received();
  write(11, "__message__/red/job-1/0");
  EXPECT_THAT(received(), ElementsAre(HasSubstr("pmessage")));
}

TEST_F(RedisSession, DisconnectsASubscriberWhosePatternsTakeTooLong) {
  for (int i = 0; i < 8; ++i) subscribe({"PSUBSCRIBE", "red/*" + std::string(500, 'a') + std::to_string(i)});
  write(11, "__message__/blue/" + std::string(1'000, 'a') + "/0");
  EXPECT_FALSE(was_disconnected);
  write(12, "__message__/red/" + std::string(1'000, 'a') + "/0");
  EXPECT_TRUE(was_disconnected);
}

TEST_F(RedisSession, IsNotAffectedByTheSlowPatternsOfAnotherAccount) {
  struct Neighbor : Subscriber {
    void on_message(const Topic&, const Message&) override {}
    void on_gap(const Reply&) override { was_disconnected = true; }
    bool was_disconnected = false;
  } neighbor;
  subscribe({"PSUBSCRIBE", "blue/*"});
  shared.subscribers.add("red", {true, "*" + std::string(500, 'a') + "b"}, 100, neighbor);
  lock::Change change;
  change.index = 11;
  change.name = lock::scoped("__message__/blue/" + std::string(1'000, 'a') + "/0");
  change.what = "written";
  change.detail = std::string(50'000, 'm');
  from_feed(lock::Changes{11, std::vector(20, change)});
  EXPECT_EQ(received().size(), 20u);
  // These fit into the backlog, but not together with those that still wait for the neighbor.
  from_feed(lock::Changes{11, std::vector(320, change)});
  loop.pass({});
  EXPECT_EQ(received().size(), 320u);
  EXPECT_TRUE(neighbor.was_disconnected);
  EXPECT_FALSE(was_disconnected);
}

TEST_F(RedisSession, CountsASubscriptionOnlyOnceItIsPermitted) {
  send({"SUBSCRIBE", "lock"});
  EXPECT_EQ(shared.subscribers.of("lock"), 0);
  from_feed(lock::Reset{1, {}});
  watcher->reply<lock::Watch>(lock::Reset{10, {}});
  EXPECT_EQ(shared.subscribers.of("lock"), 1);
}

TEST_F(RedisSession, FreesTheLuaStateOfAnIdleClient) {
  const auto idle = session->buffered();
  send({"EVAL", "return 1", "0"});
  EXPECT_GT(session->buffered(), idle);
  loop.pass(std::chrono::seconds(3));
  EXPECT_EQ(session->buffered(), idle);
}

TEST_F(RedisSession, DoesNotBlameTheClusterForTimeThatACommandHasSpentElsewhere) {
  send({"INCR", "a"});
  loop.pass(kCommandTimeout - std::chrono::seconds(1));
  own->reply<lock::GetKeys>(lock::Keys{});
  loop.pass(std::chrono::milliseconds(1));
  EXPECT_THAT(received(), ElementsAre(StartsWith("-BUSY")));
}

TEST_F(RedisSession, CountsATransactionUntilItHasRun) {
  const auto idle = session->buffered();
  Arguments command(10'000);
  command.front() = "MGET";
  send({"MULTI"});
  send(command);
  EXPECT_GE(session->buffered(), command.size() * sizeof(std::string));
  send({"EXEC"});
  EXPECT_GE(session->buffered(), command.size() * sizeof(std::string));
  own->reply<lock::GetKeys>(lock::Keys{});
  EXPECT_EQ(received().size(), 3u);
  EXPECT_EQ(session->buffered(), idle);
}

TEST_F(RedisSession, CountsTheArgumentsOfABlockedCommand) {
  Arguments command(10'000, "k");
  command.front() = "BLPOP";
  command.back() = "0";
  send(command);
  own->reply<lock::GetKeys>(lock::Keys{});
  ASSERT_TRUE(session->is_blocked());
  EXPECT_GE(session->buffered(), 2 * command.size() * sizeof(std::string));
}

TEST_F(RedisSession, CountsWatchedKeysSubscriptionsAndTheClientsName) {
  const auto idle = session->buffered();
  const std::string name(1'000, 'n');
  send({"WATCH", name});
  own->reply<lock::GetKeys>(lock::Keys{});
  EXPECT_GE(session->buffered(), idle + 2 * name.size());
  send({"UNWATCH"});
  EXPECT_EQ(session->buffered(), idle);

  received();
  subscribe({"SUBSCRIBE", name});
  EXPECT_GE(session->buffered(), idle + 2 * name.size());
  send({"UNSUBSCRIBE"});
  EXPECT_EQ(session->buffered(), idle);

  send({"CLIENT", "SETNAME", name});
  EXPECT_GE(session->buffered(), idle + name.size());
}

TEST_F(RedisSession, ValidatesKeysThatTheClusterHasReadOneByOne) {
  send({"MGET", "a", "b"});
  own->reply<lock::GetKeys>(found("a", 0));
  own->reply<lock::GetKeys>(found("b", 0));
  EXPECT_THAT(received(), IsEmpty());
  EXPECT_EQ(own->finish<lock::Transaction>(client::Unknown{}).keys.size(), 2u);
  EXPECT_THAT(received(), ElementsAre(StartsWith("-CLUSTERDOWN")));
}

TEST_F(RedisSession, HasOneDeadlineForAllRetries) {
  send({"INCR", "a"});
  for (auto left = kCommandTimeout; left > kLeastCallTime; left -= 2s) {
    own->reply<lock::GetKeys>(found("a", 0));
    loop.pass(2s);
    own->reply<lock::Transaction>(lock::Conflict{"a", {}});
  }
  loop.pass(0s);
  EXPECT_EQ(own->find<lock::GetKeys>(), nullptr);
  EXPECT_THAT(received(), ElementsAre(StartsWith("-BUSY")));
  EXPECT_EQ(shared.counters.timeouts, 1u);
}

TEST_F(RedisSession, ReservesItsKeysAfterRepeatedConflictsAndFreesThemIfItWritesNothing) {
  send({"SET", "a", "2", "XX"});
  std::vector<lock::Millis> reservations;
  for (int i = 0; i < 4; ++i) {
    own->reply<lock::GetKeys>(found("a", 0));
    reservations.push_back(own->reply<lock::Transaction>(lock::Conflict{"a", {}}).reserve_for);
  }
  EXPECT_THAT(reservations, ElementsAre(0ms, 0ms, 50ms, 100ms));
  own->reply<lock::GetKeys>(lock::Keys{});
  EXPECT_THAT(received(), ElementsAre("$-1 "));
  EXPECT_EQ(own->reply<lock::Transaction>(lock::Committed{}).reserve_for, 0ms);
}

TEST_F(RedisSession, StopsACommandSoonAfterItsClientHasHungUp) {
  send({"SET", "lock", "me", "NX"});
  session->hang_up();
  loop.pass(kHangUpGrace - 1ms);
  EXPECT_FALSE(own->find<lock::Transaction>()->is_given_up);
  loop.pass(1ms);
  EXPECT_TRUE(own->find<lock::Transaction>()->is_given_up);
}

TEST_F(RedisSession, WritesNothingAfterAPauseInWhichItsClientHasHungUp) {
  send({"INCR", "a"});
  loop.pass(kHangUpGrace);
  is_connected = false;
  own->reply<lock::GetKeys>(found("a", 0));
  EXPECT_EQ(own->find<lock::Transaction>(), nullptr);
}

TEST_F(RedisSession, QueuesConnectionCommandsInATransaction) {
  for (const Arguments& args : {Arguments{"MULTI"}, {"SELECT", "1"}, {"CLIENT", "ID"}, {"GET", "a"}})
    send(args);
  received();
  send({"EXEC"});
  EXPECT_EQ(own->reply<lock::GetKeys>(found("__db__/1/a", 0)).range.first, "__db__/1/a");
  EXPECT_THAT(received(), ElementsAre("*3 +OK :1 $1 1 "));
  send({"GET", "b"});
  EXPECT_EQ(own->reply<lock::GetKeys>(lock::Keys{}).range.first, "__db__/1/b");
}

TEST_F(RedisSession, RefusesWrongArgumentsBeforeItChangesAnything) {
  for (const Arguments& args : {Arguments{"FLUSHDB", "x"},
                                {"MULTI", "x"},
                                {"WAIT", "1"},
                                {"WAIT", "0", "-1"},
                                {"CLIENT", "SETNAME", "a b"},
                                {"HELLO", "x"},
                                {"COMMAND", "x"}}) {
    send(args);
    EXPECT_THAT(received(), ElementsAre(StartsWith("-ERR"))) << args.front();
  }
}

TEST_F(RedisSession, WatchesNoMoreKeysThanATransactionCanHave) {
  for (std::size_t i = 0; i < 2 * lock::kTransactionPartsMax; ++i) {
    send({"WATCH", std::to_string(i)});
    own->reply<lock::GetKeys>(lock::Keys{});
  }
  EXPECT_EQ(received().back(), "+OK ");
  send({"WATCH", "one more"});
  EXPECT_THAT(received(), ElementsAre(StartsWith("-OOM")));
}

TEST(RedisBlockedCommand, PassesOverASourceOfAnotherTypeButNotADestination) {
  TransactionBuffer buffer;
  buffer.assume("text", std::string("v"), lock::Revision(1));
  buffer.assume("list", List{"a"}, lock::Revision(2));
  EXPECT_EQ(retry_blocked(buffer, {"BRPOPLPUSH", "text", "list", "0"}, {}), Reply{NilArray{}});
  EXPECT_EQ(retry_blocked(buffer, {"BRPOPLPUSH", "list", "text", "0"}, {}), wrong_type());
  EXPECT_EQ(retry_blocked(buffer, {"BLPOP", "text", "list", "0"}, {}), texts({"list", "a"}));
}

TEST_F(RedisSession, DeliversOnlyWhatIsPublishedDuringTheSubscription) {
  subscribe({"SUBSCRIBE", "news"}, 10);
  write(10, "__message__/news/0");
  EXPECT_THAT(received(), IsEmpty());
  write(11, "__message__/news/0");
  EXPECT_THAT(received(), ElementsAre("*3 $7 message $4 news $1 m "));
  send({"UNSUBSCRIBE"});
  write(12, "__message__/news/0");
  EXPECT_EQ(received().size(), 1u);
}

TEST_F(RedisSession, IsDisconnectedWhenEventsAreLost) {
  subscribe({"SUBSCRIBE", "news"});
  from_feed(lock::Reset{20, {}});
  write(21, "__message__/news/0");
  EXPECT_THAT(received(), ElementsAre(StartsWith("-ERR this server has missed")));
  EXPECT_TRUE(was_disconnected);
}

TEST_F(RedisSession, IsDisconnectedWhenItsPermissionIsRevoked) {
  subscribe({"SUBSCRIBE", "news"});
  hidden = "kv:__message__/news/*";
  write(11, "__message__/news/0");
  EXPECT_THAT(received(), ElementsAre(StartsWith("-NOPERM")));
  EXPECT_TRUE(was_disconnected);
}

TEST_F(RedisSession, ReceivesTheEventsOfTheKeysThatItMaySeeByAnyPattern) {
  subscribe({"PSUBSCRIBE", "*:[ab]"});
  hidden = "kv:a";
  write(11, "a");
  write(12, "b", "lpush " + std::string(33, 'x') + " expire");
  EXPECT_THAT(received(), ElementsAre(testing::EndsWith(" lpush "), testing::EndsWith(" expire ")));
}

TEST_F(RedisSession, SubscribesToSentinelChannelsWithoutTheCluster) {
  send({"SUBSCRIBE", "+switch-master"});
  shared.subscribers.announce("+switch-master", "m");
  EXPECT_EQ(received().size(), 2u);
  EXPECT_EQ(feed, nullptr);
}

TEST_F(RedisSession, GivesUpOnASubscriptionThatTheClusterDoesNotConfirm) {
  send({"SUBSCRIBE", "news"});
  loop.pass(kCommandTimeout);
  EXPECT_THAT(received(), ElementsAre(StartsWith("-CLUSTERDOWN")));
  EXPECT_EQ(shared.counters.subscribers, 0u);
}

}  // namespace
}  // namespace redis
