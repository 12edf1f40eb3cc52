// Tests several groups on real servers: operators change them, and clients do not notice.
#include <algorithm>
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>
#include <unistd.h>

#include "tests/cli/lockctl_world.hpp"

namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::HasSubstr;

class LockctlGroups : public testing::Test {
 protected:
  LockctlGroups() {
    fs::create_directories(place_);
    const auto up = run({"dev", "up", "--dir", ".", "--servers", "3"});
    EXPECT_EQ(up.code, 0) << up.err;
  }
  ~LockctlGroups() override {
    EXPECT_EQ(run({"dev", "down"}).code, 0);
    fs::remove_all(place_);
  }

  world::Outcome run(std::vector<std::string> arguments, const world::Environment& environment = {}) const {
    arguments.insert(arguments.begin(), world::lockctl());
    return world::Running(std::move(arguments), environment, place_.string()).wait();
  }
  void does(const std::vector<std::string>& arguments) const {
    const auto end = run(arguments);
    EXPECT_EQ(end.code, 0) << arguments.front() << " " << arguments.at(1) << ": " << end.err;
  }
  std::vector<json> groups() const {
    const auto end = run({"groups", "--output", "json"});
    EXPECT_EQ(end.code, 0) << end.err;
    std::vector<json> out;
    std::istringstream text(end.out);
    for (std::string line; std::getline(text, line);) out.push_back(json::parse(line));
    return out;
  }

  fs::path place_ = fs::path(world::folder()) / ("groups-" + std::to_string(::getpid()));
};

TEST_F(LockctlGroups, AreOneUntilNamesAreSpreadAndOneAgain) {
  EXPECT_THAT(run({"groups"}).out, HasSubstr("all"));
  EXPECT_THAT(run({"groups", "ls"}).out, HasSubstr("all"));
  const auto refused = run({"groups", "spread", "3"});
  EXPECT_EQ(refused.code, 1);
  EXPECT_THAT(refused.err, HasSubstr("too few names"));

  for (const char* name : {"a/x", "b/x", "c/x", "d/x", "e/x", "f/x"})
    does({"status", name, "--set", "ready"});
  const auto held = run({"acquire", "b/x", "--ttl", "60s", "--output", "json"});
  ASSERT_EQ(held.code, 0) << held.err;
  const auto token = std::to_string(json::parse(held.out)["token"].get<std::uint64_t>());

  does({"groups", "spread", "3"});
  auto there = groups();
  ASSERT_EQ(there.size(), 3u);
  EXPECT_EQ(there[1]["names"], json::parse(R"([{"first": "c/", "end": "e/"}])"));
  for (const auto& group : there) EXPECT_EQ(group["records"], 2) << group;
  EXPECT_THAT(run({"ls"}).out, testing::AllOf(HasSubstr("a/x"), HasSubstr("f/x")));
  does({"check", "b/x", "--token", token});
  does({"run", "c/x", "--", "true"});

  does({"groups", "spread", "1"});
  there = groups();
  EXPECT_EQ(there[0]["records"], 6);
  EXPECT_EQ(there.size(), 1u);
  does({"release", "b/x", "--token", token});
}

TEST_F(LockctlGroups, AreFoundByTheNextCommandWithoutForwarding) {
  const world::Environment user{{"XDG_CACHE_HOME", (place_ / "cache").string()}};
  const auto write = [&](const char* name) {
    EXPECT_EQ(run({"status", name, "--set", "ready"}, user).code, 0);
  };
  does({"groups", "set", "--manual"});
  does({"groups", "lead", "0", "1"});
  // From now on this user's cache points to server 1.
  write("a");
  does({"groups", "add"});
  does({"groups", "move", "n/", "1"});
  does({"groups", "lead", "1", "2"});
  const auto leader = groups().at(1)["leader"].get<std::string>();
  const auto requests_at_leader = [&] {
    const auto text = run({"metrics", "--endpoints", leader}).out;
    const std::string row = "\nlockd_client_received_frames_total ";
    return std::stoi(text.substr(text.find(row) + row.size()));
  };
  write("n/x");
  const int before = requests_at_leader(), for_metrics = requests_at_leader() - before;
  write("n/y");
  EXPECT_GT(requests_at_leader() - before, 2 * for_metrics);
}

