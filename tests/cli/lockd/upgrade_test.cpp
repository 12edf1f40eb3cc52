// Tests the rolling upgrade from the last release, and the upgrade of a stopped cluster from every release.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sstream>

#include "core/base/level.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/released.hpp"
#include "tests/cli/servers.hpp"
#include "tests/net/loopback.hpp"
#include "tests/net/test_ca.hpp"

namespace lockd_test {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kBaseline = base::kLevelBaseline.value, kNewestLevel = base::kLevelNewest.value;

// Runs three servers and replaces them one by one, as an operator does.
class Upgrade : public testing::Test, protected Servers {
 protected:
  virtual std::string release() const { return "0.7.0"; }
  void SetUp() override {
    const auto released = released_programs(release());
    if (!released) GTEST_SKIP() << released.error();
    released_ = released.value();
  }

  std::string old_program(const std::string& name) const { return (released_ / name).string(); }
  static std::string new_program(const std::string& name) { return LOCKD_BINARY_DIR "/" + name; }

  void start(int server, const std::string& lockd, const Arguments& more = {}) {
    Servers::start(server, cluster_flags_ + more, lockd);
    EXPECT_TRUE(logs(server, "serving on"));
  }
  void start_all(const std::string& lockd, const Arguments& more = {}) {
    for (int server = 1; server <= 3; ++server) Servers::start(server, cluster_flags_ + more, lockd);
    for (int server = 1; server <= 3; ++server) EXPECT_TRUE(logs(server, "serving on"));
  }
  void replace(int server, const std::string& lockd, const Arguments& more = {}) {
    program(server).signal(SIGTERM);
    EXPECT_EQ(program(server).exit_code(), 0) << program(server).output();
    start(server, lockd, more);
  }
  // Returns the TLS flags of a server.
  std::vector<std::string> certified(int server) {
    const auto name = "server" + std::to_string(server);
    return flags_of(name, {.name = name,
                           .alternatives = "IP:" + testing_net::own_loopback_address(),
                           .usage = "serverAuth,clientAuth"});
  }
  std::vector<std::string> flags_of(const std::string& name, const testing_net::CertificateSpec& spec) {
    const auto files = testing_net::write_files(directory() + "/" + name, ca_.issue(spec), ca_.certificate());
    return {"--cert", files.certificate, "--key", files.key, "--ca", files.authorities};
  }
  void replace_all(const std::string& lockd, const Arguments& more = {}) {
    for (int server = 1; server <= 3; ++server) replace(server, lockd, more);
  }

  world::Outcome ctl(const std::string& lockctl, std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {lockctl, "--endpoints", list()});
    return world::Running(arguments, {}, directory()).wait();
  }
  world::Outcome ctl(std::vector<std::string> arguments) const {
    return ctl(new_program("lockctl"), std::move(arguments));
  }
  // Returns the cluster's level as its leader reports it.
  std::uint64_t level() const {
    const auto members = ctl({"--output", "json", "members"});
    const auto line = nlohmann::json::parse(members.out.substr(0, members.out.find('\n')), nullptr, false);
    return line.is_discarded() ? 0 : line.value("level", std::uint64_t{0});
  }
  // The first releases have no `health --wait`.
  bool old_servers_are_healthy() const {
    return world::eventually([&] {
      const auto health = ctl(old_program("lockctl"), {"--output", "json", "health"});
      std::istringstream lines(health.out);
      int in_step = 0;
      for (std::string line; std::getline(lines, line);) {
        const auto server = nlohmann::json::parse(line);
        in_step += server.value("commit", 0) > 0 && server.value("leader", 0) != 0 ? 1 : 0;
      }
      return health.code == 0 && in_step == 3;
    });
  }
  bool reaches(std::uint64_t wanted) const {
    return world::eventually([&] { return level() == wanted; });
  }

  testing_net::TestCa ca_{"authority"};
  fs::path released_;
  std::vector<std::string> cluster_flags_{"--bootstrap", list()};
};

