// Each degraded state has its cause and its service, as in the table of docs/reference/health.md.
#include <algorithm>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>

#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

using lock::Cause;
using lock::Service;
using testing::HasSubstr;

struct Degraded : testing::Test {
  Servers servers{3};

  Degraded() {
    servers.elect(1);
    for (const std::uint64_t id : {1, 2, 3})
      servers.announce(id, node::Announcement{base::kLevelNewest, false, ""});
    servers.run(1s);
  }
  void give(std::uint64_t id, node::Input input) {
    servers.at(id).inputs.push_back(std::move(input));
    servers.run(1s);
  }
  void write() { servers.submit(1, lock::Command(lock::OpenSession{.ttl = 60s, .who = "test"})); }
  void stall_disks(std::set<std::uint64_t> ids) {
    servers.before_step = [this, ids = std::move(ids)](std::uint64_t id) {
      if (!ids.contains(id)) return;
      std::erase_if(servers.at(id).inputs,
                    [](const node::Input& input) { return base::holds_alternative<node::Durable>(input); });
    };
    write();
    servers.run(6s);
  }
  std::uint64_t metric(std::uint64_t id, const std::string& name) {
    const auto all = servers.at(id).node.metrics();
    return std::ranges::find(all, name, &lock::Metric::name)->value;
  }
  // Returns the reason.
  std::string expect(std::uint64_t id, Service service, Cause cause) {
    const auto state = base::get<lock::Health>(servers.ask(id, lock::Query(lock::GetHealth{}))).state.value();
    EXPECT_STREQ(lock::name_of(state.cause), lock::name_of(cause)) << "server " << id;
    EXPECT_EQ(state.service(), service);
    EXPECT_EQ(state.reason.empty(), cause == Cause::healthy);
    EXPECT_EQ(metric(id, "lockd_can_grant"), service == Service::grants ? 1u : 0u);
    EXPECT_EQ(metric(id, "lockd_can_renew"), service == Service::none ? 0u : 1u);
    return state.reason;
  }
};

TEST_F(Degraded, FullDisksStopGrantsOnlyAsAMajority) {
  give(2, node::DiskSpace{0});
  expect(1, Service::grants, Cause::healthy);
  expect(2, Service::grants, Cause::disk_low);
  give(3, node::DiskSpace{0});
  for (const std::uint64_t id : {1, 2, 3})
    EXPECT_THAT(expect(id, Service::renews, Cause::majority_full), HasSubstr("servers 2"));
}

TEST_F(Degraded, AFollowerThatCannotWriteEndsItsWatches) {
  const auto watch = servers.submit(2, lock::Query(lock::Watch{"x", {}}));
  stall_disks({2});
  expect(1, Service::grants, Cause::healthy);
  expect(2, Service::none, Cause::disk_stalled);
  EXPECT_TRUE(is<lock::NotLeader>(servers.replies(2, watch).back()));
  EXPECT_TRUE(is<lock::NotLeader>(servers.ask(2, lock::Query(lock::Watch{"x", {}}))));
  give(2, node::DiskSpace{0});
  expect(2, Service::none, Cause::disk_full);
}

TEST_F(Degraded, ALeaderNamesTheServersThatStallItsCommits) {
  stall_disks({2, 3});
  EXPECT_THAT(expect(1, Service::none, Cause::commits_stalled), HasSubstr("servers 2"));
}

TEST_F(Degraded, AServerWithoutALeaderSaysWhetherItLacksConnections) {
  servers.isolate(3);
  servers.run(1s);
  expect(3, Service::none, Cause::no_leader);
  servers.announce(1, std::nullopt);
  servers.announce(2, std::nullopt);
  EXPECT_THAT(expect(3, Service::none, Cause::no_majority), HasSubstr("servers 1"));
}

TEST_F(Degraded, TheMostSeriousCauseIsReported) {
  give(2, node::ListFindings{"a copy runs"});
  EXPECT_EQ(expect(2, Service::renews, Cause::suspended), "a copy runs");
  give(2, node::ServerReadiness{"group 7 is catching up"});
  EXPECT_EQ(expect(2, Service::none, Cause::catching_up), "group 7 is catching up");
  give(2, node::Outdated{});
  expect(2, Service::none, Cause::outdated);
}

}  // namespace
}  // namespace node_test
