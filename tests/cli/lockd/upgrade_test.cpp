// Tests released servers and clients together with the current ones, in every combination.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <gtest/gtest.h>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>

#include "core/base/level.hpp"
#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/cli/released.hpp"
#include "tests/net/loopback.hpp"
#include "tests/net/test_ca.hpp"

namespace lockd_test {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kNewestLevel = base::kLevelNewest.value;

// Runs three servers and replaces them one by one, as an operator does.
class Upgrade : public testing::Test {
 protected:
  virtual std::string release() const { return "0.1.0"; }
  void SetUp() override {
    const auto released = released_programs(release());
    if (!released) GTEST_SKIP() << released.error();
    released_ = released.value();
    fs::create_directories(root_);
  }

  std::string old_program(const std::string& name) const { return (released_ / name).string(); }
  static std::string new_program(const std::string& name) { return LOCKD_BINARY_DIR "/" + name; }

  static std::string at(int server) {
    return testing_net::own_loopback_address() + ":" + std::to_string(7610 + server);
  }
  static std::string all() { return at(1) + "," + at(2) + "," + at(3); }

  Program& start(int server, const std::string& program, const std::vector<std::string>& more = {}) {
    std::vector<std::string> arguments{"--data", (root_ / std::to_string(server)).string(), "--listen",
                                       at(server)};
    arguments.insert(arguments.end(), cluster_flags_.begin(), cluster_flags_.end());
    arguments.insert(arguments.end(), more.begin(), more.end());
    servers_[server] = std::make_unique<Program>(arguments, std::map<std::string, std::string>(), program);
    EXPECT_TRUE(servers_[server]->says("serving on")) << servers_[server]->output();
    return *servers_[server];
  }
  void start_all(const std::string& program) {
    for (int server = 1; server <= 3; ++server) start(server, program);
  }
  void replace(int server, const std::string& program, const std::vector<std::string>& more = {}) {
    servers_.at(server)->signal(SIGTERM);
    EXPECT_EQ(servers_.at(server)->exit_code(), 0) << servers_.at(server)->output();
    start(server, program, more);
  }
  // Returns the TLS flags of a server.
  std::vector<std::string> certified(int server) {
    const auto name = "server" + std::to_string(server);
    return flags_of(name, {.name = name,
                           .alternatives = "IP:" + testing_net::own_loopback_address(),
                           .usage = "serverAuth,clientAuth"});
  }
  std::vector<std::string> flags_of(const std::string& name, const testing_net::CertificateSpec& spec) {
    const auto files = testing_net::write_files((root_ / name).string(), ca_.issue(spec), ca_.certificate());
    return {"--cert", files.certificate, "--key", files.key, "--ca", files.authorities};
  }
  void replace_all(const std::string& program, const std::vector<std::string>& more = {}) {
    for (int server = 1; server <= 3; ++server) replace(server, program, more);
  }

  world::Outcome ctl(const std::string& lockctl, std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {lockctl, "--endpoints", all()});
    return world::Running(arguments, {}, root_.string()).wait();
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
  bool reaches(std::uint64_t wanted) const {
    return world::eventually([&] { return level() == wanted; });
  }

