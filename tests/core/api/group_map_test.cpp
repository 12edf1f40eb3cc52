#include "core/api/group_map.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/state/types/group_message.hpp"
#include "tests/core/state/founding.hpp"

namespace lock {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::vector<NodeId> servers_numbered(const std::vector<std::uint64_t>& numbers) {
  std::vector<NodeId> all;
  all.reserve(numbers.size());
  for (const auto number : numbers) all.emplace_back(number);
  return all;
}

Reply answer_of(Machine& machine, const Command& command) {
  return machine.apply(machine.stamp(), {command}).answers.back().reply;
}

RC_GTEST_PROP(Directory, KnowsWhereNamesAreInWhateverOrderItIsTold, ()) {
  const auto bound = [](int at) {
    return at == 0 || at == 9 ? std::string() : std::string(1, static_cast<char>('a' + at));
  };
  Places truth;
  std::vector<std::pair<KeyRange, Directory::Arrival>> arrivals;
  for (std::uint64_t moves = 1, all = *rc::gen::inRange<std::uint64_t>(1, 12); moves <= all; ++moves) {
    const int first = *rc::gen::inRange(0, 9), end = *rc::gen::inRange(first + 1, 10);
    const GroupId to(*rc::gen::inRange<std::uint64_t>(0, 4));
    truth.set({bound(first), bound(end)}, to);
    const auto place = *rc::gen::inRange<std::ptrdiff_t>(0, static_cast<std::ptrdiff_t>(moves));
    arrivals.insert(arrivals.begin() + place, {{bound(first), bound(end)}, {to, moves}});
  }
  Directory directory;
  for (const auto& [names, arrival] : arrivals) directory.note(names, arrival);
  Places::Pieces told;
  for (const auto& range : directory.ranges()) told[range.names.first] = range.group;
  RC_ASSERT(told == truth.pieces());
}

TEST(RangesOfNames, AreAPartitionWithoutAGapAndWithoutANameTwice) {
  EXPECT_TRUE(is_partition({}, {{"m", ""}, {"", "m"}}));
  EXPECT_FALSE(is_partition({}, {{"n", ""}, {"", "m"}}));
  EXPECT_FALSE(is_partition({}, {{"l", ""}, {"", "m"}}));
  EXPECT_FALSE(is_partition({}, {{"", ""}, {"", ""}}));
  EXPECT_FALSE(is_partition({}, {{"", "m"}}));
  EXPECT_THAT(gaps({"a", "z"}, {{"b", "c"}, {"b", "d"}}),
              ElementsAre(KeyRange{"a", "b"}, KeyRange{"d", "z"}));
}

TEST(RangesOfNames, AreNotMovedWhereTheyHaveNoName) {
  Machine first;
  add_group(first);
  for (const char* end : {"m", "c"})
    EXPECT_TRUE(base::holds_alternative<Refused>(answer_of(first, MoveNames{{"m", end}, GroupId(1)})));
  EXPECT_EQ(first.shards().other_owner("n"), std::nullopt);
}

TEST(PlacementPolicy, LeavesTheTokensOfOneGroupAsTheyAre) {
  Machine machine;
  answer_of(machine, ChangeMap{SetPlacementPolicy{.is_manual = true}});
  const auto session =
      base::get<SessionOpened>(answer_of(machine, OpenSession{Millis(10'000), "test"})).session;
  const auto granted =
      answer_of(machine, Sequenced{session, Sequence(1), {}, Acquire{{{"a"}}, true, std::nullopt, ""}});
  EXPECT_EQ(base::get<Granted>(granted).token, Token(1));
}

class MapOfGroups : public testing::Test {
 protected:
  MapOfGroups() {
    answer_of(first_, ChangeMap{SetPlacementPolicy{.replicas = 3}});
    answer_of(first_, AddGroup{.servers = servers_numbered({1, 2, 3})});
  }
  Reply place(const std::vector<std::uint64_t>& servers, std::uint64_t version = 0) {
    return answer_of(first_,
                     ChangeMap{PlaceReplicas{GroupId(1), servers_numbered(servers), version}, "a test"});
  }
  void placed(std::uint64_t version) { answer_of(first_, ChangeMap{ReplicasPlaced{GroupId(1), version}}); }
  const Replicas& replicas() const { return first_.map().groups.at(GroupId(1)); }

  Machine first_;
};

TEST_F(MapOfGroups, HasNewGroupsOnTheServersWithTheFewest) {
  const auto all = servers_numbered({1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
  EXPECT_EQ(answer_of(first_, AddGroup{.count = 99, .servers = all}), Reply(GroupAdded{GroupId(100)}));
  for (const auto& [server, count] : count_replicas(first_.map(), all)) EXPECT_EQ(count, 30u);
  std::set<NodeId> partners;
  for (const auto& [group, its] : first_.map().groups) {
    if (its.on(NodeId(1))) partners.insert(its.wanted.begin(), its.wanted.end());
  }
  EXPECT_EQ(partners.size(), all.size()) << "a server that fails is made up for by all";
  EXPECT_THAT(base::get<Refused>(answer_of(first_, AddGroup{.count = 924, .servers = all})).text(),
              HasSubstr("923 more can be added"));
}

TEST_F(MapOfGroups, GivesAReturningServerANewReplicaId) {
  place({1, 2, 4});
  EXPECT_THAT(replicas().leaving, ElementsAre(NodeId(3)));
  EXPECT_THAT(base::get<Refused>(place({1, 2, 3})).text(), HasSubstr("still being removed from server 3"));
  placed(replicas().version);
  place({1, 2, 3});
  EXPECT_GT(replicas().on(NodeId(3)), NodeId(4));
  EXPECT_EQ(server_of(GroupId(1), replicas().on(NodeId(3))), NodeId(3));
  EXPECT_EQ(first_.audit({}, first_.stamp()).entries.at(0).why,
            "group 1 goes from servers 1, 2, 4 to 1, 2, 3: a test");
}

TEST_F(MapOfGroups, KeepsALeavingReplicaUntilTheNewestPlacementIsDone) {
  place({1, 2, 4});
  const auto former = replicas().version;
  place({1, 2, 5});
  placed(former);
  EXPECT_THAT(replicas().leaving, ElementsAre(NodeId(3), NodeId(4)));
  EXPECT_THAT(base::get<Refused>(place({1, 2, 6}, former)).text(), HasSubstr("changed concurrently"));
  placed(replicas().version);
  EXPECT_THAT(replicas().leaving, IsEmpty());
}

TEST_F(MapOfGroups, RefusesToMergeWhatItWouldSplitAgain) {
  const auto reply = answer_of(first_, ChangeMap{SetPlacementPolicy{.split_above = 100, .merge_below = 50}});
  EXPECT_THAT(base::get<Refused>(reply).text(), HasSubstr("at most a quarter"));
}

TEST(ANewGroup, ImportsNoNamesBeforeItHasTheRules) {
  Machine first;
  Machine one = add_group(first), two = add_group(first);
  answer_of(first, MoveNames{{}, GroupId(1)});
  deliver_messages(first, one);
  answer_of(one, MoveNames{{}, GroupId(2)});
  const ReceiveMessages names{GroupId(1), 1, one.placement()->outboxes.at(GroupId(2)).waiting};
  EXPECT_EQ(answer_of(two, names), Reply(MessagesReceived{0}));
  deliver_messages(first, two);
  EXPECT_EQ(answer_of(two, names), Reply(MessagesReceived{1}));
}

// The session has acquired and released "a", and still holds "b".
TEST(ASession, IsRenewedOnlyWhereItHasSomething) {
  Machine first;
  Machine one = add_group(first), two = add_group(first);
  const auto session =
      base::get<SessionOpened>(answer_of(first, OpenSession{Millis(10'000), "test"})).session;
  const auto ask = [&](std::uint64_t sequence, const Operation& operation) {
    return Sequenced{session, Sequence(sequence), Sequence(sequence - 1), operation};
  };
  const auto take = [](const char* name) { return Acquire{{{name}}, true, std::nullopt, ""}; };
  const auto token = base::get<Granted>(answer_of(first, ask(1, take("a")))).token;
  answer_of(first, ask(2, Release{"a", token}));
  answer_of(first, ask(3, take("b")));
  answer_of(first, MoveNames{only("a"), GroupId(1)});
  answer_of(first, MoveNames{only("b"), GroupId(2)});
  deliver_messages(first, one);
  deliver_messages(first, two);
  const auto renewed_in = [&] { return base::get<KeptAlive>(answer_of(first, KeepAlive{session})).visited; };
  EXPECT_THAT(renewed_in(), ElementsAre(GroupId(2)));
  EXPECT_EQ(answer_of(one, ask(1, take("a"))), Reply(StaleSequence{})) << "a late copy";
  EXPECT_EQ(answer_of(one, ask(4, take("a"))), Reply(Elsewhere{GroupId(1)}));
  answer_of(first, RegisterSession{session, GroupId(1)});
  deliver_messages(first, one);
  EXPECT_TRUE(base::holds_alternative<Granted>(answer_of(one, ask(4, take("a")))));
  EXPECT_THAT(renewed_in(), ElementsAre(GroupId(1), GroupId(2)));
}

// A renewal visits the groups in turn, and may already have passed the group to which the name moves.
TEST(ASession, LearnsOfABreakFromItsGroupEvenAfterTheNameHasMoved) {
  Machine first;
  add_group(first);
  const auto open = [&] {
    return base::get<SessionOpened>(answer_of(first, OpenSession{Millis(10'000), "test"})).session;
  };
  const auto holder = open(), breaker = open();
  const auto granted =
      answer_of(first, Sequenced{holder, Sequence(1), {}, Acquire{{{"a"}}, true, std::nullopt, ""}});
  answer_of(first,
            Sequenced{breaker, Sequence(1), {}, Break{"a", base::get<Granted>(granted).token, "a test"}});
  answer_of(first, MoveNames{only("a"), GroupId(1)});
  EXPECT_EQ(base::get<KeptAlive>(answer_of(first, KeepAlive{holder})).taken.size(), 1u);
}

}  // namespace
}  // namespace lock