TEST_F(Upgrade, OneServerAfterTheOtherKeepsWhatWasSaidAndRaisesTheLevelAtItsEnd) {
  start_all(old_program("lockd"));
  ASSERT_EQ(ctl(old_program("lockctl"), {"status", "build", "--set", "done"}).code, 0);
  for (const int server : {1, 2}) {
    EXPECT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
    replace(server, new_program("lockd"));
  }
  EXPECT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  EXPECT_NE(ctl({"status", "build"}).out.find("done"), std::string::npos);
  replace(3, new_program("lockd"));
  EXPECT_TRUE(reaches(kNewestLevel));
  EXPECT_NE(ctl(old_program("lockctl"), {"status", "build"}).out.find("done"), std::string::npos);

  // A downgrade is now impossible, and the old server reports that at once.
  program(2).signal(SIGTERM);
  EXPECT_EQ(program(2).exit_code(), 0);
  Program back({"--data", data(2)}, {}, old_program("lockd"));
  EXPECT_EQ(back.exit_code(), 78);
  const auto reason = "format " + std::to_string(kNewestLevel + 1) + ", but this version reads only 2 to 7";
  EXPECT_NE(back.output().find(reason), std::string::npos) << back.output();
}

TEST_F(Upgrade, HeldDownItCanBeTakenBack) {
  start_all(old_program("lockd"));
  ASSERT_EQ(ctl({"status", "build", "--set", "done"}).code, 0);
  replace_all(new_program("lockd"), {"--hold-level"});
  ASSERT_TRUE(reaches(kBaseline));
  const auto members = ctl({"members"});
  EXPECT_NE(
      members.err.find("the cluster stays at feature level 6 while server 1, 2, 3 run with --hold-level"),
      std::string::npos)
      << members.err;
  replace_all(old_program("lockd"));
  EXPECT_NE(ctl({"status", "build"}).out.find("done"), std::string::npos);

  replace_all(new_program("lockd"), {"--hold-level"});
  ASSERT_TRUE(reaches(kBaseline));
  const auto raised = ctl({"members", "raise-level", "--wait", "20s"});
  EXPECT_EQ(raised.code, 0) << raised.err;
  EXPECT_EQ(level(), kNewestLevel);
}

TEST_F(Upgrade, TlsComesByARollingRestart) {
  start_all(old_program("lockd"));
  ASSERT_EQ(ctl(old_program("lockctl"), {"status", "build", "--set", "done"}).code, 0);
  for (int server = 1; server <= 3; ++server) {
    auto flags = certified(server);
    flags.emplace_back("--insecure");
    replace(server, new_program("lockd"), flags);
    EXPECT_EQ(ctl(old_program("lockctl"), {"run", "a", "--", "true"}).code, 0) << server;
  }
  auto client = flags_of("alice", {.name = "alice", .alternatives = {}, .usage = "clientAuth"});
  const auto as_alice = [&](const std::vector<std::string>& arguments) {
    auto all_arguments = client;
    all_arguments.insert(all_arguments.end(), arguments.begin(), arguments.end());
    return ctl(all_arguments);
  };
  for (int server = 1; server <= 3; ++server) {
    replace(server, new_program("lockd"), certified(server));
    EXPECT_EQ(as_alice({"run", "a", "--", "true"}).code, 0) << server;
  }
  EXPECT_NE(as_alice({"status", "build"}).out.find("done"), std::string::npos);
  EXPECT_NE(as_alice({"health"}).out.find("CERTIFICATE"), std::string::npos);
  const auto plainly = ctl({"--ca", "none", "--timeout", "1s", "status", "build"});
  EXPECT_EQ(plainly.code, 124);
  EXPECT_NE(plainly.err.find("no server was reached"), std::string::npos) << plainly.err;
  EXPECT_NE(plainly.err.find("it requires TLS"), std::string::npos) << plainly.err;
}

TEST_F(Upgrade, WorksWithAnOutdatedListAndDifferentNames) {
  start_all(old_program("lockd"));
  ASSERT_EQ(ctl({"acquire", "-t", "1h", "deploy"}).code, 0);
  cluster_flags_ = {"--members", at(1) + "," + at(4)};
  for (int server = 1; server <= 3; ++server) {
    replace(server, new_program("lockd"), {"--cluster", "name" + std::to_string(server)});
    EXPECT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
    EXPECT_EQ(ctl(old_program("lockctl"), {"run", "other", "--", "true"}).code, 0);
  }
  EXPECT_TRUE(reaches(kNewestLevel));
  EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 124);
  EXPECT_TRUE(program(1).says("--members lacks " + at(2)));
}