  testing_net::TestCa ca_{"authority"};
  const fs::path root_ = world::folder() + "/upgrade-" + world::fresh_name();
  fs::path released_;
  std::vector<std::string> cluster_flags_{"--bootstrap", all()};
  std::map<int, std::unique_ptr<Program>> servers_;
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
  servers_.at(2)->signal(SIGTERM);
  EXPECT_EQ(servers_.at(2)->exit_code(), 0);
  Program back({"--data", (root_ / "2").string()}, {}, old_program("lockd"));
  EXPECT_EQ(back.exit_code(), 78);
  const auto reason = "has the format " + std::to_string(kNewestLevel + 1) + ", this program reads 2";
  EXPECT_NE(back.output().find(reason), std::string::npos) << back.output();
}

TEST_F(Upgrade, HeldDownItCanBeTakenBack) {
  start_all(old_program("lockd"));
  ASSERT_EQ(ctl({"status", "build", "--set", "done"}).code, 0);
  replace_all(new_program("lockd"), {"--hold-level"});
  ASSERT_TRUE(reaches(1));
  const auto members = ctl({"members"});
  EXPECT_NE(
      members.err.find("the cluster stays at feature level 1 while server 1, 2, 3 run with --hold-level"),
      std::string::npos)
      << members.err;
  replace_all(old_program("lockd"));
  EXPECT_NE(ctl({"status", "build"}).out.find("done"), std::string::npos);

  replace_all(new_program("lockd"), {"--hold-level"});
  ASSERT_TRUE(reaches(1));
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

class UpgradeFromRelease : public Upgrade, public testing::WithParamInterface<const char*> {
  std::string release() const override { return GetParam(); }
};

// The releases before 0.3.0 have no --members, so the servers get the list with the new program.
TEST_P(UpgradeFromRelease, WorksWithAnOutdatedListAndDifferentNames) {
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
  EXPECT_TRUE(servers_[1]->says("--members lacks " + at(2)));
}

TEST_P(UpgradeFromRelease, EitherLockctlWorksWithEitherServers) {
  for (const auto& lockd : {old_program("lockd"), new_program("lockd")}) {
    if (servers_.empty()) {
      start_all(lockd);
    } else {
      replace_all(lockd);
    }
    for (const auto& lockctl : {old_program("lockctl"), new_program("lockctl")}) {
      const auto ran = ctl(lockctl, {"run", "a", "--", "echo", "under it"});
      EXPECT_EQ(ran.code, 0) << lockd << " " << lockctl << ": " << ran.err;
      EXPECT_EQ(ran.out, "under it\n");
      EXPECT_EQ(ctl(lockctl, {"members"}).code, 0) << lockd << " " << lockctl;
      EXPECT_EQ(ctl(lockctl, {"health"}).code, 0) << lockd << " " << lockctl;
      EXPECT_EQ(ctl(lockctl, {"limits"}).code, 0) << lockd << " " << lockctl;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Every, UpgradeFromRelease,
                         testing::Values("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0"),
                         [](const auto& version) {
                           std::string name = version.param;
                           std::ranges::replace(name, '.', '_');
                           return name;
                         });

// The HTTP and Redis ports cannot follow a redirect, and 0.1.0 takes no forwarded requests.
TEST_F(Upgrade, APortOfAFollowerRefusesWhatNeedsALeaderOfTheFirstRelease) {
  start_all(old_program("lockd"));
  replace(3, new_program("lockd"), {"--http", at(4)});
  ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  ASSERT_EQ(ctl({"transfer", "1"}).code, 0);
  const auto url = "http://" + at(4) + "/v1/locks/a";
  const auto http =
      world::Running({"curl", "-s", "--noproxy", "*", "-d", "{}", url}, {}, root_.string()).wait();
  EXPECT_NE(http.out.find("needs feature level 2"), std::string::npos) << http.out;
  const std::vector<std::string> run{new_program("lockctl"), "--endpoints", at(3), "run", "a", "--", "true"};
  EXPECT_EQ(world::Running(run, {}, root_.string()).wait().code, 0);
  EXPECT_NE(ctl({"jobs"}).err.find("the cluster is at level 1"), std::string::npos);
}

TEST_F(Upgrade, WhatTheServersLackIsRefusedByName) {
  start_all(old_program("lockd"));
  const auto refused = ctl({"members", "raise-level"});
  EXPECT_EQ(refused.code, 1);
  EXPECT_NE(
      refused.err.find("needs feature level 2, but the servers support only level 1; upgrade them first"),
      std::string::npos)
      << refused.err;
}

// Three servers of 0.2.0 with names, keys and a hold in two groups.
class UpgradeOfGroups : public Upgrade {
 protected:
  std::string release() const override { return "0.2.0"; }
  void SetUp() override {
    Upgrade::SetUp();
    if (IsSkipped()) return;
    start_all(old_program("lockd"));
    ASSERT_TRUE(reaches(2));
    for (const auto& arguments : std::vector<std::vector<std::string>>{
             {"groups", "split", "m"}, {"kv", "put", "key", "value"}, {"acquire", "-t", "10m", "z"}})
      ASSERT_EQ(ctl(old_program("lockctl"), arguments).code, 0) << arguments.front();
  }

  void expect_both_clients_to_work() const {
    for (const auto& lockctl : {old_program("lockctl"), new_program("lockctl")}) {
      SCOPED_TRACE(lockctl);
      EXPECT_EQ(ctl(lockctl, {"run", "a,y", "--", "true"}).code, 0);
      EXPECT_EQ(ctl(lockctl, {"run", "-n", "z", "--", "true"}).code, 124);
      EXPECT_EQ(ctl(lockctl, {"kv", "get", "key"}).out, "value");
      const auto backup = ctl(lockctl, {"backup", "--replace", "cluster.backup"});
      EXPECT_EQ(backup.code, 0) << backup.err;
    }
  }
};

TEST_F(UpgradeOfGroups, ServesBothClientsAtEveryStepAndMovesKeysAtItsEnd) {
  for (int server = 1; server <= 3; ++server) {
    expect_both_clients_to_work();
    replace(server, new_program("lockd"));
  }
  ASSERT_TRUE(reaches(kNewestLevel));
  EXPECT_TRUE(world::eventually([&] {
    return ctl(old_program("lockctl"), {"groups", "move", "kv:", "1"}).code == 0;
  }));
  expect_both_clients_to_work();
}

TEST_F(UpgradeOfGroups, HeldDownMovesNoKeysAndCanBeTakenBack) {
  replace_all(new_program("lockd"), {"--hold-level"});
  expect_both_clients_to_work();
  const auto refused = ctl({"groups", "move", "kv:", "1"});
  EXPECT_EQ(refused.code, 1);
  EXPECT_NE(refused.err.find("needs level 3"), std::string::npos) << refused.err;
  replace_all(old_program("lockd"));
  expect_both_clients_to_work();
}

class BackupOfSecondRelease : public Upgrade {
  std::string release() const override { return "0.2.0"; }
};

TEST_F(BackupOfSecondRelease, IsTakenOfACurrentClusterAndRestored) {
  start_all(new_program("lockd"));
  ASSERT_TRUE(reaches(kNewestLevel));
  ASSERT_EQ(ctl({"kv", "put", "key", "value"}).code, 0);
  const auto held = ctl({"acquire", "-t", "1h", "held"});
  ASSERT_EQ(held.code, 0) << held.err;
  ASSERT_EQ(ctl(old_program("lockctl"), {"backup", "old.backup"}).code, 0);
  ASSERT_EQ(ctl({"backup", "new.backup"}).code, 0);
  servers_.clear();
  for (const std::string backup : {"old.backup", "new.backup"}) {
    SCOPED_TRACE(backup);
    const auto file = (root_ / backup).string(), data = file + ".data";
    Program restore({"restore", file, "--data", data, "--listen", at(1), "--grant-after", "now"}, {},
                    old_program("lockd"));
    ASSERT_EQ(restore.exit_code(), 0) << restore.output();
    const Program restored({"--data", data}, {}, old_program("lockd"));
    EXPECT_EQ(ctl({"kv", "get", "key"}).out, "value");
    EXPECT_EQ(ctl({"acquire", "-n", "held"}).code, 124);
    const auto next = ctl({"acquire", "-w", "20s", "free"});
    ASSERT_EQ(next.code, 0) << next.err;
    EXPECT_GT(std::stoull(next.out), std::stoull(held.out));
  }
}

class UpgradeWithJobs : public Upgrade {
  std::string release() const override { return "0.2.0"; }
};

TEST_F(UpgradeWithJobs, ListsALateJobAtEveryStageAndRestoresJobsAndPools) {
  const auto is_late = [&] { return ctl({"ls", "--late"}).code == 1; };
  start_all(old_program("lockd"));
  ASSERT_TRUE(reaches(2));
  ASSERT_EQ(ctl({"once", "--every", "1s", "old", "--", "true"}).code, 0);
  ASSERT_TRUE(world::eventually(is_late));
  EXPECT_NE(ctl({"jobs"}).err.find("needs feature level 3"), std::string::npos);
  for (int server = 1; server <= 3; ++server) {
    replace(server, new_program("lockd"), {"--hold-level"});
    EXPECT_TRUE(is_late()) << server;
    EXPECT_NE(ctl({"jobs", "--late"}).err.find("needs feature level 3"), std::string::npos) << server;
  }
  for (const auto& arguments : std::vector<std::vector<std::string>>{
           {"jobs"}, {"jobs", "old"}, {"pool"}, {"pool", "add", "rigs", "a"}, {"acquire", "--pool", "rigs"}})
    EXPECT_NE(ctl(arguments).err.find("needs feature level 3"), std::string::npos) << arguments.back();
  ASSERT_EQ(ctl({"members", "raise-level"}).code, 0);
  EXPECT_TRUE(is_late());

  ASSERT_EQ(ctl({"once", "--every", "year", "new", "--", "false"}).code, 1);
  ASSERT_EQ(ctl({"pool", "add", "rigs", "a", "b", "--label", "gpu"}).code, 0);
  ASSERT_EQ(ctl({"pool", "drain", "rigs", "a", "--reason", "bad fan"}).code, 0);
  const auto job = [&] { return nlohmann::json::parse(ctl({"-o", "json", "jobs", "new"}).out).at("job"); };
  const auto before = job();
  ASSERT_EQ(ctl({"backup", "all.backup"}).code, 0);
  servers_.clear();
  const auto data = (root_ / "restored").string();
  Program restore({"restore", (root_ / "all.backup").string(), "--data", data, "--listen", at(1),
                   "--grant-after", "now"});
  ASSERT_EQ(restore.exit_code(), 0) << restore.output();
  const Program restored({"--data", data});
  EXPECT_EQ(job(), before);
  EXPECT_EQ(ctl({"run", "--pool", "rigs", "--", "printenv", "LOCKD_LOCK"}).out, "b\n");
  EXPECT_NE(ctl({"pool", "ls", "--label", "gpu"}).out.find("bad fan"), std::string::npos);
}

// Server 1 runs 0.2.0 and leads every group. The other two are new.
class OldLeader : public Upgrade, public testing::WithParamInterface<int> {
 protected:
  std::string release() const override { return "0.2.0"; }
  void SetUp() override {
    Upgrade::SetUp();
    if (IsSkipped()) return;
    start_all(old_program("lockd"));
    ASSERT_TRUE(reaches(2));
    ASSERT_EQ(ctl({"groups", "set", "--manual"}).code, 0);
    if (GetParam() == 2) {
      ASSERT_EQ(ctl({"groups", "split", "m"}).code, 0);
    }
    replace(2, new_program("lockd"), {"--http", at(4)});
    ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
    replace(3, new_program("lockd"));
    ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
    ASSERT_EQ(ctl({"transfer", "1"}).code, 0);
    if (GetParam() == 2) {
      ASSERT_EQ(ctl({"groups", "lead", "1", "1"}).code, 0);
    }
  }
};

TEST_P(OldLeader, RefusesARequestOfANewerLevelThroughEveryEndpoint) {
  const std::vector<std::vector<std::string>> commands = {
      {"pool", "add", "rigs", "rig1"}, {"run", "-n", "-E", "0", "--pool", "rigs", "--", "true"}};
  for (const auto& endpoints : {all(), at(1), at(2), at(2) + "," + at(3)}) {
    for (auto arguments : commands) {
      arguments.insert(arguments.begin(), {new_program("lockctl"), "--endpoints", endpoints});
      const auto refused = world::Running(arguments, {}, root_.string()).wait();
      EXPECT_EQ(refused.code, 125) << endpoints;
      EXPECT_NE(refused.err.find("needs feature level 3"), std::string::npos) << endpoints << refused.err;
    }
  }
  const auto url = "http://" + at(4) + "/v1/pools/rigs";
  const auto http =
      world::Running({"curl", "-s", "--noproxy", "*", "-d", "{}", url}, {}, root_.string()).wait();
  EXPECT_NE(http.out.find("needs feature level 3"), std::string::npos) << http.out;
}

INSTANTIATE_TEST_SUITE_P(Groups, OldLeader, testing::Values(1, 2));

// Three servers of 0.3.0 with a hold, keys, a pool and a job in two groups.
class UpgradeFromLevel3 : public Upgrade {
 protected:
  std::string release() const override { return "0.3.0"; }
  void SetUp() override {
    Upgrade::SetUp();
    if (IsSkipped()) return;
    start_all(old_program("lockd"));
    ASSERT_TRUE(reaches(3));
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
      const auto backup = ctl(lockctl, {"backup", "--replace", "cluster.backup"});
      EXPECT_EQ(backup.code, 0) << backup.err;
    }
  }
};

TEST_F(UpgradeFromLevel3, ServesBothClientsAtEveryStepAndAtTheNewestLevel) {
  for (int server = 1; server <= 3; ++server) {
    expect_both_clients_to_work();
    replace(server, new_program("lockd"));
  }
  ASSERT_TRUE(reaches(kNewestLevel));
  expect_both_clients_to_work();
}

TEST_F(UpgradeFromLevel3, CanBeRolledBackWhileTheLevelIsHeld) {
  replace_all(new_program("lockd"), {"--hold-level"});
  expect_both_clients_to_work();
  EXPECT_TRUE(reaches(3));
  replace_all(old_program("lockd"));
  expect_both_clients_to_work();
}

}  // namespace
}  // namespace lockd_test