TEST_F(LockctlGroups, WithoutAMajorityAreNamedByHealth) {
  does({"groups", "set", "--manual", "--replicas", "1"});
  does({"groups", "add"});
  does({"groups", "place", "1", "3"});
  does({"groups", "move", "n/", "1"});
  does({"groups", "lead", "0", "1"});
  for (const char* job : {"a/job", "n/job"}) does({"once", "--every", "year", job, "--", "true"});
  does({"pool", "add", "a/rigs", "a/rig"});
  EXPECT_EQ(run({"health"}).code, 0);
  does({"dev", "kill", "3"});
  const auto ill = run({"health"});
  EXPECT_EQ(ill.code, 1);
  EXPECT_THAT(ill.err, HasSubstr("group 1 (servers 3) has no leader; affected names: from n/ before n0"));
  EXPECT_EQ(run({"--timeout", "1s", "watch", "n/"}).code, 124);
  const auto jobs = run({"--timeout", "4s", "jobs"});
  EXPECT_EQ(jobs.code, 124);
  EXPECT_THAT(jobs.out, HasSubstr("a/job"));
  EXPECT_THAT(jobs.err, HasSubstr("the jobs of group 1 are missing"));
  EXPECT_EQ(run({"--timeout", "4s", "pool", "ls", "a/rigs"}).code, 0);
}

TEST_F(LockctlGroups, AreAddedAndTakeFutureNames) {
  const auto nowhere = run({"groups", "move", "builds/", "1"});
  EXPECT_EQ(nowhere.code, 1);
  EXPECT_THAT(nowhere.err, HasSubstr("group 1 does not exist"));
  does({"groups", "add"});
  does({"groups", "move", "builds/", "1"});
  does({"groups", "move", "kv:", "1"});
  does({"run", "builds/web", "--", "true"});
  does({"kv", "put", "a", "1"});
  EXPECT_EQ(run({"kv", "get", "a"}).out, "1");
  EXPECT_EQ(groups()[1]["records"], 1);
  EXPECT_THAT(run({"groups"}).out, HasSubstr("from builds/ before builds0"));
}

TEST_F(LockctlGroups, AreSplitMergedPlacedAndLedManually) {
  does({"status", "n/x", "--set", "ready"});
  does({"groups", "split", "m"});
  EXPECT_THAT(run({"groups", "place", "1", "1", "2"}).err, HasSubstr("groups set --replicas"));
  does({"groups", "set", "--manual", "--replicas", "1"});
  for (const int server : {2, 3, 2}) {
    does({"groups", "place", "1", std::to_string(server)});
    EXPECT_EQ(groups()[1]["servers"], json::array({server}));
    EXPECT_EQ(groups()[1]["records"], 1);
  }
  EXPECT_THAT(run({"groups", "lead", "1", "3"}).err, HasSubstr("server 3 is not a voter in that group"));
  does({"groups", "place", "1", "2", "3"});
  does({"groups", "lead", "1", "3"});
  does({"groups", "merge", "1", "0"});
  EXPECT_EQ(groups()[0]["records"], 1);
  EXPECT_THAT(run({"audit", "--all"}).out, testing::AllOf(HasSubstr("names from m go to group 1"),
                                                          HasSubstr("group 1 goes from servers 3 to 2"),
                                                          HasSubstr("server 3 is to lead group 1")));
}

TEST_F(LockctlGroups, AreSplitUnderLoadAndMergedAfterItWhereThatIsAllowed) {
  does({"groups", "set", "--max", "2", "--split-above", "20", "--split-after", "1s", "--merge-below", "5",
        "--merge-after", "1s"});
  const auto audit_has = [&](const char* text) {
    return run({"audit", "--all"}).out.find(text) != std::string::npos;
  };
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  while (!audit_has("go to group 1: group 0 has") && std::chrono::steady_clock::now() < deadline) {
    for (const char* name : {"a/x", "b/x"}) does({"run", name, "--", "true"});
    for (int i = 0; i < 5; ++i) does({"run", i % 2 == 0 ? "a/y" : "b/y", "--", "true"});
  }
  ASSERT_TRUE(audit_has("names from b/ of group 0 go to group 1: group 0 has"));
  while (!groups().back()["names"].empty() ||
         !audit_has("all names of group 1 go to group 0: both have had fewer than 5")) {
    ASSERT_LT(std::chrono::steady_clock::now(), deadline);
    std::this_thread::sleep_for(std::chrono::seconds(2));
  }
}

