#include "core/host/placement/planner.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/overload.hpp"
#include "core/host/replicas/load.hpp"
#include "core/host/routing/range_move.hpp"

namespace host {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

// Five servers. Group 1 has the names before "m" on servers 1 to 3, group 2 the others on 3 to 5.
class Planning : public testing::Test {
 protected:
  Planning() : members_(raft::bootstrap(5)) {
    members_.level = base::kLevelNewest;
    map_.placement_policy.replicas = 3;
    for (const auto& member : members_.members) silence_[member.id] = 0s;
    add(1, {1, 2, 3});
    add(2, {3, 4, 5});
    map_.directory.note({"", "m"}, {GroupId(1), 1});
    map_.directory.note({"m", ""}, {GroupId(2), 1});
  }

  void add(std::uint64_t group, const std::vector<std::uint64_t>& servers) {
    auto& replicas = map_.groups[GroupId(group)];
    for (const auto server : servers) replicas.wanted.emplace_back(server);
    replicas.version = 1;
    reports_[GroupId(group)] = {NodeId(servers.front()), {GroupId(group), 1, 1'000, 10, "g"}};
  }
  wire::GroupReport& report_of(std::uint64_t group) { return reports_.at(GroupId(group)).second; }

  // Returns descriptions of the first decisions that are made within that time.
  std::vector<std::string> decisions_within(std::chrono::seconds time) {
    std::vector<std::string> all;
    for (const auto end = now_ + time; now_ < end && all.empty(); now_ = now_ + 1s) {
      for (const auto& [group, report] : reports_)
        planner_.on_report(now_, report.first, {{report.second}}, map_.placement_policy);
      Planner::Cluster cluster{map_, members_, {}, slow_};
      for (const auto& [server, silent_for] : silence_) cluster.candidates.push_back({server, silent_for});
      for (const auto& decision : planner_.decide(now_, cluster)) {
        all.push_back(describe(decision) + ": " + decision.why);
        planner_.on_finished(now_, decision, are_refused_);
      }
    }
    return all;
  }
  static std::string describe(const Decision& decision) {
    const auto group = "group " + std::to_string(decision.group.value);
    return base::visit(
        base::Overload{
            [&](const lock::PlaceReplicas& place) { return group + " on " + lock::list_of(place.servers); },
            [&](const lock::ReplicasPlaced&) { return group + " is placed"; },
            [](const lock::TransferLeadership& transfer) { return announcement_of(transfer).what; },
            [&](const lock::MoveNames& move) { return announcement_of(move, decision.group).what; },
            [](const lock::StartMove& move) { return lock::describe_move(move.names, move.from, move.to); },
            [](const lock::AddGroup&) { return std::string("one more"); },
            [](const lock::ChangeMembers& change) {
              return lock::list_of(change.promote) + " for " + lock::list_of(change.demote);
            }},
        decision.action);
  }

  Instant now_{1h};
  lock::GroupMap map_;
  raft::Configuration members_;
  std::map<NodeId, base::Duration> silence_;
  std::vector<NodeId> slow_;
  std::map<GroupId, std::pair<NodeId, wire::GroupReport>> reports_;
  Planner planner_;
  bool are_refused_ = false;
};

TEST_F(Planning, LeavesAHealthyClusterAlone) {
  EXPECT_THAT(decisions_within(1h), IsEmpty());
}

TEST_F(Planning, ReplacesAServerAfterTheConfiguredTime) {
  silence_[NodeId(2)] = 299s;
  EXPECT_THAT(decisions_within(5s), IsEmpty());
  silence_[NodeId(2)] = 300s;
  silence_[NodeId(4)] = 2s;
  EXPECT_THAT(decisions_within(1s), ElementsAre("group 1 on 1, 3, 5: server 2 has not replied for 5m"));
}

TEST_F(Planning, LetsALearnerVoteForAServerThatIsGone) {
  members_.members[3].suffrage = raft::Suffrage::learner;
  map_.groups.clear();
  silence_[NodeId(2)] = 1h;
  EXPECT_THAT(decisions_within(20s), ElementsAre("4 for 2: server 2 has not replied for 1h"));
}

TEST_F(Planning, OnlyDrainsARemovedServerUnderAManualPolicy) {
  map_.placement_policy.is_manual = true;
  map_.placement_policy.groups_max = 8;
  silence_[NodeId(2)] = 1h;
  report_of(1).rate = 1'000'000;
  EXPECT_THAT(decisions_within(1h), IsEmpty());
  silence_.erase(NodeId(2));
  EXPECT_THAT(decisions_within(1s), ElementsAre("group 1 on 1, 3, 4: server 2 is being removed"));
}

TEST_F(Planning, AddsMissingReplicasUnderAManualPolicyToo) {
  map_.placement_policy.is_manual = true;
  map_.groups.at(GroupId(1)).wanted.pop_back();
  EXPECT_THAT(decisions_within(1s), ElementsAre(testing::EndsWith("the policy places groups on 3 servers")));
}

TEST_F(Planning, PlacesGroupsOnAllVotersByDefault) {
  map_.placement_policy.replicas = 0;
  map_.groups.erase(GroupId(2));
  EXPECT_THAT(decisions_within(1s),
              ElementsAre("group 1 on 1, 2, 3, 4, 5: the policy places groups on all voters"));
}

TEST_F(Planning, DoesNotWaitForReplicasOnAServerThatIsBeingRemoved) {
  map_.groups.clear();
  const auto groups = Tuning().repairs_at_once;
  for (std::uint64_t group = 1; group <= groups; ++group) add(group, {1, 2});
  ASSERT_EQ(decisions_within(1s).size(), groups);
  for (auto& [group, replicas] : map_.groups) {
    replicas.wanted.emplace_back(3);
    replicas.is_placed = false;
    replicas.version = 2;
  }
  silence_.erase(NodeId(3));
  EXPECT_EQ(decisions_within(1s).size(), groups);
}

TEST_F(Planning, GivesANewServerItsShare) {
  members_ = raft::bootstrap(6);
  silence_[NodeId(6)] = 0s;
  EXPECT_THAT(decisions_within(10s), IsEmpty()) << "it may be gone again";
  EXPECT_THAT(decisions_within(1s),
              ElementsAre("group 1 on 1, 2, 6: server 3 has 2 replicas, server 6 has 0"));
}

TEST_F(Planning, ConfirmsAPlacementOnceTheGroupReportsIt) {
  auto& replicas = map_.groups.at(GroupId(1));
  replicas.is_placed = false;
  replicas.version = 2;
  EXPECT_THAT(decisions_within(1min), IsEmpty());
  report_of(1).placed = 2;
  EXPECT_THAT(decisions_within(1s), ElementsAre("group 1 is placed: "));
}

TEST_F(Planning, SplitsOnlyWhereItIsAllowedTo) {
  report_of(1).rate = 20'000;
  EXPECT_THAT(decisions_within(1min), IsEmpty());
  map_.placement_policy.groups_max = 2;
  EXPECT_THAT(decisions_within(1min), IsEmpty());
  map_.placement_policy.groups_max = 3;
  const std::string why = ": group 1 has 20000 requests per second, and has had more than 10000 for 10s";
  EXPECT_THAT(decisions_within(1s), ElementsAre("one more" + why));
  add(3, {2, 4, 5});
  EXPECT_THAT(decisions_within(1s), ElementsAre("names from g of group 1 go to group 3" + why));
}

TEST_F(Planning, WaitsLongerAfterEachRefusedMove) {
  map_.placement_policy.groups_max = 3;
  map_.placement_policy.split_size = 5;
  report_of(1).middle = "g";
  add(3, {2, 4, 5});
  are_refused_ = true;
  for (const auto pause : {10s, 20s, 40s}) {
    ASSERT_THAT(decisions_within(5s), ElementsAre(testing::StartsWith("names from g")));
    EXPECT_THAT(decisions_within(pause - 2s), IsEmpty());
  }
}

TEST_F(Planning, SplitsNeitherForABurstNorForOneName) {
  map_.placement_policy.groups_max = 8;
  for (const std::uint64_t rate : {20'000, 10'000, 20'000}) {
    report_of(1).rate = rate;
    EXPECT_THAT(decisions_within(9s), IsEmpty());
  }
  report_of(1).split_point.clear();
  EXPECT_THAT(decisions_within(1min), IsEmpty());
}

TEST_F(Planning, MergesNeighboursThatAreColdAndSmall) {
  map_.placement_policy.groups_max = 8;
  report_of(1).rate = 99;
  EXPECT_THAT(decisions_within(1h), IsEmpty());
  report_of(2).rate = 0;
  report_of(2).names = 100'000;
  EXPECT_THAT(decisions_within(1h), IsEmpty());
  report_of(2).names = 5;
  EXPECT_THAT(
      decisions_within(1s),
      ElementsAre(
          "all names of group 2 go to group 1: both have had fewer than 100 requests per second for 10m"));
}

TEST_F(Planning, MergesOnlyWhatFitsIntoHalfOfTheLimits) {
  map_.placement_policy.groups_max = 8;
  report_of(1).rate = report_of(2).rate = 0;
  report_of(1).used_percent = 25;
  report_of(2).used_percent = 26;
  EXPECT_THAT(decisions_within(1h), IsEmpty());
  report_of(2).used_percent = 25;
  EXPECT_THAT(decisions_within(1s), ElementsAre(testing::StartsWith("all names of group 2 go to group 1")));
}

TEST_F(Planning, SpreadsLeadersAmongTheHighestPriority) {
  reports_.at(GroupId(1)).first = NodeId(3);
  members_.members[0].priority = 0;
  EXPECT_THAT(decisions_within(10s), IsEmpty());
  EXPECT_THAT(decisions_within(1s),
              ElementsAre("server 2 is to lead group 1: server 3 leads 2 busy groups, server 2 leads 0"));
}

TEST_F(Planning, GivesNoLeadershipToAServerThatWasSlow) {
  reports_.at(GroupId(1)).first = NodeId(3);
  slow_ = {NodeId(1), NodeId(2), NodeId(4), NodeId(5)};
  EXPECT_THAT(decisions_within(30s), IsEmpty());
  slow_ = {NodeId(1), NodeId(4), NodeId(5)};
  EXPECT_THAT(decisions_within(10s), IsEmpty());
  EXPECT_THAT(decisions_within(1s), ElementsAre(testing::StartsWith("server 2 is to lead group 1")));
}

TEST_F(Planning, GivesNoLeadershipToAServerAfterAFailedTransfer) {
  silence_.erase(NodeId(4));
  silence_.erase(NodeId(5));
  map_.groups.at(GroupId(2)).wanted = {NodeId(1), NodeId(2), NodeId(3)};
  reports_.at(GroupId(1)).first = NodeId(3);
  are_refused_ = true;
  EXPECT_THAT(decisions_within(11s), ElementsAre(testing::StartsWith("server 1 is to lead group 1")));
  EXPECT_THAT(decisions_within(1s), ElementsAre(testing::StartsWith("server 2 is to lead group 2")));
}

Load::Measurement load_of(const std::vector<std::pair<std::string, int>>& requests) {
  Load load{Instant{1h}};
  for (int round = 0; round < 1'000; ++round) {
    for (const auto& [name, times] : requests) {
      for (int i = 0; i < times; ++i) load.count(lock::Query(lock::GetStatus{name}));
    }
    load.count(lock::Command(lock::KeepAlive{}));
  }
  return load.measure(Instant{1h + 2s});
}

TEST(LoadOfAGroup, IsSplitBetweenFirstSegmentsIfPossible) {
  const auto load = load_of({{"a/1", 3}, {"a/2", 4}, {"b/1", 3}});
  EXPECT_EQ(load.rate, 5'000u);
  EXPECT_EQ(load.split_point, "b/");
  EXPECT_EQ(load_of({{"a/1", 10}, {"a/2", 9}, {"b/1", 1}}).split_point, "a/2");
}

TEST(LoadOfAGroup, IsNotSplitIfNearlyAllIsForOneNameOrForKeys) {
  EXPECT_EQ(load_of({{"a/1", 19}, {"b/1", 1}}).split_point, "");
  EXPECT_EQ(load_of({{"kv:a", 1}, {"kv:b", 1}}).split_point, "");
}

}  // namespace
}  // namespace host
