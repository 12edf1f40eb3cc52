#include "core/startup/list_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace startup {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::uint64_t kOwnCluster = 7, kOwnProcess = 70;

OwnView first_of(const std::vector<std::string>& addresses) {
  return {base::ClusterId(kOwnCluster), base::NodeId(1), kOwnProcess,
          raft::bootstrap(addresses.size(), addresses)};
}

Settings listing(const std::vector<std::string>& members) {
  return {"lockd", members, "a"};
}

Answer reply_of(const std::string& address, std::uint64_t cluster, std::uint64_t id, std::uint64_t process) {
  lock::Health health;
  health.cluster = cluster;
  health.node = id;
  health.process = process;
  return {address, health};
}

TEST(ListCheck, PollsOnlyAddressesThatAreNotKnownToLeadToTheirMember) {
  auto own = first_of({"a", "b", "c"});
  own.connected = {base::NodeId(2)};
  EXPECT_THAT(addresses_to_poll(listing({"a", "b", "c", "d"}), own), ElementsAre("c", "d"));
  EXPECT_THAT(addresses_to_poll(listing({"a"}), first_of({"a"})), IsEmpty());
}

TEST(ListCheck, ARivalIsAnotherProcessThatHasAStore) {
  const auto own = first_of({"a"});
  EXPECT_THAT(describe_rival({}, own, reply_of("b", 8, 1, 80)), HasSubstr("b belongs to another cluster"));
  EXPECT_THAT(describe_rival({}, own, reply_of("b", kOwnCluster, 1, 80)), HasSubstr("b runs on a copy"));
  EXPECT_THAT(describe_rival({}, own, reply_of("b", kOwnCluster, 1, 0)), HasSubstr("b runs on a copy"));
  EXPECT_EQ(describe_rival({}, own, reply_of("alias", kOwnCluster, 1, kOwnProcess)), "");
  EXPECT_EQ(describe_rival({}, own, {"b", base::Error{"timed out"}}), "");
  lock::Health waiting;
  waiting.empty.emplace();
  EXPECT_EQ(describe_rival({}, own, {"b", waiting}), "");
}

TEST(ListCheck, ASingleServerThatWasLargerHasOnlyItsTwinOrASecondRestoreAsARival) {
  auto own = first_of({"a"});
  own.configuration.last_id = base::NodeId(3);
  auto other = reply_of("b", 8, 1, 80);
  other.health->members = {"b"};
  EXPECT_EQ(describe_rival({}, own, other), "");
  EXPECT_NE(describe_rival({}, own, reply_of("b", kOwnCluster, 1, 80)), "");
  own.is_restored = true;
  EXPECT_NE(describe_rival({}, own, other), "");
  EXPECT_EQ(describe_rival({}, first_of({"a", "c"}), other), "");
}

TEST(ListCheck, AnotherMemberProvesALoneServerOutdatedUnlessACloneHasAddedIt) {
  const auto is_outdated = [](const std::vector<Answer>& answers) {
    return !why_outdated(listing({"a", "b", "c"}), first_of({"a"}), answers).empty();
  };
  auto member = reply_of("b", kOwnCluster, 2, 80);
  member.health->members = {"a", "b"};
  member.health->leader = 2;
  EXPECT_TRUE(is_outdated({member}));
  EXPECT_FALSE(is_outdated({member, reply_of("c", kOwnCluster, 1, 81)}));
  member.health->leader = 1;
  EXPECT_FALSE(is_outdated({member}));
}

TEST(ListCheck, OfTwoCopiesOfAMemberTheOneAtAnotherAddressIsOutdated) {
  const auto own = first_of({"a", "b", "c"});
  const Settings copy{"lockd", {"b", "c", "d"}, "d"};
  EXPECT_THAT(addresses_to_poll(copy, own), testing::Contains("a"));
  EXPECT_NE(why_outdated(copy, own, {reply_of("a", kOwnCluster, 1, 80)}), "");
  EXPECT_EQ(why_outdated(copy, own, {reply_of("a", kOwnCluster, 1, kOwnProcess)}), "");
  EXPECT_EQ(why_outdated(listing({"a", "d"}), own, {reply_of("d", kOwnCluster, 1, 80)}), "");
}

