// lockd recover: two of three are gone for good, and the third goes on alone.
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pty.h>
#include <sys/wait.h>

#include "cli/lockd/recovery_command.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

class Recover : public testing::Test {
 protected:
  Recover() {
    std::string pattern = (fs::temp_directory_path() / "lockd-recover-XXXXXX").string();
    EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
    folder_ = pattern;
  }
  ~Recover() override { fs::remove_all(folder_); }

  std::string data(int server) const { return (folder_ / std::to_string(server)).string(); }
  std::string at(int server) const {
    return testing_net::own_loopback_address() + ":" + std::to_string(7300 + server);
  }
  std::string members() const { return at(1) + "," + at(2) + "," + at(3); }
  std::vector<std::string> listing(int server, const std::string& of) const {
    return {"--data", data(server), "--listen", at(server), "--members", of};
  }

  world::Outcome recover(const std::string& words) {
    const std::string line = "exec " LOCKD_BINARY_DIR "/lockd recover " + words;
    return world::Running({"/bin/sh", "-c", line}, {}, folder_.string()).wait();
  }
  world::Outcome ctl(int server, std::vector<std::string> words) {
    words.insert(words.begin(), {LOCKD_BINARY_DIR "/lockctl", "--endpoints", at(server)});
    return world::Running(words, {}, folder_.string()).wait();
  }
  std::uint64_t acquired(int server, const std::string& name) {
    const auto end = ctl(server, {"acquire", "-w", "30s", name});
    EXPECT_EQ(end.code, 0) << end.err;
    return end.code == 0 ? std::stoull(end.out) : 0;
  }
  void expect_refusal(const world::Outcome& end, int code, const std::string& text) {
    EXPECT_EQ(end.code, code) << end.err;
    EXPECT_THAT(end.err, HasSubstr(text));
    EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
  }
  // A server alone, which has led.
  void make_one() {
    Program lockd(listing(1, at(1)));
    ASSERT_TRUE(lockd.says("leader of term")) << lockd.output();
    lockd.signal(SIGTERM);
    ASSERT_EQ(lockd.exit_code(), 0) << lockd.output();
  }
  // Leaves a server's WAL with transactions that its database lacks.
  void crash_one() {
    Program lockd(listing(1, at(1)));
    ASSERT_EQ(ctl(1, {"kv", "put", "color", "blue"}).code, 0) << lockd.output();
  }
  std::string database_and_wal() const {
    return world::read_file(data(1) + "/lockd.db") + "|" + world::read_file(data(1) + "/lockd.db-wal");
  }

  fs::path folder_;
};

TEST_F(Recover, MakesAClusterOfTheOnlySurvivorOfThree) {
  std::uint64_t before = 0;
  {
    const std::map<std::string, std::string> small_tokens{{"LOCKD_CLOCK_TOKENS", "0"}};
    Program one(listing(1, members()), small_tokens), two(listing(2, members()), small_tokens),
        three(listing(3, members()), small_tokens);
    for (auto* server : {&one, &two, &three}) ASSERT_TRUE(server->says("serving on"));
    before = acquired(1, "before");
    ASSERT_NE(before, 0u) << one.output() << two.output() << three.output();
    for (auto* server : {&one, &two, &three}) server->signal(SIGKILL);
    for (auto* server : {&one, &two, &three}) EXPECT_EQ(server->exit_code(), 128 + SIGKILL);
  }
  const auto asked = recover("--data " + data(3));
  expect_refusal(asked, 1, "nothing was changed; pass --yes");
  EXPECT_THAT(asked.out, HasSubstr("3 at " + at(3) + ", voter, this server"));
  EXPECT_THAT(asked.out, HasSubstr("The other servers (1, 2) must never be started again"));
  EXPECT_THAT(asked.out, HasSubstr("No lock is granted for 1d"));
  EXPECT_THAT(asked.out, HasSubstr("end the wait with `lockctl grace end`"));
  EXPECT_THAT(asked.out, HasSubstr("Keys and counters go back"));

  const auto done = recover("--data " + data(3) + " --yes --grant-after 2s");
  ASSERT_EQ(done.code, 0) << done.err;
  EXPECT_THAT(done.out, HasSubstr("may then have\n  two holders"));

  const auto started = std::chrono::steady_clock::now();
  Program alone({"--data", data(3)});
  ASSERT_TRUE(alone.says("leader of term")) << alone.output();
  EXPECT_GT(acquired(3, "after"), before + (std::uint64_t{1} << 39));
  EXPECT_GE(std::chrono::steady_clock::now() - started, std::chrono::milliseconds(1990));
  EXPECT_THAT(ctl(3, {"status", "lockd/recovered"}).out, HasSubstr("from server 3 of cluster"));

  // What should not be: one of the old servers is started again.
  Program old({"--data", data(1)});
  EXPECT_TRUE(alone.says("belongs to another cluster")) << alone.output();
}

