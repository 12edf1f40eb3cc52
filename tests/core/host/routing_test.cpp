// Requests that reach a server which doesn't have their group.
#include <gmock/gmock.h>

#include "core/host/calls/reply_encoding.hpp"
#include "core/wire/peer/codec.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

TEST_F(GroupElsewhere, IsAskedByAServerThatHasNoReplicaOfIt) {
  add_group();
  EXPECT_EQ(world.at(4).host->replica(GroupId(1)), nullptr);
  const auto session = open_near(4, "n");
  EXPECT_EQ(lock::home_of(session), GroupId(1));
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(answer(4, asks(session, 1, lock_of("n")))));
  EXPECT_EQ(base::get<lock::NameView>(answer(5, lock::Query(lock::GetStatus{"n"}))).holder_count, 1u);
  EXPECT_EQ(base::get<lock::Listing>(answer(5, lock::Query(lock::List{}))).names.size(), 1u);
}

TEST_F(GroupElsewhere, IsFoundAgainWhenItsLeaderIsCutOff) {
  add_group();
  answer(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  const auto session = open_near(4, "n");
  for (const std::uint64_t other : {1, 3, 4, 5}) world.cut.insert({{2, other}, {other, 2}});
  EXPECT_EQ(answer(4, asks(session, 1, lock_of("n"))), lock::Reply(lock::LeadershipLost{}));
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(answer(4, asks(session, 1, lock_of("n")))));
}

// As a client of 83c91c0 leaves.
TEST_F(GroupElsewhere, IsFoundForARequestThatNamesNoName) {
  add_group();
  const auto session = open_near(4, "a");
  ASSERT_TRUE(base::holds_alternative<lock::Granted>(answer(4, asks(session, 1, lock_of("n")))));
  EXPECT_TRUE(
      base::holds_alternative<lock::Released>(answer(5, asks(session, 2, lock::Leave{lock::Sequence(1)}))));
}

TEST_F(GroupElsewhere, HasASessionWithWhichAKeyOfAnotherGroupGoes) {
  add_group();
  const auto holder = open_near(4, "n"), writer = open_near(4, "a");
  const auto put = [&](std::uint64_t sequence) {
    const lock::PutKey key{"key", base::Bytes("value"), std::nullopt, holder};
    return answer(5, asks(writer, sequence, lock::Transaction{{}, {}, {key}}));
  };
  const auto keys = [&] {
    return base::get<lock::Keys>(answer(4, lock::Query(lock::GetKeys{lock::only("key")}))).keys.size();
  };
  EXPECT_TRUE(base::holds_alternative<lock::Committed>(put(1)));
  EXPECT_EQ(keys(), 1u);
  answer(4, lock::Command(lock::CloseSession{holder}));
  EXPECT_EQ(keys(), 0u);
  const auto refused = put(2);
  ASSERT_TRUE(base::holds_alternative<lock::Refused>(refused));
  EXPECT_THAT(base::get<lock::Refused>(refused).text(), testing::StartsWith("the session is over"));
}

TEST_F(GroupElsewhere, HasItsSessionsRenewedByAServerThatHasNotHeardOfIt) {
  world.is_lost = [](NodeId to, const std::string& frame) {
    if (to != NodeId(5) || wire::type_of_frame(frame) != wire::FrameType::peer) return false;
    const auto message = wire::decode_message(std::string_view(frame).substr(wire::kHeaderBytes));
    return base::holds_alternative<raft::Append>(message.value());
  };
  add_group();
  const auto call = begin(5, lock::Command(lock::KeepAlive{open_near(4, "n")}));
  world.run(100ms);
  ASSERT_TRUE(world.at(5).host->node().machine().map().groups.empty());
  world.is_lost = {};
  world.run(1s);
  EXPECT_TRUE(base::holds_alternative<lock::KeptAlive>(told(5, call).at(0)));
  const lock::KeepAlive stranger{lock::before_first_session_of(GroupId(9)).next()};
  EXPECT_EQ(answer(5, lock::Command(stranger)), lock::Reply(lock::SessionExpired{}));
}

TEST_F(GroupElsewhere, EndsAWatchOfWhichAnAnswerWasLost) {
  add_group();
  const auto session = open_near(1, "n");
  const auto watch = begin(4, lock::Query(lock::Watch{"n", {}}));
  world.run(100ms);
  world.cut_for_relays = {{1, 4}, {2, 4}, {3, 4}};
  answer(1, asks(session, 1, lock_of("n")));
  world.run(100ms);
  world.cut_for_relays.clear();
  world.run(1s);
  EXPECT_THAT(told(4, watch), testing::ElementsAre(testing::VariantWith<lock::Reset>(testing::_),
                                                   lock::Reply(lock::LeadershipLost{})));
}