// Either release can be the first leader, which then writes the first entries.
TEST_F(Upgrade, ServersOfBothReleasesFoundOneCluster) {
  cluster_flags_ = {"--members", list(), "--clock-tokens=false"};
  for (int server = 1; server <= 3; ++server)
    Servers::start(server, cluster_flags_, server == 2 ? old_program("lockd") : new_program("lockd"));
  ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  EXPECT_TRUE(reaches(kBaseline));
  for (const char* leader : {"1", "2"}) {
    EXPECT_EQ(ctl({"transfer", leader}).code, 0);
    EXPECT_EQ(ctl({"run", "a", "--", "true"}).code, 0);
  }
}

TEST_F(Upgrade, TheFirstNewLeaderRaisesALevelThatWasHeldBelowTheBaseline) {
  start_all(old_program("lockd"), {"--hold-level"});
  ASSERT_EQ(ctl(old_program("lockctl"), {"acquire", "-t", "1h", "deploy"}).code, 0);
  ASSERT_EQ(level(), kBaseline - 1);
  replace(3, new_program("lockd"), {"--hold-level"});
  ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  ASSERT_EQ(ctl({"transfer", "3"}).code, 0);
  EXPECT_TRUE(reaches(kBaseline));
  EXPECT_EQ(ctl({"acquire", "-n", "deploy"}).code, 124);
}

// Three servers of the last release with a hold, keys, a pool and a job in two groups.
class UpgradeOfGroups : public Upgrade {
 protected:
  void SetUp() override {
    Upgrade::SetUp();
    if (IsSkipped()) return;
    start_all(old_program("lockd"));
    ASSERT_TRUE(reaches(kBaseline));
    for (const auto& arguments :
         std::vector<std::vector<std::string>>{{"groups", "split", "m"},
                                               {"kv", "put", "key", "value"},
                                               {"acquire", "-t", "10m", "z"},
                                               {"pool", "add", "rigs", "rig1", "rig2"},
                                               {"pool", "drain", "rigs", "rig1", "--reason", "bad fan"},
                                               {"once", "--every", "year", "yearly", "--", "true"}})
      ASSERT_EQ(ctl(old_program("lockctl"), arguments).code, 0) << arguments.front();
  }

  void expect_both_clients_to_work() const {
    for (const auto& lockctl : {old_program("lockctl"), new_program("lockctl")}) {
      SCOPED_TRACE(lockctl);
      EXPECT_EQ(ctl(lockctl, {"run", "a,y", "--", "true"}).code, 0);
      EXPECT_EQ(ctl(lockctl, {"run", "-n", "z", "--", "true"}).code, 124);
      EXPECT_EQ(ctl(lockctl, {"kv", "get", "key"}).out, "value");
      EXPECT_EQ(ctl(lockctl, {"run", "--pool", "rigs", "--", "printenv", "LOCKD_LOCK"}).out, "rig2\n");
      EXPECT_NE(ctl(lockctl, {"jobs"}).out.find("yearly"), std::string::npos);
      for (const char* verb : {"members", "limits"}) EXPECT_EQ(ctl(lockctl, {verb}).code, 0) << verb;
    }
    const auto backup = ctl({"backup", "--replace", "cluster.backup"});
    EXPECT_EQ(backup.code, 0) << backup.err;
  }
};

TEST_F(UpgradeOfGroups, ServesBothClientsAtEveryStepAndAtTheNewestLevel) {
  for (int server = 1; server <= 3; ++server) {
    expect_both_clients_to_work();
    replace(server, new_program("lockd"));
  }
  ASSERT_TRUE(reaches(kNewestLevel));
  expect_both_clients_to_work();
  const auto refused = ctl(old_program("lockctl"), {"backup", "old.backup"});
  EXPECT_NE(refused.code, 0);
  EXPECT_NE(refused.err.find("upgrade the client"), std::string::npos) << refused.err;
  EXPECT_FALSE(fs::exists(directory() + "/old.backup"));
}

TEST_F(UpgradeOfGroups, CanBeRolledBackWhileTheLevelIsHeld) {
  replace_all(new_program("lockd"), {"--hold-level"});
  expect_both_clients_to_work();
  EXPECT_EQ(ctl(old_program("lockctl"), {"backup", "old.backup"}).code, 0);
  EXPECT_TRUE(reaches(kBaseline));
  replace_all(old_program("lockd"));
  expect_both_clients_to_work();
}

class UpgradeFromRelease : public Upgrade, public testing::WithParamInterface<const char*> {
  std::string release() const override { return GetParam(); }
};

std::string name_of_release(const testing::TestParamInfo<const char*>& version) {
  std::string name = version.param;
  std::ranges::replace(name, '.', '_');
  return name;
}

