// lockctl health on servers that stop, wait and return.
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <list>
#include <map>
#include <memory>
#include <thread>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/little_server.hpp"
#include "tests/net/loopback.hpp"

namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class HealthVerb : public testing::Test {
 protected:
  HealthVerb() { std::filesystem::create_directories(directory_); }

  static std::string at(int server) {
    return testing_net::own_loopback_address() + ":" + std::to_string(7140 + server);
  }
  static std::string three() { return at(1) + "," + at(2) + "," + at(3); }
  std::string data(int server) const { return directory_ + "/" + std::to_string(server); }

  lockd_test::Program& start(int server, std::vector<std::string> arguments) {
    arguments.insert(arguments.end(), {"--data", data(server), "--listen", at(server)});
    return *(servers_[server] = std::make_unique<lockd_test::Program>(std::move(arguments)));
  }
  world::Outcome ctl(std::vector<std::string> arguments, const std::string& endpoints = at(1)) const {
    arguments.insert(arguments.begin(), {world::lockctl(), "--timeout", "5s", "--endpoints", endpoints});
    return world::Running(std::move(arguments), {}, directory_).wait();
  }
  world::Outcome await_health(const std::string& endpoints = at(1)) const {
    auto end = ctl({"health", "--wait", "30s"}, endpoints);
    EXPECT_EQ(end.code, 0) << end.err;
    return end;
  }

  std::string directory_ = world::folder() + "/" + world::fresh_name();
  std::map<int, std::unique_ptr<lockd_test::Program>> servers_;
};

TEST_F(HealthVerb, WaitsForAMemberThatIsDown) {
  for (const int server : {1, 2, 3}) start(server, {"--members", three()});
  EXPECT_THAT(await_health(three()).out, ContainsRegex("leader .* yes +1\n"));
  servers_.erase(3);
  const auto early = ctl({"health", "--wait", "0s"}, three());
  EXPECT_EQ(early.code, 1);
  EXPECT_THAT(early.err, HasSubstr("do not restart another server"));
  ASSERT_TRUE(world::eventually([&] { return ctl({"members"}).out.find("lagging") != std::string::npos; }));
  const auto degraded = ctl({"health"}, three());
  EXPECT_EQ(degraded.code, 0) << degraded.err;
  EXPECT_THAT(degraded.out, ContainsRegex("leader .* yes +0\n"));
  EXPECT_THAT(ctl({"health", "-w", "0s"}, three()).err, HasSubstr(at(3) + " does not reply"));
  start(3, {"--members", three()});
  EXPECT_THAT(await_health().out, ContainsRegex("leader .* yes +1\n"));
}

TEST_F(HealthVerb, AcceptsOneVoterAndDoesNotCountItsLearner) {
  start(1, {"--members", at(1)});
  EXPECT_THAT(await_health().out, ContainsRegex("leader .* yes +0\n"));
  ASSERT_TRUE(start(2, {"--join", at(1), "--learner"}).says("serving on"));
  EXPECT_THAT(await_health().out, ContainsRegex("follower .* yes +-\n"));
  servers_.erase(2);
  const auto end = ctl({"health"});
  EXPECT_EQ(end.code, 0);
  EXPECT_EQ(end.err, "");
}

