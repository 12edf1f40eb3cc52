// Tests lockctl backup of a running cluster, lockd check and lockd restore, as an operator uses them.
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sys/stat.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;
using Arguments = std::vector<std::string>;

class BackupAndRestore : public testing::Test {
 protected:
  BackupAndRestore() {
    std::string pattern = (fs::temp_directory_path() / "lockd-backup-XXXXXX").string();
    EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
    directory_ = pattern;
  }
  ~BackupAndRestore() override { fs::remove_all(directory_); }

  std::string in(const std::string& name) const { return (directory_ / name).string(); }
  std::string at(int server) const {
    return testing_net::own_loopback_address() + ":" + std::to_string(7400 + server);
  }
  world::Outcome sh(const std::string& line) {
    const std::string path = "PATH=" LOCKD_BINARY_DIR ":$PATH; cd " + directory_.string() + "; ";
    return world::Running({"/bin/sh", "-c", path + line}, {}, directory_.string()).wait();
  }
  world::Outcome ctl(int server, const std::string& arguments) {
    return sh("exec lockctl --endpoints " + at(server) + " " + arguments);
  }
  std::uint64_t acquired(int server, const std::string& name) {
    const auto end = ctl(server, "acquire -w 30s -t 1h " + name);
    EXPECT_EQ(end.code, 0) << end.err;
    return end.code == 0 ? std::stoull(end.out) : 0;
  }
  // Backs up a cluster of one server with a record and a held lock.
  std::uint64_t take() {
    Program lockd(Arguments{"--data", in("old"), "--listen", at(1), "--members", at(1)});
    EXPECT_TRUE(lockd.says("leader of term")) << lockd.output();
    const auto token = acquired(1, "held");
    EXPECT_EQ(ctl(1, "status report --set done --value 42").code, 0);
    EXPECT_EQ(ctl(1, "kv put color blue").code, 0);
    const auto taken = ctl(1, "backup one.backup");
    EXPECT_EQ(taken.code, 0) << taken.err;
    EXPECT_THAT(taken.err, HasSubstr("wrote one.backup: "));
    return token;
  }
  world::Outcome restore(const std::string& data, const std::string& arguments = "--grant-after now") {
    return sh("lockd restore one.backup --data " + data + " --listen " + at(2) + " " + arguments);
  }

  fs::path directory_;
};

TEST_F(BackupAndRestore, BringsBackWhatWasAcknowledged) {
  const auto before = take();
  const auto checked = sh("lockd check one.backup");
  EXPECT_EQ(checked.code, 0) << checked.err;
  EXPECT_THAT(checked.out, HasSubstr("members    " + at(1)));
  EXPECT_THAT(checked.out, HasSubstr("1 name held or waited for, 1 record, 1 key,"));
  const auto restored = restore("new");
  ASSERT_EQ(restored.code, 0) << restored.err;
  EXPECT_THAT(restored.out, HasSubstr("Locks are granted as soon as the server starts"));

  Program alone(Arguments{"--data", in("new")});
  ASSERT_TRUE(alone.says("leader of term")) << alone.output();
  EXPECT_THAT(ctl(2, "status report").out, HasSubstr("42"));
  EXPECT_EQ(ctl(2, "acquire -n held").code, 124) << "its holder may still work";
  EXPECT_GT(acquired(2, "free"), before);
  EXPECT_THAT(ctl(2, "status lockd/recovered").out, HasSubstr("from a backup of cluster"));
}

TEST_F(BackupAndRestore, IsNotSpoiledByAServerWhoseDirectoryWasMovedAway) {
  take();
  ASSERT_EQ(restore("new").code, 0);
  Program old(Arguments{"--data", in("new")});
  ASSERT_TRUE(old.says("leader of term")) << old.output();
  old.signal(SIGSTOP);
  ASSERT_EQ(sh("mv new old").code, 0);
  ASSERT_EQ(restore("new").code, 0);
  old.signal(SIGCONT);
  EXPECT_NE(old.exit_code(), 0);
  Program restored(Arguments{"--data", in("new")});
  EXPECT_TRUE(restored.says("leader of term")) << restored.output();
}