// Server 3 lacks the last acknowledged writes, and server 1 has an entry that no other server has.
TEST_P(UpgradeFromRelease, StoppedServersWithDifferingTailsKeepWhatWasAcknowledged) {
  const auto old_ctl = [&](std::vector<std::string> arguments) {
    return ctl(old_program("lockctl"), std::move(arguments));
  };
  start_all(old_program("lockd"));
  ASSERT_TRUE(old_servers_are_healthy());
  ASSERT_EQ(old_ctl({"status", "early", "--set", "done"}).code, 0);
  ASSERT_EQ(old_ctl({"transfer", "1"}).code, 0);
  kill(3);
  const auto held = old_ctl({"acquire", "-t", "1h", "deploy"});
  ASSERT_EQ(held.code, 0) << held.err;
  ASSERT_EQ(old_ctl({"status", "late", "--set", "done"}).code, 0);
  kill(2);
  const std::vector<std::string> lost{
      old_program("lockctl"), "--endpoints", at(1), "--timeout", "500ms", "status", "lost", "--set", "done"};
  ASSERT_NE(world::Running(lost, {}, directory()).wait().code, 0);
  kill_all();

  // The first majority has neither the longest log nor all acknowledged writes on both of its servers.
  for (const int server : {3, 2}) start(server, new_program("lockd"));
  const auto next = ctl({"acquire", "-t", "1h", "other"});
  ASSERT_EQ(next.code, 0) << next.err;
  EXPECT_GT(std::stoull(next.out), std::stoull(held.out));
  start(1, new_program("lockd"));
  ASSERT_TRUE(reaches(kNewestLevel));
  for (const char* leader : {"1", "2", "3"}) {
    ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
    ASSERT_EQ(ctl({"transfer", leader}).code, 0);
    for (const char* name : {"early", "late"})
      EXPECT_NE(ctl({"status", name}).out.find("done"), std::string::npos) << leader;
    EXPECT_EQ(ctl({"check", "deploy", "--token", std::to_string(std::stoull(held.out))}).code, 0) << leader;
  }
}

INSTANTIATE_TEST_SUITE_P(Every, UpgradeFromRelease,
                         testing::Values("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"),
                         name_of_release);

using ReleaseBelowTheBaseline = UpgradeFromRelease;

TEST_P(ReleaseBelowTheBaseline, IsRefusedAsAClient) {
  cluster_flags_ = {"--members", at(1)};
  start(1, new_program("lockd"));
  for (const std::vector<std::string>& command :
       {std::vector<std::string>{"run", "a", "--", "echo", "ran"}, {"acquire", "a"}, {"status", "a"}}) {
    std::vector<std::string> arguments{old_program("lockctl"), "--endpoints", at(1)};
    arguments.insert(arguments.end(), command.begin(), command.end());
    const auto refused = world::Running(arguments, {}, directory()).wait();
    EXPECT_GT(refused.code, 1) << command.front();
    EXPECT_EQ(refused.out, "");
    EXPECT_NE(refused.err.find("upgrade the client"), std::string::npos) << refused.err;
  }
}

TEST_P(ReleaseBelowTheBaseline, IsRefusedAsAServerAndCanBeRolledBackTo) {
  start_all(old_program("lockd"));
  ASSERT_TRUE(old_servers_are_healthy());
  ASSERT_EQ(ctl(old_program("lockctl"), {"status", "build", "--set", "done"}).code, 0);
  const auto refused = ctl({"--timeout", "1s", "run", "a", "--", "echo", "ran"});
  EXPECT_EQ(refused.code, 125);
  EXPECT_EQ(refused.out, "");
  EXPECT_NE(refused.err.find("stop all servers"), std::string::npos) << refused.err;

  replace(3, new_program("lockd"));
  EXPECT_TRUE(logs(3, "is refused: the server runs a lockd older than 0.7.0"));
  // It does not follow the old leader, which would never get its replies.
  EXPECT_TRUE(world::eventually([&] {
    const auto health = ctl({"--output", "json", "health"}).out;
    return health.find("stop all servers") != std::string::npos &&
           health.find(R"("caught_up":false)") != std::string::npos;
  }));
  replace(3, old_program("lockd"));
  EXPECT_TRUE(old_servers_are_healthy());
}

INSTANTIATE_TEST_SUITE_P(Every, ReleaseBelowTheBaseline,
                         testing::Values("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0"),
                         name_of_release);

}  // namespace
}  // namespace lockd_test