TEST_F(GroupElsewhere, IsNotMissedByWhoeverWatchedAllNamesBeforeItWasThere) {
  const auto watch = begin(4, lock::Query(lock::Watch{"", {}}));
  world.run(100ms);
  add_group();
  take("n");
  EXPECT_THAT(seen(4, watch), testing::ElementsAre("reset", "reset", "n"));
}

// The port may report the end of a connection from within the send.
TEST_F(GroupElsewhere, EndsAWatchWhoseConnectionClosesDuringAReply) {
  add_group();
  const lock::Watch resumed = going_on("");
  take("a");
  take("n");
  for (const auto& watch : {lock::Watch{"", {}}, resumed}) {
    const auto call = begin(1, lock::Query(watch));
    world.at(1).disconnects_on_reply = ConnectionId(100 + call);
    world.run(1s);
    EXPECT_EQ(told(1, call).size(), 1u);
    EXPECT_EQ(world.at(1).host->node().answers_owed(), 0u);
  }
}

TEST_F(GroupElsewhere, HasItsNamesListedThoughTheyAreOnTheirWay) {
  add_group();
  answer(1, asks(open_near(1, "a"), 1, lock_of("a")));
  answer(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  world.cut_for_relays = {{1, 2}};
  begin(1, lock::Admin(lock::MoveNames{lock::only("a"), GroupId(1)}));
  world.run(100ms);
  EXPECT_EQ(answer(4, lock::Query(lock::List{})), lock::Reply(lock::LeadershipLost{}));
  world.cut_for_relays.clear();
  world.run(2s);
  EXPECT_EQ(base::get<lock::Listing>(answer(4, lock::Query(lock::List{}))).names.size(), 1u);
}

TEST_F(GroupElsewhere, LetsAWatchGoOnAtAnotherServer) {
  add_group();
  const lock::Watch all = going_on(""), prefix = going_on("n/"), one = going_on("n/x");
  take("a");
  take("n/x");
  EXPECT_THAT(seen(5, begin(5, lock::Query(all))), testing::UnorderedElementsAre("a", "n/x"));
  // As `--since` has it: by one number.
  for (const auto& watch : {prefix, one})
    EXPECT_THAT(seen(2, begin(2, lock::Query(lock::Watch{watch.name, watch.since}))),
                testing::ElementsAre("n/x"));
}

TEST_F(GroupElsewhere, ThatIsOutOfReachLetsNoPartOfAWatchGoOn) {
  add_group();
  const lock::Watch all = going_on("");
  world.cut_for_relays = {{4, 1}, {4, 2}, {4, 3}};
  EXPECT_EQ(answer(4, lock::Query(all)), lock::Reply(lock::LeadershipLost{}));
}

TEST_F(GroupElsewhere, TakesNoPositionForItsOwnThatSaysNothingOfTheWatchedNames) {
  add_group();
  const auto in_first = going_on("a").since, in_other = going_on("n").since, in_both = going_on("").since;
  take("n");
  for (const lock::Watch& watch :
       {lock::Watch{"n", in_first}, lock::Watch{"a", in_other}, lock::Watch{"", in_first},
        lock::Watch{"", in_both}, lock::Watch{"", 1, {{GroupId(7), 1}}}})
    EXPECT_THAT(seen(4, begin(4, lock::Query(watch))), testing::ElementsAre("reset")) << watch.name;
}

TEST_F(GroupElsewhere, MakesAWatchBeginAnewWhoseNamesHaveBeenAway) {
  add_group();
  const lock::Watch all = going_on(""), one = going_on("n"), other = going_on("o");
  answer(1, lock::Admin(lock::MoveNames{lock::only("n"), GroupId(0)}));
  take("n");
  answer(1, lock::Admin(lock::MoveNames{lock::only("n"), GroupId(1)}));
  take("o");
  for (const auto& watch : {all, one})
    EXPECT_THAT(seen(4, begin(4, lock::Query(watch))), testing::ElementsAre("reset")) << watch.name;
  EXPECT_THAT(seen(4, begin(4, lock::Query(other))), testing::ElementsAre("o"));
}

TEST_F(GroupElsewhere, TellsAWatchOfTheReleasedVersionRisingNumbersAlone) {
  add_group();
  std::uint64_t last = 0;
  for (const char* name : {"", "n", "", "n/"}) {
    const wire::ClientRequest asked{++calls, lock::Consistency::linearizable,
                                    lock::Query(lock::Watch{name, last})};
    const auto watch = calls;
    world.at(4).host->client_frame(
        ConnectionId(100 + watch),
        {wire::FrameType::request, wire::encode(asked, base::kLevelFirst), base::kLevelFirst});
    for (const std::uint64_t group : {0, 1}) {
      world.run(100ms);
      answer(1, lock::Admin(lock::MoveNames{{"m", ""}, GroupId(group)}));
    }
    world.run(100ms);
    ASSERT_GE(told(4, watch).size(), 3u) << name;
    for (const auto& reply : told(4, watch)) {
      const auto* changes = base::get_if<lock::Changes>(&reply);
      const auto through = changes != nullptr ? changes->through : base::get<lock::Reset>(reply).through;
      EXPECT_GT(through, std::exchange(last, through)) << name;
    }
    world.at(4).host->client_gone(ConnectionId(100 + watch));
  }
}

TEST_F(GroupElsewhere, NumbersTheAuditEntriesOfANameAboveThoseItHadBefore) {
  add_group();
  // Its clock stands still while it rests.
  world.run(60s);
  const auto session = open_near(1, "a");
  const auto token = base::get<lock::Granted>(answer(1, asks(session, 1, lock_of("a")))).token;
  answer(1, lock::Admin(lock::MoveNames{lock::only("a"), GroupId(1)}));
  answer(1, asks(session, 2, lock::Release{"a", token}));
  using testing::Field;
  EXPECT_THAT(base::get<lock::AuditTrail>(answer(4, lock::Query(lock::GetAudit{"a"}))).entries,
              testing::ElementsAre(Field(&lock::AuditEntry::what, "released"),
                                   Field(&lock::AuditEntry::what, "granted")));
}

TEST_F(GroupElsewhere, TellsWhoFollowsTheAuditTrailWhereHeIsInEachGroup) {
  add_group();
  take("n");
  take("a");
  lock::GetAudit following{.name = {}, .after = 0};
  const auto trail = base::get<lock::AuditTrail>(answer(4, lock::Query(following)));
  ASSERT_EQ(trail.positions.size(), 2u);
  following.positions = trail.positions;
  EXPECT_THAT(base::get<lock::AuditTrail>(answer(4, lock::Query(following))).entries, testing::IsEmpty());
  take("o");
  // As if the first group's clock were far ahead.
  following.after = following.positions[GroupId(0)] = std::uint64_t{1} << 50;
  EXPECT_THAT(base::get<lock::AuditTrail>(answer(4, lock::Query(following))).entries,
              testing::ElementsAre(testing::Field(&lock::AuditEntry::name, "o")));
}

TEST_F(GroupElsewhere, IsPointedOutToAClientThatHasTakenADetour) {
  add_group();
  answer(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  const auto session = open_near(4, "n");
  std::uint64_t sequence = 0;
  const auto location = [&](std::uint64_t server, const std::string& name) {
    answer(server, asks(session, ++sequence, lock_of(name)));
    return world.at(server).replies.back().second.location;
  };
  const auto version = world.at(1).host->node().machine().map().version;
  EXPECT_EQ(location(4, "n"), (lock::Location{{"m", ""}, "b:1", version}));
  EXPECT_EQ(location(3, "o"), (lock::Location{{"m", ""}, "b:1", version}));
  EXPECT_EQ(location(2, "p"), std::nullopt);
  EXPECT_EQ(location(2, "a"), (lock::Location{{"", "m"}, "a:1", version}));
}

TEST_F(GroupElsewhere, CountsInTheMetricsOfItsServersAlsoAfterItHasLeft) {
  add_group();
  for (const char* name : {"a", "n", "o"}) take(name);
  world.run(1s);
  EXPECT_EQ(metric(3, "holds"), 3u);
  EXPECT_EQ(metric(4, "holds"), 1u);
  EXPECT_EQ(metric(3, "locks"), 2u) << "of the fullest group";
  EXPECT_EQ(metric(1, "raft_leads"), 1u);
  EXPECT_EQ(metric(1, "groups_led"), 2u);
  EXPECT_EQ(metric(1, "locks_limit"), metric(4, "locks_limit"));
  const auto applied = metric(3, "commands_applied_total");
  const lock::PlaceReplicas place{GroupId(1), {NodeId(1), NodeId(2), NodeId(4)}};
  answer(1, lock::Admin(lock::ChangeMap{place}));
  world.run(5s);
  EXPECT_EQ(metric(3, "groups"), 1u);
  EXPECT_GE(metric(3, "commands_applied_total"), applied + 2);
}

TEST_F(GroupElsewhere, IsNotSaidToGetNamesThatCannotMove) {
  add_group();
  const auto entries = [&] {
    return base::get<lock::AuditTrail>(answer(1, lock::Query(lock::GetAudit{}))).entries.size();
  };
  const auto before = entries();
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(
      answer(1, lock::Admin(lock::MoveNames{{"kv:a", ""}, GroupId(1)}))));
  EXPECT_EQ(entries(), before);
}

TEST_F(GroupElsewhere, KeepsANameThatIsAskedForWithoutTheRight) {
  add_group();
  by = {"root", {}};
  const std::vector<lock::PolicyChange> rules = {
      lock::Allow{"root", "*", {lock::Right::administer}},
      lock::Allow{"ci", "a", {lock::Right::see, lock::Right::lock}}};
  ASSERT_TRUE(
      base::holds_alternative<lock::PolicyChanged>(answer(1, lock::Admin(lock::ChangePolicy{rules}))));
  by = {"ci", {}};
  const lock::Acquire both{{{"a"}, {"n"}}, true, std::nullopt, ""};
  for (const char* near : {"a", "n"}) {
    EXPECT_TRUE(base::holds_alternative<lock::Refused>(answer(4, asks(open_near(4, near), 1, both))));
    world.run(1s);
    EXPECT_EQ(world.at(1).host->node().machine().map().directory.at("n"), GroupId(1));
  }
}

TEST_F(GroupElsewhere, HasItsUseOfAQuotaShown) {
  add_group();
  answer(1, lock::Admin(lock::ChangePolicy{{lock::SetQuota{"n", {.locks = 5}}}}));
  take("n");
  const auto policy = base::get<lock::PolicyView>(answer(4, lock::Query(lock::GetPolicy{})));
  EXPECT_EQ(policy.quotas.at("n").usage.locks, 1u);
}

TEST_F(GroupElsewhere, IsNotPlacedOnFewerServersThanIsSet) {
  add_group();
  const lock::PlaceReplicas place{GroupId(1), {NodeId(1), NodeId(2)}};
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(answer(1, lock::Admin(lock::ChangeMap{place}))));
}