TEST(ListCheck, ACopyKeepsItsDataUntilTheOriginalIsCaughtUp) {
  const Settings copy{"lockd", {"a", "b", "c"}, "c"};
  auto original = reply_of("a", kOwnCluster, 1, 80);
  original.health->caught_up = false;
  EXPECT_EQ(why_outdated(copy, first_of({"a", "b", "c"}), {original}), "");
  original.health->caught_up = true;
  EXPECT_NE(why_outdated(copy, first_of({"a", "b", "c"}), {original}), "");
}

TEST(ListCheck, AServerThatIsNotBoundToItsAddressPollsIt) {
  auto settings = listing({"a"});
  settings.must_check_self = true;
  EXPECT_THAT(addresses_to_poll(settings, first_of({"a"})), ElementsAre("a"));
  EXPECT_NE(why_outdated(settings, first_of({"a", "b", "c"}), {reply_of("a", kOwnCluster, 1, 80)}), "");
}

TEST(ListCheck, AMemberThatASingleServerNeverAddedIsARivalButAFormerMemberIsNot) {
  auto own = first_of({"a"});
  own.configuration.last_id = base::NodeId(3);
  own.unknown_members = {"d"};
  EXPECT_THAT(addresses_to_poll(listing({}), own), ElementsAre("d"));
  EXPECT_EQ(describe_rival({}, own, reply_of("c", kOwnCluster, 3, 80)), "");
  EXPECT_THAT(describe_rival({}, own, reply_of("d", kOwnCluster, 4, 80)),
              HasSubstr("server 4 at d has joined"));
}

TEST(ListCheck, NamesEveryDifference) {
  auto own = first_of({"a", "b", "c", "d"});
  own.configuration.name = "prod";
  auto settings = listing({"a", "b", "d", "moved", "retired"});
  settings.explicit_name = "staging";
  EXPECT_THAT(
      find_differences(settings, own, {reply_of("b", 8, 1, 80), reply_of("moved", kOwnCluster, 3, 81)}),
      ElementsAre(HasSubstr("lists b, which belongs to another cluster"),
                  HasSubstr("`lockctl members address 3 moved`"), HasSubstr("retired, which is not a member"),
                  HasSubstr("lacks c, the address of server 3"), HasSubstr("the cluster is named 'prod'")));
}

TEST(ListCheck, LearnersThatCannotBeListedAreNoDifference) {
  std::vector<std::string> addresses{"a", "b", "c", "d", "e", "f", "g", "h", "i", "j"};
  auto own = first_of(addresses);
  own.configuration.members.back().suffrage = raft::Suffrage::learner;
  addresses.pop_back();
  EXPECT_THAT(find_differences(listing(addresses), own, {}), IsEmpty());
}

TEST(ListCheck, AServerThatListensOnAllAddressesDoesNotPollItsLoopback) {
  auto settings = listing({"a", "b"});
  settings.must_check_self = true;
  settings.loopback = {"a"};
  EXPECT_THAT(addresses_to_poll(settings, first_of({"a"})), ElementsAre("b"));
}

TEST(ListCheck, OnlyALaterClusterOfTheFamilyAtAMemberAddressIsASuccessor) {
  auto own = first_of({"a", "b", "c"});
  own.last_index = 100;
  const auto reply = [](const char* address, std::uint64_t cluster, std::uint64_t last_index) {
    auto answer = reply_of(address, cluster, 1, 80);
    answer.health->last_index = last_index;
    return answer;
  };
  constexpr std::uint64_t kRelative = kOwnCluster + 1'000'000'000;
  EXPECT_THAT(addresses_to_poll(listing({}), own), ElementsAre("b", "c"));
  EXPECT_THAT(describe_successor(own, reply("b", kRelative, 200)), HasSubstr("stop this server"));
  EXPECT_EQ(describe_successor(own, reply("trial", kRelative, 200)), "");
  EXPECT_EQ(describe_successor(own, reply("b", kOwnCluster, 200)), "");
  EXPECT_EQ(describe_successor(own, reply("b", kOwnCluster + 1, 200)), "");
  EXPECT_EQ(describe_successor(own, reply("b", kRelative, 50)), "");
  EXPECT_THAT(find_differences(listing({"a", "b", "c"}), own, {reply("b", kRelative, 50)}),
              ElementsAre(HasSubstr("If this server is a trial")));
  own.last_index = 0;
  EXPECT_EQ(describe_successor(own, reply("b", kRelative, 50)), "") << "a new member has no log yet";
}

}  // namespace
}  // namespace startup