TEST_F(BackupAndRestore, GivesNoTokenTwiceIfOneBackupIsRestoredTwice) {
  take();
  std::vector<std::uint64_t> first;
  for (const std::string data : {"a", "b"}) {
    ASSERT_EQ(restore(data).code, 0);
    Program alone(Arguments{"--data", in(data)});
    ASSERT_TRUE(alone.says("leader of term")) << alone.output();
    first.push_back(acquired(2, "free"));
    alone.signal(SIGTERM);
    EXPECT_EQ(alone.exit_code(), 0);
  }
  EXPECT_GT(first[1], first[0] + 10'000);
}

TEST_F(BackupAndRestore, MakesAClusterThatNewServersJoinButOldOnesDoNot) {
  take();
  ASSERT_EQ(restore("new").code, 0);
  Program alone(Arguments{"--data", in("new")});
  ASSERT_TRUE(alone.says("serving on")) << alone.output();
  const auto of_three = sh("lockctl --endpoints " + at(2) + "," + at(3) + "," +
                           testing_net::refusing_endpoint() + " status report");
  EXPECT_EQ(of_three.code, 0) << "it is what is left of a cluster: " << of_three.err;
  Program joined(Arguments{"--data", in("more"), "--listen", at(3), "--join", at(2)});
  ASSERT_TRUE(joined.says("serving on")) << joined.output();
  EXPECT_TRUE(world::eventually([&] { return ctl(3, "status report").code == 0; }));
  Program old(Arguments{"--data", in("old")});
  ASSERT_TRUE(old.says("serving on")) << old.output();
  const auto mixed = sh("lockctl --endpoints " + at(1) + "," + at(2) + " health");
  EXPECT_EQ(mixed.code, 123) << mixed.out;
}

TEST_F(BackupAndRestore, ReportsTheGracePeriodUntilItIsEnded) {
  take();
  EXPECT_THAT(restore("new", "").out, HasSubstr("Keys and counters go back"));
  Program alone(Arguments{"--data", in("new")});
  ASSERT_TRUE(alone.says("end it with `lockctl grace end`")) << alone.output();
  EXPECT_THAT(ctl(2, "grace").out, testing::StartsWith("the grace period expires in "));
  EXPECT_THAT(ctl(2, "status free").out, HasSubstr(" grace end\n"));
  EXPECT_EQ(ctl(2, "grace end -o json").out, "{\"ended\":true}\n");
  EXPECT_TRUE(alone.says("the grace period has ended")) << alone.output();
  EXPECT_EQ(ctl(2, "acquire -n free").code, 0);
  EXPECT_EQ(ctl(2, "grace end -o json").out, "{\"ended\":false}\n");
  EXPECT_EQ(ctl(2, "grace -o json").out, "{\"grace_period_ms\":0}\n");
  EXPECT_THAT(ctl(2, "audit --all").out, HasSubstr("grace period ended"));
}

TEST_F(BackupAndRestore, GrantsNothingForTheLongestLeaseByDefault) {
  take();
  const auto restored = restore("new", "");
  ASSERT_EQ(restored.code, 0) << restored.err;
  EXPECT_THAT(restored.out, HasSubstr("No lock is granted for 1d after the server starts"));
  EXPECT_THAT(restored.out, HasSubstr("end the wait with `lockctl grace end`"));
  Program alone(Arguments{"--data", in("new")});
  ASSERT_TRUE(alone.says("leader of term")) << alone.output();
  const auto refused = ctl(2, "acquire -n free");
  EXPECT_NE(refused.code, 0);
  EXPECT_THAT(refused.err, HasSubstr("blocked for another 23h"));
  EXPECT_THAT(ctl(2, "status free").out,
              HasSubstr("grace period after a recovery or restore expires in 23h"));
}

TEST_F(BackupAndRestore, RefusesADamagedFileAndADirectoryInUse) {
  take();
  EXPECT_EQ(sh("head -c 300 one.backup >short; lockd check short").code, 65);
  EXPECT_EQ(
      sh("(head -c 300 one.backup; printf X; tail -c +302 one.backup) >rotten; lockd check rotten").code, 65);
  EXPECT_EQ(sh("lockd check /etc/passwd").code, 65);
  EXPECT_EQ(sh("lockd check absent").code, 74);
  EXPECT_EQ(sh("lockd restore short --data new --listen " + at(2)).code, 65);
  EXPECT_FALSE(fs::exists(in("new"))) << "nothing is left behind";
  const auto used = restore("old");
  EXPECT_EQ(used.code, 78) << used.err;
  EXPECT_THAT(used.err, HasSubstr("already contains a lockd database"));
  EXPECT_EQ(sh("lockd restore one.backup --data new").code, 64);
  EXPECT_EQ(restore("new", "--grant-after soon").code, 64);
}

TEST_F(BackupAndRestore, ShowsThePipeForACompressedFile) {
  const std::pair<std::string, std::string> formats[] = {
      {"gzip", "\x1f\x8b\x08"}, {"xz", "\xfd\x37zXZ"}, {"zstd", "\x28\xb5\x2f\xfd"}};
  for (const auto& [program, magic] : formats) {
    std::ofstream(in("a b")) << magic << "data";
    const auto checked = sh("lockd check 'a b'");
    EXPECT_EQ(checked.code, 65);
    EXPECT_THAT(checked.err, HasSubstr("use: " + program + " -dc < 'a b' | lockd check -\n"));
    EXPECT_THAT(sh("lockd check - <'a b'").err, HasSubstr("| " + program + " -dc | lockd check -\n"));
  }
  take();
  ASSERT_EQ(sh("gzip <one.backup >packed && mv packed one.backup").code, 0);
  const auto refused = restore("new");
  ASSERT_THAT(refused.err, HasSubstr("use: "));
  const auto piped = sh(refused.err.substr(refused.err.find("use: ") + 5));
  EXPECT_THAT(piped.out, HasSubstr("Locks are granted as soon as the server starts")) << piped.err;
}

TEST_F(BackupAndRestore, ReplacesNoFileByDefaultAndLeavesNoPartialOne) {
  Program lockd(Arguments{"--data", in("old"), "--listen", at(1), "--members", at(1)});
  ASSERT_TRUE(lockd.says("leader of term")) << lockd.output();
  std::ofstream(in("precious")) << "mine";
  const auto refused = ctl(1, "backup precious");
  EXPECT_EQ(refused.code, 2) << refused.err;
  EXPECT_EQ(world::read_file(in("precious")), "mine");
  EXPECT_EQ(ctl(1, "backup --replace precious").code, 0);
  EXPECT_EQ(sh("lockd check precious").code, 0);
  EXPECT_EQ(ctl(1, "backup - | lockd check -").code, 0);
  struct stat status {};
  ASSERT_EQ(::stat(in("precious").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0600u);

  lockd.signal(SIGKILL);
  lockd.exit_code();
  EXPECT_EQ(ctl(1, "--timeout 300ms backup late").code, 124);
  for (const auto& file : fs::directory_iterator(directory_))
    EXPECT_EQ(file.path().filename().string().find("late"), std::string::npos) << file.path();
}

TEST_F(BackupAndRestore, WritesIntoPipesAndDescriptorsWithoutReplacingThem) {
  Program lockd(Arguments{"--data", in("old"), "--listen", at(1), "--members", at(1)});
  ASSERT_TRUE(lockd.says("leader of term")) << lockd.output();
  ASSERT_EQ(sh("mkfifo pipe && ln -s pipe link && ln -s /proc/self/fd/1 stdout").code, 0);
  const auto backup = "lockctl --endpoints " + at(1) + " --output json backup ";
  for (const std::string arguments : {"pipe", "--replace pipe", "--force link"}) {
    world::Running reader({"cat", "pipe"}, {}, directory_.string());
    const auto written = sh(backup + arguments);
    ASSERT_EQ(written.code, 0) << arguments << ": " << written.err;
    ASSERT_TRUE(fs::is_fifo(in("pipe")) && fs::is_symlink(in("link"))) << arguments;
    std::ofstream(in("copy")) << reader.wait().out;
    EXPECT_EQ(sh("lockd check copy").code, 0) << arguments;
  }
  // The JSON summary must not follow a backup on standard output, and >> must keep what the file has.
  for (const std::string rest :
       {"/dev/stdout | lockd check -", "stdout >out && lockd check out",
        "/dev/fd/3 3>three && lockd check three",
        "/dev/fd/3 3>>out && tail -c $(wc -c <three) out | lockd check - && ! cmp -s out three"}) {
    const auto end = sh(backup + rest);
    EXPECT_EQ(end.code, 0) << rest << ": " << end.err;
  }
  EXPECT_EQ(sh(backup + "/dev/fd/3 3>/dev/full").code, 125);
  EXPECT_EQ(sh(backup + "/dev/fd/7").code, 125) << "it is not open";
  EXPECT_EQ(sh(backup + "--replace old").code, 2) << "it is a directory";
}

TEST_F(BackupAndRestore, PrintsTheClusterIdInTheFormThatLockdUses) {
  Program lockd(Arguments{"--data", in("old"), "--listen", at(1), "--members", at(1)});
  ASSERT_TRUE(lockd.says("leader of term")) << lockd.output();
  const auto summary = nlohmann::json::parse(ctl(1, "--output json backup one.backup").out);
  const std::string hex = summary.value("cluster_hex", "missing"), decimal = summary["cluster"];
  ASSERT_THAT(lockd.output(), HasSubstr(hex));
  EXPECT_THAT(sh("lockd check one.backup").out, HasSubstr(hex));
  EXPECT_EQ(std::to_string(std::stoull(hex, nullptr, 16)), decimal);
  EXPECT_THAT(ctl(1, "--output json health").out, HasSubstr(hex));
  EXPECT_THAT(ctl(1, "-v health").err, HasSubstr(hex + " (decimal " + decimal + ")"));
}

TEST_F(BackupAndRestore, NamesTheFlagsThatANetworkAddressNeeds) {
  take();
  EXPECT_THAT(restore("local").out, HasSubstr("lockd --data local\n"));
  EXPECT_THAT(sh("lockd restore one.backup --data remote --listen 192.0.2.1:7101").out,
              HasSubstr("lockd --data remote --cert FILE"));
}

}  // namespace
}  // namespace lockd_test