TEST_F(GroupElsewhere, TellsAWatchNoMoreAtOnceThanOneGroupWould) {
  add_group();
  const auto session = open_near(1, "a");
  std::uint64_t sequence = 0;
  for (const char* first : {"a", "n"}) {
    for (int i = 0; i < 12; ++i) {
      lock::SetStatus record;
      record.name = first + std::to_string(i);
      record.state = "done";
      record.value.assign(60'000, 'x');
      answer(1, asks(session, ++sequence, record));
    }
  }
  const auto reset = base::get<lock::Reset>(answer(4, lock::Query(lock::Watch{"", {}})));
  EXPECT_TRUE(reset.more);
  EXPECT_EQ(reset.names.size(), 17u);
}

TEST(AnAnswer, ThatFitsNoFrameOfAnOlderClientBecomesARefusal) {
  lock::Listing listing;
  listing.covers.assign(20'000, {std::string(256, 'a'), std::string(256, 'b')});
  const auto told = wire::decode_reply(encode_reply({7, listing}, base::kLevelSecond)).value();
  EXPECT_EQ(told.call, 7u);
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(told.reply));
}

TEST_F(GroupElsewhere, LeavesAServerBeforeThatIsRemoved) {
  add_group();
  EXPECT_EQ(answer(1, lock::Admin(lock::ChangeMembers{{}, {NodeId(3)}, {}})),
            lock::Reply(lock::MembersChanged{}));
  const auto groups = base::get<lock::Groups>(answer(5, lock::Query(lock::GetGroups{})));
  EXPECT_THAT(groups.groups.at(1).servers, testing::ElementsAre(NodeId(1), NodeId(2), NodeId(4)));
  EXPECT_EQ(world.at(3).host->replica(GroupId(1)), nullptr);
}

}  // namespace
}  // namespace host
