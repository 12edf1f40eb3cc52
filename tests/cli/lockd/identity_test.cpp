// Real servers that are cloned, restored from old copies, or given wrong lists and names.
#include <csignal>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "tests/cli/lockd/listed_servers.hpp"

namespace lockd_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class ServerIdentity : public ListedServers {
 protected:
  world::Outcome ctl_at(int server, std::vector<std::string> words) const {
    words.insert(words.begin(), {world::lockctl(), "--endpoints", at(server)});
    return world::Running(std::move(words), {}, directory()).wait();
  }
  void found_alone(int server, std::vector<std::string> words = {}) {
    words.insert(words.end(), {"--members", at(server)});
    ASSERT_TRUE(start(server, words).says("leader of term")) << program(server).output();
  }
  void stop(int server) {
    program(server).signal(SIGTERM);
    ASSERT_EQ(program(server).exit_code(), 0) << program(server).output();
  }
  bool is_without_lag(int server) const {
    std::istringstream lines(ctl({"members", "-o", "json"}).out);
    for (std::string line; std::getline(lines, line);) {
      if (const auto member = nlohmann::json::parse(line); member.at("id") == server)
        return member.at("lag") == 0 && member.at("caught_up") == true;
    }
    return false;
  }
  // Restores a follower from a copy that lacks an acknowledged grant.
  void put_old_copy_back(int server) {
    ASSERT_EQ(ctl({"transfer", "1"}).code, 0);
    stop(server);
    fs::copy(data(server), data(9));
    start(server);
    ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
    // A healthy server may lag a little, and the leader detects only the loss of what it has acknowledged.
    ASSERT_TRUE(world::eventually([&] { return is_without_lag(server); }));
    lose_volume(server);
    fs::rename(data(9), data(server));
  }
};

TEST_F(ServerIdentity, ClonesGrantNothingNewUntilOnlyOneIsLeft) {
  found_alone(1);
  const auto token = std::to_string(std::stoull(ctl_at(1, {"acquire", "-t", "1h", "held"}).out));
  stop(1);
  fs::copy(data(1), data(2));
  ASSERT_TRUE(start(1).says("leader of term"));
  world::Running waiter({world::lockctl(), "--endpoints", at(1), "acquire", "-w", "1m", "held"}, {},
                        directory());
  ASSERT_TRUE(world::eventually([&] {
    return ctl_at(1, {"status", "held", "-o", "json"}).out.find("\"waiters\":1") != std::string::npos;
  }));
  start(2);
  for (const int server : {1, 2}) {
    ASSERT_TRUE(logs(server, "granting nothing new"));
    EXPECT_THAT(ctl_at(server, {"--timeout", "1s", "acquire", "-n", "x"}).err, HasSubstr("runs on a copy"));
    EXPECT_NE(ctl_at(server, {"--timeout", "1s", "kv", "put", "new", "key"}).code, 0);
  }
  EXPECT_EQ(ctl_at(1, {"--timeout", "1s", "run", "-n", "-E", "0", "x", "--", "true"}).code, 125);
  expect_end(start(4, {"--join", at(2), "--join-within", "1s"}), 78, "grants nothing new");
  EXPECT_EQ(ctl_at(1, {"health"}).code, 1);
  EXPECT_EQ(ctl({"health"}).code, 123);
  EXPECT_EQ(ctl({"acquire", "-n", "x"}).code, 123);
  EXPECT_EQ(ctl_at(1, {"release", "held", "--token", token}).code, 0);
  EXPECT_NE(ctl_at(1, {"--timeout", "1s", "acquire", "-n", "x"}).code, 0);
  EXPECT_EQ(waiter.out(), "");

  lose_volume(2);
  start(2);
  EXPECT_TRUE(logs(1, "members: voters 1 and 2\n"));
  EXPECT_EQ(ctl_at(1, {"acquire", "-w", "20s", "x"}).code, 0);
}

TEST_F(ServerIdentity, ASingleServerGrantsNothingBesideAnotherClusterAndSaysWhy) {
  found_alone(2);
  found_alone(1);
  ASSERT_TRUE(start(1).says("belongs to another cluster"));
  const auto end = ctl_at(1, {"--timeout", "2s", "acquire", "-n", "x"});
  EXPECT_THAT(end.err, HasSubstr("grants nothing new"));
}