TEST_F(HealthVerb, SaysWhatAnEmptyServerWaitsFor) {
  ASSERT_TRUE(start(1, {"--members", three()}).says("waiting: no reply from"));
  const auto end = ctl({"-v", "health"});
  EXPECT_EQ(end.code, 1);
  EXPECT_THAT(end.out, ContainsRegex("\n- +" + at(1) + " +waiting .* no +-\n"));
  EXPECT_THAT(end.err, HasSubstr(at(1) + " is waiting: no reply from"));
  EXPECT_THAT(ctl({"health", "-o", "json"}).out, HasSubstr(R"("waiting_for":"no reply from)"));
  EXPECT_EQ(ctl({"health", "--wait", "soon"}).code, 2);
}

TEST_F(HealthVerb, ReportsTheGracePeriod) {
  start(1, {"--members", at(1)});
  ASSERT_EQ(await_health().code, 0);
  servers_.erase(1);
  lockd_test::Program recover({"recover", "--data", data(1), "--yes", "--grant-after", "1h"});
  ASSERT_EQ(recover.exit_code(), 0) << recover.output();
  start(1, {"--members", at(1)});
  EXPECT_THAT(await_health().err, ContainsRegex("no lock is granted for another .*lockctl grace end"));
  EXPECT_THAT(ctl({"health", "-o", "json"}).out, ContainsRegex(R"("grace_left_ms":3[56][0-9]{5},)"));
  EXPECT_THAT(ctl({"metrics"}).out, ContainsRegex("\nlockd_grace_period_left_seconds 3[56][0-9]{2}\n"));
}

// Four fake servers report that they are caught up. The parameter is whether the caller may list the
// members.
class HealthSpareServers : public HealthVerb, public testing::WithParamInterface<bool> {
 protected:
  lock::Reply reply_of(std::uint64_t node, std::uint32_t can_lose, const lock::Request& request) const {
    const auto* query = base::get_if<lock::Query>(&request);
    if (query == nullptr) return GetParam() ? lock::Reply(members_) : refusal_;
    if (const auto* groups = base::get_if<lock::GetGroups>(query)) {
      if (groups->only_leaders) return lock::leaders_of(groups_);
      return GetParam() ? lock::Reply(groups_) : refusal_;
    }
    lock::Health health;
    health.node = node;
    health.leader = health.term = health.cluster = 1;
    health.role = node == 1 ? "leader" : "follower";
    health.caught_up = true;
    health.other_groups = static_cast<std::uint32_t>(groups_.groups.size());
    health.voters = voters_;
    if (node == 1) health.can_lose = can_lose;
    return health;
  }
  world::Outcome check_with(std::uint32_t can_lose) const {
    boost::asio::io_context io;
    std::list<testing_net::LittleServer> fakes;
    std::string endpoints;
    for (const auto id : {voters_[0], voters_[1], voters_[2], learner_}) {
      fakes.emplace_back(io, [this, id, can_lose](const lock::Request& request) {
        return std::vector{reply_of(id.value, can_lose, request)};
      });
      fakes.back().belong_to(1, {}, base::kLevelNewest);
      endpoints += (endpoints.empty() ? "" : ",") + fakes.back().endpoint();
    }
    const std::jthread serving([&](const std::stop_token& stop) {
      const std::stop_callback on_stop(stop, [&] { io.stop(); });
      io.run();
    });
    return ctl({"health", "--wait", "0s"}, endpoints);
  }
  void add_group(const std::vector<base::NodeId>& servers) {
    groups_.groups.push_back(
        {.id = base::GroupId(groups_.groups.size() + 1), .leader = "a:1", .names = {}, .servers = servers});
  }

  std::vector<base::NodeId> voters_{base::NodeId(1), base::NodeId(2), base::NodeId(3)};
  base::NodeId learner_{4};
  lock::Reply refusal_ = lock::Refused{};
  lock::Groups groups_;
  lock::Members members_;
};

TEST_P(HealthSpareServers, WaitsUntilTheLeaderCountsEveryVoter) {
  const auto early = check_with(0);
  EXPECT_EQ(early.code, 1);
  EXPECT_THAT(early.err, HasSubstr("a server lags, according to the leader"));
  EXPECT_EQ(check_with(1).code, 0);
}

TEST_P(HealthSpareServers, PollsAgainIfAVoterHasJoinedSinceThePoll) {
  auto& joined = members_.members.emplace_back();
  joined.id = base::NodeId(6);
  joined.role = "voter";
  joined.caught_up = true;
  joined.silent_for = lock::Millis(0);
  const auto outcome = check_with(1);
  EXPECT_EQ(outcome.code, GetParam() ? 1 : 0);
  EXPECT_EQ(outcome.err.find("a membership change is in progress") != std::string::npos, GetParam());
}

TEST_P(HealthSpareServers, ExpectsOnlyWhatTheSmallestGroupAllows) {
  add_group(voters_);
  EXPECT_EQ(check_with(0).code, 1);
  EXPECT_EQ(check_with(1).code, 0);
  add_group({voters_[0], voters_[1]});
  EXPECT_EQ(check_with(0).code, 0);
}

TEST_P(HealthSpareServers, ExpectsAReplicaOnALearnerButNoneOnARemovedServer) {
  add_group({voters_[0], voters_[1], learner_});
  EXPECT_EQ(check_with(0).code, 1);
  add_group({voters_[0], voters_[1], base::NodeId(5)});
  EXPECT_EQ(check_with(0).code, 0);
}

INSTANTIATE_TEST_SUITE_P(Permission, HealthSpareServers, testing::Bool());

}  // namespace