TEST_F(Recover, LetsAFounderStartAsBefore) {
  make_one();
  ASSERT_EQ(recover("--data " + data(1) + " --yes").code, 0);
  Program lockd(listing(1, at(1)));
  EXPECT_TRUE(lockd.says("grace period")) << lockd.output();
}

// A backup file can state any time.
TEST(RecoveryDate, IsWrittenInUtcForAnyNumber) {
  EXPECT_EQ(lockd::date_of(-1), "1969-12-31T23:59:59Z");
  EXPECT_EQ(lockd::date_of(INT64_MAX), "292278994-08-17T07:12:55Z");
  EXPECT_THAT(lockd::date_of(INT64_MIN), testing::StartsWith("-292275055-"));
}

TEST_F(Recover, CanBeDoneAgainWithTokensThatAreHigherStill) {
  make_one();
  const auto epoch = [&] {
    const auto done = recover("--data " + data(1) + " --yes --grant-after now");
    EXPECT_EQ(done.code, 0) << done.err;
    const std::string before = "Fencing tokens continue above ";
    const auto at = done.out.find(before);
    return at == std::string::npos ? 0 : std::stoull(done.out.substr(at + before.size()));
  };
  const auto first = epoch();
  EXPECT_GT(first, std::uint64_t{1} << 40);
  EXPECT_GT(epoch(), first);
  Program lockd({"--data", data(1)});
  ASSERT_TRUE(lockd.says("leader of term")) << lockd.output();
  EXPECT_EQ(ctl(1, {"acquire", "-n", "at-once"}).code, 0);
}

TEST_F(Recover, RefusesAFolderInWhichAServerWorksWith74) {
  Program lockd(listing(1, at(1)));
  ASSERT_TRUE(lockd.says("serving on"));
  expect_refusal(recover("--data " + data(1) + " --yes"), 74, "is in use by another lockd");
}

TEST_F(Recover, RefusesAFolderWithoutAStoreWith78) {
  expect_refusal(recover("--data " + data(1) + " --yes"), 78, "contains no lockd database");
  EXPECT_FALSE(fs::exists(data(1)));
}

TEST_F(Recover, RefusesWrongUsageWith64) {
  expect_refusal(recover(""), 64, "--data");
  expect_refusal(recover("--data " + data(1) + " --grant-after 31d"), 64, "must be at most 30d");
  expect_refusal(recover("--data " + data(1) + " --grant-after soon"), 64, "--grant-after: ");
  EXPECT_EQ(recover("--help").code, 0);
}

TEST_F(Recover, AsksOnATerminalAndTakesOnlyYesForYes) {
  make_one();
  int terminal = -1;
  const auto child = ::forkpty(&terminal, nullptr, nullptr, nullptr);
  if (child == 0) {
    ::execl(LOCKD_BINARY_DIR "/lockd", "lockd", "recover", "--data", data(1).c_str(), nullptr);
    ::_exit(127);
  }
  ASSERT_EQ(::write(terminal, "y\n", 2), 2);
  std::string said;
  char bytes[4096];
  for (auto n = ::read(terminal, bytes, sizeof bytes); n > 0; n = ::read(terminal, bytes, sizeof bytes))
    said.append(bytes, static_cast<std::size_t>(n));
  int status = 0;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  ::close(terminal);
  EXPECT_EQ(WEXITSTATUS(status), 1);
  EXPECT_THAT(said, HasSubstr("Type yes to continue"));
  EXPECT_THAT(said, HasSubstr("nothing was changed"));
  Program lockd(listing(1, at(1)));
  EXPECT_TRUE(lockd.says("serving on")) << lockd.output();
}