TEST_F(ServerIdentity, ALargerClusterReportsItsOutdatedListUntilItIsReloaded) {
  start_all();
  const auto file = directory() + "/lockd.toml";
  std::ofstream(file) << "members = \"" << at(1) << "," << at(2) << "," << at(4) << "\"\n";
  found_alone(4);
  ASSERT_TRUE(start(1, {"--config", file, "--quiet"}).says("--members lacks " + at(3)));
  const auto health = ctl({"health", "--wait", "30s"});
  EXPECT_EQ(health.code, 0);
  EXPECT_THAT(health.err, HasSubstr(at(4) + ", which belongs to another cluster"));
  const auto metrics = [&] { return ctl({"metrics", "--server", at(1)}).out; };
  EXPECT_THAT(metrics(), HasSubstr("\nlockd_list_differences 2\n"));
  EXPECT_EQ(ctl_at(1, {"acquire", "-n", "x"}).code, 0);

  std::ofstream(file) << "members = \"" << list() << "\"\n";
  program(1).signal(SIGHUP);
  EXPECT_TRUE(
      world::eventually([&] { return metrics().find("\nlockd_list_differences 0\n") != std::string::npos; }));
}

TEST_F(ServerIdentity, AClusterTakesANameOnlyFromAllItsMembersAndThenRefusesAnother) {
  start_all();
  const auto is_named = [&] {
    return ctl({"health", "-o", "json"}).out.find("\"prod\"") != std::string::npos;
  };
  for (const int server : {1, 2, 3}) {
    EXPECT_FALSE(is_named());
    start(server, {"--members", list(), "--cluster", "prod"});
    ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  }
  ASSERT_TRUE(world::eventually(is_named));
  lose_volume(3);
  ASSERT_TRUE(start(3, {"--members", list(), "--cluster", "staging"}).says("'prod', not to 'staging'"));
  expect_end(start(4, {"--join", at(1), "--cluster", "staging"}), 78, "is named 'prod', not 'staging'");
  EXPECT_TRUE(start(3).says("joined cluster"));
}

TEST_F(ServerIdentity, CopiesOfADirectoryThatWasJoiningGetTheirOwnIds) {
  expect_end(start(9, {"--join", at(1), "--join-within", "100ms"}), 69, "no reply from a leader");
  found_alone(1);
  for (const int server : {2, 3}) {
    fs::copy(data(9), data(server));
    EXPECT_TRUE(start(server, {"--join", at(1)}).says("joined as server " + std::to_string(server)));
  }
}

TEST_F(ServerIdentity, AnOldCopyIsSetAsideAndJoinsAsANewMember) {
  start_all();
  put_old_copy_back(2);
  expect_end(start(2, {}), 78, "must never vote again");
  expect_end(start(2, {}), 78, "must never vote again");
  ASSERT_TRUE(start(2, {"--members", at(2)}).says("former data belongs")) << program(2).output();
  EXPECT_TRUE(fs::exists(data(2) + "/lockd.db"));
  EXPECT_TRUE(start(2).says("as server 4")) << program(2).output();
  EXPECT_TRUE(fs::exists(data(2) + "/outdated-server-2/lockd.db"));
  ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 124);
}

TEST_F(ServerIdentity, AnOldCopyWithSeveralGroupsRejoinsWithoutARestart) {
  start_all();
  for (const char* name : {"b", "n", "y"}) ASSERT_EQ(ctl({"acquire", "-t", "1h", name}).code, 0);
  ASSERT_EQ(ctl({"groups", "spread", "3"}).code, 0);
  put_old_copy_back(2);
  EXPECT_TRUE(start(2).says("lockd[4]: members: voters 1, 3 and 4\n")) << program(2).output();
}

TEST_F(ServerIdentity, TheCloneOfAMemberGivesUpItsId) {
  start_all();
  stop(2);
  fs::copy(data(2), data(4));
  ASSERT_TRUE(start(2).says("serving on"));
  expect_end(start(4), 78, "does not list its address");
  EXPECT_TRUE(start(4, {"--members", list() + "," + at(4)}).says("as server 4")) << program(4).output();
  EXPECT_TRUE(logs(2, "members: voters 1, 2, 3 and 4\n"));
  EXPECT_TRUE(start(5).says("as server 5"));
  EXPECT_THAT(program(5).output(), HasSubstr("joins as a voter all the same"));
}

TEST_F(ServerIdentity, ADamagedServerSaysWhetherTheOthersCanReplaceIt) {
  start_all();
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  kill(1);
  fs::remove(data(1) + "/lockd.db-wal");
  ASSERT_EQ(ctl({"acquire", "-n", "other"}).code, 0);
  expect_end(start(1), 65, " is the leader");
  kill_all();
  expect_end(start(1), 65, "so keep the directory");
}

