// Health, the list of members and the metrics agree on whether a server is caught up.
#include <algorithm>
#include <gtest/gtest.h>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

struct CaughtUp : testing::Test {
  Servers servers{3};

  CaughtUp() {
    servers.elect(1);
    for (const std::uint64_t id : {1, 2, 3})
      servers.announce(id, node::Announcement{base::kLevelNewest, false, ""});
    write();
  }
  void write() {
    servers.open(1, 60s);
    servers.run(200ms);
  }
  lock::Health health(std::uint64_t id) {
    return base::get<lock::Health>(servers.ask(id, lock::Query(lock::GetHealth{})));
  }
  lock::MemberView member(std::uint64_t id) {
    return base::get<lock::Members>(servers.ask(1, lock::Admin(lock::GetMembers{}))).members.at(id - 1);
  }
  std::optional<std::uint64_t> metric(std::uint64_t id, const std::string& name) {
    const auto all = servers.at(id).node.metrics();
    const auto row = std::ranges::find(all, name, &lock::Metric::name);
    return row == all.end() ? std::nullopt : std::optional(row->value);
  }
  void expect_reports(std::uint64_t id, bool is_caught_up) {
    EXPECT_EQ(health(id).caught_up, is_caught_up);
    EXPECT_EQ(health(id).waiting_for.empty(), is_caught_up);
    EXPECT_EQ(member(id).caught_up, is_caught_up);
    EXPECT_EQ(metric(id, "lockd_caught_up"), is_caught_up ? 1u : 0u);
    EXPECT_EQ(health(1).can_lose, is_caught_up ? 1u : 0u);
    EXPECT_EQ(metric(1, "lockd_can_lose_servers"), is_caught_up ? 1u : 0u);
  }
  // Until the test resets `before_step`, no write of server 2 becomes durable.
  void stall_second_disk() {
    servers.before_step = [this](std::uint64_t id) {
      if (id != 2) return;
      std::erase_if(servers.at(2).inputs,
                    [](const node::Input& input) { return base::holds_alternative<node::Durable>(input); });
    };
  }
};

TEST_F(CaughtUp, IsEveryServerOfAHealthyCluster) {
  for (const std::uint64_t id : {1, 2, 3}) expect_reports(id, true);
  EXPECT_EQ(health(2).can_lose, std::nullopt);
  EXPECT_EQ(metric(2, "lockd_can_lose_servers"), std::nullopt);
}

TEST_F(CaughtUp, IsNoServerThatLostEntries) {
  const auto before = servers.disk_of(2);
  write();
  servers.restart(2, before);
  servers.run(200ms);
  EXPECT_EQ(health(2).leader, 1u);
  expect_reports(2, false);
  EXPECT_TRUE(member(2).lost_entries);
  EXPECT_EQ(member(2).match, 0u);
}

TEST_F(CaughtUp, IsARestartedServerOnlyWhenItHasStoredWhatItMissed) {
  servers.isolate(2);
  write();
  servers.restart(2, servers.disk_of(2));
  stall_second_disk();
  servers.heal();
  servers.run(200ms);
  EXPECT_EQ(servers.at(2).node.applied(), servers.at(1).node.applied());
  expect_reports(2, false);
  servers.before_step = {};
  write();
  expect_reports(2, true);
}

TEST_F(CaughtUp, IsAServerUntilItsDiskHasHungForTheLimit) {
  stall_second_disk();
  for (int i = 0; i < 200; ++i) servers.open(1, 60s);
  servers.run(raft::Tuning().write_max - 1s);
  expect_reports(2, true);
  servers.run(2s);
  expect_reports(2, false);
}

TEST_F(CaughtUp, IsNoServerThatIsCutOffAndTheOthersRemainSo) {
  servers.isolate(3);
  servers.run(1s);
  expect_reports(3, false);
  EXPECT_EQ(health(1).caught_up, true);
  EXPECT_EQ(health(2).caught_up, true);
  servers.heal();
  servers.run(200ms);
  expect_reports(3, true);
}

TEST_F(CaughtUp, IsNoServerWhoseHostWaitsForOtherGroups) {
  servers.at(2).inputs.push_back(node::ServerReadiness{"group 7 is catching up"});
  servers.run(200ms);
  expect_reports(2, false);
  EXPECT_EQ(health(2).waiting_for, "group 7 is catching up");
}

}  // namespace
}  // namespace node_test