TEST_F(Recover, IsNotWhatADeletedDatabaseNeedsAndNeitherIsANewCluster) {
  make_one();
  fs::remove(data(1) + "/lockd.db");
  Program lockd(listing(1, at(1)));
  EXPECT_EQ(lockd.exit_code(), 78) << lockd.output();
  EXPECT_THAT(lockd.output(), HasSubstr("if the other servers have a leader, move this data directory away"));
  EXPECT_FALSE(fs::exists(data(1) + "/lockd.db"));
  EXPECT_EQ(recover("--data " + data(1) + " --yes").code, 78);
}

TEST_F(Recover, ChangesNoFileUnlessItIsConfirmedAndSucceeds) {
  crash_one();
  const auto before = database_and_wal();
  EXPECT_EQ(recover("--data " + data(1)).code, 1);
  EXPECT_TRUE(database_and_wal() == before);
  std::ofstream(data(1) + "/replaced") << "in the way";
  expect_refusal(recover("--data " + data(1) + " --yes"), 74, "replaced is not a directory");
  EXPECT_TRUE(database_and_wal() == before);
  fs::remove(data(1) + "/replaced");
  fs::copy(data(1), data(2));
  ASSERT_EQ(recover("--data " + data(2) + " --with " + data(1) + " --yes").code, 0);
  EXPECT_TRUE(database_and_wal() == before);
  EXPECT_FALSE(fs::exists(data(2) + "/replaced"));
  const Program lockd({"--data", data(2)});
  EXPECT_THAT(ctl(1, {"kv", "get", "color"}).out, HasSubstr("blue"));
}

TEST_F(Recover, SaysWhereTheDatabaseIsAfterAnInterruption) {
  crash_one();
  fs::create_directory(data(1) + "/replaced");
  fs::rename(data(1) + "/lockd.db", data(1) + "/replaced/lockd.db");
  expect_refusal(recover("--data " + data(1) + " --yes"), 78, "move the files in " + data(1) + "/replaced");
  Program lockd({"--data", data(1), "--listen", at(1), "--members", at(1)});
  EXPECT_EQ(lockd.exit_code(), 78) << lockd.output();
}

TEST_F(Recover, KeepsTheLastAddressAndTheName) {
  make_one();
  {
    const Program moved({"--data", data(1), "--listen", at(2), "--cluster", "production"});
    ASSERT_EQ(ctl(2, {"members", "address", "1", at(2)}).code, 0);
    ASSERT_TRUE(world::eventually([&] {
      return ctl(2, {"health", "-o", "json"}).out.find("production") != std::string::npos;
    }));
  }
  ASSERT_EQ(recover("--data " + data(1) + " --yes").code, 0);
  Program lockd({"--data", data(1)});
  ASSERT_TRUE(lockd.says("serving on " + at(2))) << lockd.output();
  EXPECT_THAT(ctl(2, {"health", "-o", "json"}).out, HasSubstr("production"));
}

TEST_F(Recover, LetsAServerThatHadJoinedStartAsBefore) {
  const std::vector<std::string> joining{"--data", data(2), "--listen", at(2), "--join", at(1)};
  {
    const Program one(listing(1, at(1)));
    Program two(joining);
    ASSERT_TRUE(two.says("serving on")) << two.output();
    ASSERT_EQ(ctl(2, {"health", "--wait", "30s"}).code, 0);
  }
  ASSERT_EQ(recover("--data " + data(2) + " --yes").code, 0);
  Program two(joining);
  EXPECT_TRUE(two.says("leader of term")) << two.output();
}

}  // namespace
}  // namespace lockd_test