TEST_F(ServerIdentity, ClonesWithoutAListAreRefusedAndStop) {
  start_all();
  kill_all();
  for (const int server : {1, 2, 3}) fs::copy(data(server), data(server + 3));
  start_all();
  for (const int clone : {4, 5, 6}) start(clone, {});
  for (const int clone : {4, 5, 6}) expect_end(program(clone), 78, "this data directory is a copy");
  for (const int server : {1, 2, 3}) EXPECT_TRUE(program(server).says("stop the copy"));
  EXPECT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
}

TEST_F(ServerIdentity, ACloneThatIsAheadOfItsOriginalKeepsItsData) {
  start_all();
  kill_all();
  lose_volume(3);
  fs::copy(data(1), data(3));
  start(2);
  start(3);
  ASSERT_EQ(ctl({"transfer", "2"}).code, 0);
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  ASSERT_TRUE(start(1).says("waits to rejoin")) << program(1).output();
  // The leader refuses this until the clone has replied again.
  ASSERT_TRUE(world::eventually([&] { return ctl({"members", "address", "1", at(3)}).code == 0; }));
  EXPECT_TRUE(logs(1, "as server 4"));
  EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 124);
}

TEST_F(ServerIdentity, ACloneThatAdvertisesTheAddressOfItsOriginalGrantsNothing) {
  found_alone(1);
  stop(1);
  fs::copy(data(1), data(2));
  found_alone(1);
  ASSERT_TRUE(start(2, {"--members", at(1), "--advertise", at(1)}).says("granting nothing new"));
  EXPECT_THAT(ctl_at(2, {"--timeout", "1s", "acquire", "-n", "x"}).err, HasSubstr("runs on a copy"));
  EXPECT_EQ(ctl_at(1, {"acquire", "-n", "x"}).code, 0);
}

TEST_F(ServerIdentity, AListThatIsReloadedWhileTheServerWaitsAppliesAfterwards) {
  found_alone(2, {"--cluster", "staging"});
  const auto file = directory() + "/lockd.toml";
  std::ofstream(file) << "members = \"" << at(1) << "," << at(2) << "\"\n";
  ASSERT_TRUE(start(1, {"--config", file, "--cluster", "prod"}).says("correct --members"));
  std::ofstream(file) << "members = \"" << at(1) << "\"\n";
  program(1).signal(SIGHUP);
  ASSERT_TRUE(program(1).says("leader of term"));
  EXPECT_EQ(ctl_at(1, {"--timeout", "5s", "acquire", "-n", "x"}).code, 0);
}

TEST_F(ServerIdentity, ASuspendedServerServesRedisClientsButCreatesNoKey) {
  if (!world::installed_or_skip("redis-cli")) return;
  found_alone(2);
  found_alone(1);
  ASSERT_EQ(ctl_at(1, {"kv", "put", "held", "me"}).code, 0);
  ASSERT_TRUE(start(1, {"--members", list(), "--redis", at(9)}).says("granting nothing new"));
  const auto redis = [&](std::vector<std::string> words) {
    words.insert(words.begin(),
                 {"redis-cli", "-h", testing_net::own_loopback_address(), "-p", std::to_string(port(9))});
    return world::Running(std::move(words), {}, directory()).wait().out;
  };
  EXPECT_TRUE(world::eventually([&] { return redis({"PING"}) == "PONG\n"; }));
  EXPECT_THAT(redis({"SET", "new", "me", "NX"}), HasSubstr("grants nothing new"));
  EXPECT_EQ(redis({"DEL", "held"}), "1\n");
}

TEST_F(ServerIdentity, ACopyFromBeforeTheClusterGrewDoesNotLeadAlone) {
  found_alone(1);
  stop(1);
  fs::copy(data(1), data(9));
  start_all();
  ASSERT_TRUE(program(1).says("members: voters 1, 2 and 3\n"));
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  lose_volume(1);
  fs::rename(data(9), data(1));
  EXPECT_TRUE(start(1).says("as server 4")) << program(1).output();
  EXPECT_EQ(ctl_at(1, {"acquire", "-n", "deploy"}).code, 124);
}

TEST_F(ServerIdentity, ACopyFromBeforeTheClusterGrewNoticesMembersThatItDoesNotList) {
  found_alone(1);
  stop(1);
  fs::copy(data(1), data(9));
  start_all();
  ASSERT_TRUE(program(1).says("members: voters 1, 2 and 3\n"));
  lose_volume(1);
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  // No member dials this address, so only a client can see both leaders.
  fs::copy(data(9), data(4));
  ASSERT_TRUE(start(4, {}).says("leader of term"));
  const auto health =
      world::Running({world::lockctl(), "--endpoints", at(2) + "," + at(4), "health"}, {}, directory())
          .wait();
  EXPECT_EQ(health.code, 123);
  EXPECT_THAT(health.err, HasSubstr("both lead"));

  fs::copy(data(9), data(1));
  expect_end(start(1, {}), 78, "after this data directory was copied");
  lose_volume(1);
  fs::copy(data(9), data(1));
  EXPECT_TRUE(start(1, {"--members", at(1)}).says("waits to rejoin")) << program(1).output();
}