TEST_F(LockctlGroups, AreAllInABackup) {
  for (const char* name : {"a/x", "b/x", "c/x"}) does({"status", name, "--set", "ready"});
  does({"groups", "set", "--replicas", "1"});
  does({"groups", "spread", "3"});
  does({"backup", "all.backup"});
  const auto lockd = (fs::path(world::lockctl()).parent_path() / "lockd").string();
  EXPECT_THAT(world::Running({lockd, "check", "all.backup"}, {}, place_.string()).wait().out,
              HasSubstr("3 records"));
}

TEST_F(LockctlGroups, AreRecoveredFromTheDirectoriesThatHaveThem) {
  for (const char* name : {"a/x", "n/x"}) does({"status", name, "--set", "ready"});
  does({"groups", "set", "--manual", "--replicas", "1"});
  does({"groups", "split", "m"});
  does({"groups", "place", "1", "2"});
  does({"dev", "down", "--keep"});
  const auto lockd = (fs::path(world::lockctl()).parent_path() / "lockd").string();
  std::vector<std::string> arguments{lockd, "recover", "--data", ".lockd-dev/node1"};
  EXPECT_THAT(world::Running(arguments, {}, place_.string()).wait().out,
              testing::AllOf(HasSubstr("1 record"), HasSubstr("These names of group 1 are lost"),
                             HasSubstr("directory of server 2 to --with.\n    from m\n")));
  arguments.insert(arguments.end(), {"--with", ".lockd-dev/node2"});
  EXPECT_THAT(world::Running(arguments, {}, place_.string()).wait().out,
              testing::AllOf(HasSubstr("2 records"), testing::Not(HasSubstr("names of group 1"))));
}

TEST_F(LockctlGroups, RejectInvalidArguments) {
  for (const auto& arguments :
       std::vector<std::vector<std::string>>{{"groups", "spread"},
                                             {"groups", "spread", "0"},
                                             {"groups", "spread", "many"},
                                             {"groups", "move", "a"},
                                             {"groups", "move", "a", "-1"},
                                             {"groups", "add", "5000"},
                                             {"groups", "merge", "1", "1"},
                                             {"groups", "place", "1"},
                                             {"groups", "split", "a\x01"},
                                             {"groups", "place", "1", "2", "2"},
                                             {"groups", "lead", "1", "0"},
                                             {"groups", "set", "--manual", "--auto"},
                                             {"groups", "set", "--replicas", "10"},
                                             {"groups", "set", "--merge-after", "1ms"}}) {
    const auto end = run(arguments);
    EXPECT_EQ(end.code, 2) << end.err;
    EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
  }
}

TEST_F(LockctlGroups, KeepAPoolTogetherWithItsWaiterAndListTheJobsOfAll) {
  does({"groups", "set", "--manual"});
  does({"groups", "add"});
  does({"groups", "add"});
  does({"groups", "move", "n/", "1"});
  for (const char* job : {"a/job", "n/job"}) does({"once", "--every", "year", job, "--", "true"});
  const auto token = json::parse(run({"-o", "json", "acquire", "n/rig"}).out)["token"].dump();
  does({"pool", "add", "lab/rigs", "a/rig", "n/rig"});
  does({"pool", "drain", "lab/rigs", "a/rig", "--reason", "test"});
  world::Running waiter({world::lockctl(), "run", "--pool", "lab/rigs", "--", "printenv", "LOCKD_LOCK"}, {},
                        place_.string());
  const auto waits = [&] {
    return json::parse(run({"-o", "json", "status", "n/rig"}).out)["pool_waiters"] == 1;
  };
  ASSERT_TRUE(world::eventually(waits)) << waiter.err();

  does({"groups", "move", "n/", "2"});
  EXPECT_THAT(run({"pool", "ls", "lab/rigs"}).out, testing::ContainsRegex("a/rig +drained .*n/rig +held "));
  does({"release", "n/rig", "--token", token});
  EXPECT_EQ(waiter.wait().out, "n/rig\n");
  EXPECT_THAT(run({"jobs"}).out, testing::ContainsRegex("a/job +done .*n/job +done "));
}

}  // namespace