TEST_F(ServerIdentity, ASingleServerLeavesItsOutdatedFilesForARecovery) {
  found_alone(1);
  stop(1);
  std::ofstream(data(1) + "/outdated") << std::ifstream(data(1) + "/identity").rdbuf();
  ASSERT_TRUE(start(1, {"--members", at(1)}).says("`lockd recover`")) << program(1).output();
  kill_all();
  Program recovery({"recover", "--data", data(1), "--yes"});
  ASSERT_EQ(recovery.exit_code(), 0) << recovery.output();
  EXPECT_TRUE(start(1, {"--members", at(1)}).says("leader of term")) << program(1).output();
}

TEST_F(ServerIdentity, RecoveryReportsALostLogOfSeveralGroups) {
  found_alone(1);
  ASSERT_EQ(ctl_at(1, {"groups", "split", "m"}).code, 0);
  stop(1);
  Program intact({"recover", "--data", data(1)});
  EXPECT_TRUE(intact.says("contain every acknowledged write")) << intact.output();
  ASSERT_EQ(intact.exit_code(), 1);
  found_alone(1);
  ASSERT_EQ(ctl_at(1, {"acquire", "-t", "1h", "z"}).code, 0);
  kill_all();
  fs::remove(data(1) + "/lockd.db-wal");
  Program recover({"recover", "--data", data(1), "--yes"});
  expect_end(recover, 0, "lacks writes that its server had acknowledged");
  EXPECT_THAT(recover.output(), testing::Not(HasSubstr("contain every acknowledged write")));
}

TEST_F(ServerIdentity, ASingleServerWithoutItsLogIsRefusedUntilItIsRecovered) {
  found_alone(1);
  ASSERT_EQ(ctl_at(1, {"acquire", "-t", "1h", "deploy"}).code, 0);
  kill_all();
  fs::remove(data(1) + "/lockd.db-wal");
  expect_end(start(1), 65, "acknowledged writes may be lost");
  Program recover({"recover", "--data", data(1), "--yes"});
  ASSERT_EQ(recover.exit_code(), 0) << recover.output();
  EXPECT_TRUE(start(1).says("grace period")) << program(1).output();
}

// The third server is down, so the two must find each other to elect a leader.
TEST_F(ServerIdentity, TwoServersThatHaveSwappedAddressesAreRecordedByTheAdvisedCommand) {
  start_all();
  kill_all();
  fs::rename(data(2), data(9));
  fs::rename(data(3), data(2));
  fs::rename(data(9), data(3));
  start(2);
  ASSERT_TRUE(start(3).says("`lockctl members address 2 " + at(3) + "`"));
  const auto moved = ctl({"members", "address", "2", at(3)});
  ASSERT_EQ(moved.code, 0) << moved.err;
  EXPECT_THAT(ctl({"members"}).out, testing::ContainsRegex("3 +" + at(2)));
  start(1);
  EXPECT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
}

TEST_F(ServerIdentity, ClockTokensRiseAfterTheLossOfEveryDiskAndInABackup) {
  std::uint64_t last = std::uint64_t{1} << 48;
  const auto expect_higher = [&](const world::Outcome& acquired) {
    ASSERT_EQ(acquired.code, 0) << acquired.err;
    EXPECT_GT(std::stoull(acquired.out), last);
    last = std::stoull(acquired.out);
  };
  for (const char* level : {"--hold-level", "--hold-level=false"}) {
    for (const int server : {1, 2, 3}) lose_volume(server);
    start_all({"--members", list(), "--clock-tokens", level});
    expect_higher(ctl({"acquire", "-n", "x"}));
  }
  ASSERT_EQ(ctl({"groups", "split", "m"}).code, 0);
  expect_higher(ctl({"acquire", "-n", "y"}));
  ASSERT_EQ(ctl({"backup", "backup"}).code, 0);
  kill_all();
  Program restore(
      {"restore", directory() + "/backup", "--data", data(4), "--listen", at(4), "--grant-after", "now"});
  ASSERT_EQ(restore.exit_code(), 0) << restore.output();
  start(4, {});
  expect_higher(ctl_at(4, {"acquire", "-n", "z"}));
}

}  // namespace
}  // namespace lockd_test
