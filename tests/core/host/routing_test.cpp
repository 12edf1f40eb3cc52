// Requests that reach a server which doesn't have their group.
#include <gmock/gmock.h>

#include "core/wire/peer/codec.hpp"
#include "core/wire/peer/relay.hpp"
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

TEST_F(RemoteGroup, ConvertsTheLeaseOfAGrantThatACancelReports) {
  add_group();
  // The clock of group 1 falls behind while that group has no leader.
  cluster.is_lost = [](NodeId, const std::string& frame) {
    return wire::type_of_frame(frame) == wire::FrameType::group;
  };
  cluster.run(20s);
  cluster.is_lost = {};
  cluster.run(3s);
  const auto session = open_near(1, "a");
  auto acquire = lock_of("z");
  acquire.detached = lock::Millis(5'000);
  const auto first = base::get<lock::Granted>(reply_to(1, sequenced(session, 1, acquire)));
  const lock::Sequenced cancel{session, lock::Sequence(2), {}, lock::Cancel{lock::Sequence(1), "z"}};
  const auto second = base::get<lock::Granted>(reply_to(1, lock::Command(cancel)));
  EXPECT_LE(second.lease.end, first.lease.end + lock::Millis(10));
  EXPECT_GE(second.lease.end + lock::Millis(10), first.lease.end);
}

TEST_F(RemoteGroup, MayHaveGrantedAWaiterWhoseSessionEndedWhileItMoved) {
  add_group();
  take("a");
  const auto session = open_near(1, "a");
  auto acquire = lock_of("a");
  acquire.detached = lock::Millis(5'000);
  const auto call = begin(1, sequenced(session, 1, acquire));
  cluster.run(50ms);
  cluster.is_lost = [](NodeId, const std::string& frame) {
    return wire::type_of_frame(frame) == wire::FrameType::group;
  };
  propose(GroupId(0), lock::MoveNames{lock::only("a"), GroupId(1)});
  begin(1, lock::Command(lock::CloseSession{session}));
  cluster.run(50ms);
  cluster.is_lost = {};
  cluster.run(1s);
  EXPECT_EQ(replies_of(1, call).back(), lock::Reply(lock::LeadershipLost{}));
}

TEST_F(RemoteGroup, IsReachedThroughAServerWithoutAReplicaOfIt) {
  add_group();
  EXPECT_EQ(cluster.at(4).host->replica(GroupId(1)), nullptr);
  const auto session = open_near(4, "n");
  EXPECT_EQ(lock::owning_group_of(session), GroupId(1));
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(reply_to(4, sequenced(session, 1, lock_of("n")))));
  EXPECT_EQ(base::get<lock::NameView>(reply_to(5, lock::Query(lock::GetStatus{"n"}))).holder_count, 1u);
  EXPECT_EQ(base::get<lock::Listing>(reply_to(5, lock::Query(lock::List{}))).names.size(), 1u);
}

TEST_F(RemoteGroup, IsFoundAgainWhenItsLeaderIsCutOff) {
  add_group();
  reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  const auto session = open_near(4, "n");
  for (const std::uint64_t other : {1, 3, 4, 5}) cluster.cut.insert({{2, other}, {other, 2}});
  EXPECT_EQ(reply_to(4, sequenced(session, 1, lock_of("n"))), lock::Reply(lock::LeadershipLost{}));
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(reply_to(4, sequenced(session, 1, lock_of("n")))));
}

// A client of 0.1.0 leaves without a name.
TEST_F(RemoteGroup, IsFoundForARequestThatNamesNoName) {
  add_group();
  const auto session = open_near(4, "a");
  ASSERT_TRUE(base::holds_alternative<lock::Granted>(reply_to(4, sequenced(session, 1, lock_of("n")))));
  EXPECT_TRUE(base::holds_alternative<lock::Released>(
      reply_to(5, sequenced(session, 2, lock::Leave{lock::Sequence(1)}))));
}

TEST_F(RemoteGroup, IsFoundForTheReleaseOfAMovedHoldThatWasNotTheFirstChoice) {
  add_group();
  take("a");
  const auto session = open_near(1, "a");
  auto any = lock_of("a");
  any.locks.push_back({"b"});
  any.any = 1;
  ASSERT_THAT(base::get<lock::Granted>(reply_to(1, sequenced(session, 1, any))).names,
              testing::ElementsAre("b"));
  move(lock::only("b"), 1);
  const lock::Sequenced leave{session, lock::Sequence(2), {}, lock::Leave{lock::Sequence(1)}};
  EXPECT_TRUE(base::holds_alternative<lock::Released>(reply_to(1, lock::Command(leave))));
}

// After a failure, lockctl 0.1.0 repeats its CloseSession too, and then records no release.
TEST_F(RemoteGroup, IsFoundForTheReleaseOfAHoldInTransitThatNamesNoName) {
  add_group();
  expect<lock::Transferred>(lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  // The release arrives at every step of the move.
  for (int steps = 0; steps < 60; ++steps) {
    const auto name = "a" + std::to_string(steps);
    const auto session = open_near(1, name);
    expect<lock::Granted>(sequenced(session, 1, lock_of(name)));
    expect<lock::KeptAlive>(lock::Command(lock::KeepAlive{session, {}, lock::Sequence(1)}));
    begin(1, lock::Admin(lock::MoveNames{lock::only(name), GroupId(1)}));
    for (int i = 0; i < steps; ++i) cluster.step();
    EXPECT_THAT(reply_to(1, sequenced(session, 2, lock::Leave{lock::Sequence(1)})), is_a<lock::Released>())
        << steps;
  }
}

// The search has asked groups 1 and 0, and waits for group 2 while the hold moves from there to group 0.
TEST_F(RemoteGroup, IsFoundForTheReleaseOfAReturningHoldThatNamesNoName) {
  add_group();
  expect<lock::GroupAdded>(lock::Admin(lock::AddGroup{}));
  reply_to(1,
           lock::Admin(lock::ChangeMap{lock::PlaceReplicas{GroupId(2), {NodeId(1), NodeId(2), NodeId(3)}}}));
  cluster.run(3s);
  reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(2)}));
  move({"x", ""}, 2);
  cluster.run(1s);
  // One message of the search after the other is delayed.
  for (int position = 0; position < 4; ++position) {
    const auto name = "x" + std::to_string(position);
    const auto session = open_near(1, "n");
    expect<lock::Granted>(sequenced(session, 1, lock_of(name)));
    expect<lock::Granted>(sequenced(session, 2, lock_of("a" + name)));
    expect<lock::KeptAlive>(lock::Command(lock::KeepAlive{session, {}, lock::Sequence(2)}));
    std::optional<TestCluster::Sent> delayed;
    cluster.is_lost = [&, earlier = position](NodeId to, const std::string& frame) mutable {
      if (to.value > 3 || wire::type_of_frame(frame) != wire::FrameType::relay || earlier-- != 0)
        return false;
      delayed = {NodeId(4), to, frame};
      return true;
    };
    const auto leave = begin(4, sequenced(session, 3, lock::Leave{lock::Sequence(1)}));
    cluster.settle();
    cluster.is_lost = nullptr;
    move(lock::only(name), 0);
    cluster.run(20ms);
    if (delayed) cluster.sent.push_back(*delayed);
    cluster.run(100ms);
    EXPECT_STREQ(lock::name_of(replies_of(4, leave).at(0)), "released") << position;
  }
}

TEST_F(RemoteGroup, IsFoundForTheReleaseOfABrokenHoldThatNamesNoName) {
  add_group();
  const auto holder = open_near(4, "a"), other = open_near(4, "a");
  const auto granted = base::get<lock::Granted>(reply_to(4, sequenced(holder, 1, lock_of("n"))));
  reply_to(4, sequenced(other, 1, lock::Break{"n", granted.token, "stuck"}));
  // This request acknowledges the grant, so no group has its reply any more.
  reply_to(4, sequenced(holder, 2, lock_of("n2")));
  reply_to(5, sequenced(holder, 3, lock::Leave{lock::Sequence(1)}));
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(reply_to(4, sequenced(other, 2, lock_of("n")))));
}

TEST_F(RemoteGroup, OwnsASessionToWhichAKeyOfAnotherGroupIsAttached) {
  add_group();
  const auto holder = open_near(4, "n"), writer = open_near(4, "a");
  const auto put = [&](std::uint64_t sequence) {
    const lock::PutKey key{"key", base::Bytes("value"), std::nullopt, holder};
    return reply_to(5, sequenced(writer, sequence, lock::Transaction{{}, {}, {key}}));
  };
  const auto keys = [&] {
    return base::get<lock::Keys>(reply_to(4, lock::Query(lock::GetKeys{lock::only("key")}))).keys.size();
  };
  EXPECT_TRUE(base::holds_alternative<lock::Committed>(put(1)));
  EXPECT_EQ(keys(), 1u);
  reply_to(4, lock::Command(lock::CloseSession{holder}));
  EXPECT_EQ(keys(), 0u);
  const auto refused = put(2);
  ASSERT_TRUE(base::holds_alternative<lock::Refused>(refused));
  EXPECT_THAT(base::get<lock::Refused>(refused).text(),
              testing::StartsWith("cannot attach the key to the session"));
}

TEST_F(RemoteGroup, HasItsSessionsRenewedByAServerThatDoesNotKnowItYet) {
  cluster.is_lost = [](NodeId to, const std::string& frame) {
    if (to != NodeId(5) || wire::type_of_frame(frame) != wire::FrameType::peer) return false;
    const auto message = wire::decode_message(std::string_view(frame).substr(wire::kHeaderBytes));
    return base::holds_alternative<raft::Append>(message.value());
  };
  add_group();
  const auto call = begin(5, lock::Command(lock::KeepAlive{open_near(4, "n")}));
  cluster.run(100ms);
  ASSERT_TRUE(cluster.at(5).host->node().machine().map().groups.empty());
  cluster.is_lost = {};
  cluster.run(1s);
  EXPECT_TRUE(base::holds_alternative<lock::KeptAlive>(replies_of(5, call).at(0)));
  const lock::KeepAlive unknown{lock::before_first_session_of(GroupId(9)).next()};
  EXPECT_EQ(reply_to(5, lock::Command(unknown)), lock::Reply(lock::SessionExpired{}));
}

TEST_F(RemoteGroup, EndsAWatchOfWhichAReplyWasLost) {
  add_group();
  const auto session = open_near(1, "n");
  const auto watch = begin(4, lock::Query(lock::Watch{"n", {}}));
  cluster.run(100ms);
  cluster.cut_for_relays = {{1, 4}, {2, 4}, {3, 4}};
  reply_to(1, sequenced(session, 1, lock_of("n")));
  cluster.run(100ms);
  cluster.cut_for_relays.clear();
  cluster.run(1s);
  EXPECT_THAT(replies_of(4, watch), testing::ElementsAre(testing::VariantWith<lock::Reset>(testing::_),
                                                         lock::Reply(lock::LeadershipLost{})));
}

TEST_F(RemoteGroup, IsCoveredByAWatchOfAllNamesThatBeganBeforeItWasAdded) {
  const auto watch = begin(4, lock::Query(lock::Watch{"", {}}));
  cluster.run(100ms);
  add_group();
  take("n");
  EXPECT_THAT(seen(4, watch), testing::ElementsAre("reset", "reset", "n"));
}

// The port may report the end of a connection from within the send.
TEST_F(RemoteGroup, EndsAWatchWhoseConnectionClosesDuringAReply) {
  add_group();
  const lock::Watch resumed = resumable_watch("");
  take("a");
  take("n");
  for (const auto& watch : {lock::Watch{"", {}}, resumed}) {
    const auto call = begin(1, lock::Query(watch));
    cluster.at(1).disconnects_on_reply = ConnectionId(100 + call);
    cluster.run(1s);
    EXPECT_EQ(replies_of(1, call).size(), 1u);
    EXPECT_EQ(cluster.at(1).host->node().answers_owed(), 0u);
  }
}

TEST_F(RemoteGroup, HasNoNameMissingFromAListingDuringAMove) {
  add_group();
  reply_to(1, sequenced(open_near(1, "a"), 1, lock_of("a")));
  reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  cluster.cut_for_relays = {{1, 2}};
  propose(GroupId(0), lock::MoveNames{lock::only("a"), GroupId(1)});
  EXPECT_EQ(reply_to(4, lock::Query(lock::List{})), lock::Reply(lock::LeadershipLost{}));
  cluster.cut_for_relays.clear();
  cluster.run(2s);
  EXPECT_EQ(base::get<lock::Listing>(reply_to(4, lock::Query(lock::List{}))).names.size(), 1u);
}

TEST_F(RemoteGroup, LetsAWatchResumeAtAnotherServer) {
  add_group();
  const lock::Watch all = resumable_watch(""), prefix = resumable_watch("n/"), one = resumable_watch("n/x");
  take("a");
  take("n/x");
  EXPECT_THAT(seen(5, begin(5, lock::Query(all))), testing::UnorderedElementsAre("a", "n/x"));
  // `--since` gives the position as one number.
  for (const auto& watch : {prefix, one})
    EXPECT_THAT(seen(2, begin(2, lock::Query(lock::Watch{watch.name, watch.since}))),
                testing::ElementsAre("n/x"));
}

TEST_F(RemoteGroup, ThatIsUnreachableLetsNoPartOfAWatchResume) {
  add_group();
  const lock::Watch all = resumable_watch("");
  cluster.cut_for_relays = {{4, 1}, {4, 2}, {4, 3}};
  EXPECT_EQ(reply_to(4, lock::Query(all)), lock::Reply(lock::LeadershipLost{}));
}

TEST_F(RemoteGroup, ResetsAWatchWhosePositionDoesNotCoverItsNames) {
  add_group();
  const auto in_first = resumable_watch("a").since, in_other = resumable_watch("n").since,
             in_both = resumable_watch("").since;
  take("n");
  for (const lock::Watch& watch :
       {lock::Watch{"n", in_first}, lock::Watch{"a", in_other}, lock::Watch{"", in_first},
        lock::Watch{"", in_both}, lock::Watch{"", 1, {{GroupId(7), 1}}}})
    EXPECT_THAT(seen(4, begin(4, lock::Query(watch))), testing::ElementsAre("reset")) << watch.name;
}

TEST_F(RemoteGroup, ResetsAWatchWhoseNamesHaveMovedAwayAndBack) {
  add_group();
  const lock::Watch all = resumable_watch(""), one = resumable_watch("n"), other = resumable_watch("o");
  reply_to(1, lock::Admin(lock::MoveNames{lock::only("n"), GroupId(0)}));
  take("n");
  reply_to(1, lock::Admin(lock::MoveNames{lock::only("n"), GroupId(1)}));
  take("o");
  for (const auto& watch : {all, one})
    EXPECT_THAT(seen(4, begin(4, lock::Query(watch))), testing::ElementsAre("reset")) << watch.name;
  EXPECT_THAT(seen(4, begin(4, lock::Query(other))), testing::ElementsAre("o"));
}

TEST_F(RemoteGroup, SendsOnlyRisingPositionsToAWatchOfLevel1) {
  add_group();
  std::uint64_t last = 0;
  for (const char* name : {"", "n", "", "n/"}) {
    const wire::ClientRequest request{++calls, lock::Consistency::linearizable,
                                      lock::Query(lock::Watch{name, last})};
    const auto watch = calls;
    cluster.at(4).host->client_frame(
        ConnectionId(100 + watch),
        {wire::FrameType::request, wire::encode(request, base::kLevelFirst), base::kLevelFirst});
    for (const std::uint64_t group : {0, 1}) {
      cluster.run(100ms);
      reply_to(1, lock::Admin(lock::MoveNames{{"m", ""}, GroupId(group)}));
    }
    cluster.run(100ms);
    ASSERT_GE(replies_of(4, watch).size(), 3u) << name;
    for (const auto& reply : replies_of(4, watch)) {
      const auto* changes = base::get_if<lock::Changes>(&reply);
      const auto through = changes != nullptr ? changes->through : base::get<lock::Reset>(reply).through;
      EXPECT_GT(through, std::exchange(last, through)) << name;
    }
    cluster.at(4).host->client_gone(ConnectionId(100 + watch));
  }
}

TEST_F(RemoteGroup, NumbersTheAuditEntriesOfANameAboveThoseItHadBefore) {
  add_group();
  // The group's clock stands still while it is quiescent.
  cluster.run(60s);
  const auto session = open_near(1, "a");
  const auto token = base::get<lock::Granted>(reply_to(1, sequenced(session, 1, lock_of("a")))).token;
  reply_to(1, lock::Admin(lock::MoveNames{lock::only("a"), GroupId(1)}));
  reply_to(1, sequenced(session, 2, lock::Release{"a", token}));
  using testing::Field;
  EXPECT_THAT(base::get<lock::AuditTrail>(reply_to(4, lock::Query(lock::GetAudit{"a"}))).entries,
              testing::ElementsAre(Field(&lock::AuditEntry::what, "released"),
                                   Field(&lock::AuditEntry::what, "granted")));
}

struct RemoteGroupOfLevel2 : RemoteGroup {
  RemoteGroupOfLevel2() : RemoteGroup({}, base::kLevelSecond) {}
};

TEST_F(RemoteGroupOfLevel2, GivesAReaderOfTheAuditTrailAPositionInEachGroup) {
  add_group();
  take("n");
  take("a");
  lock::GetAudit following{.name = {}, .after = 0};
  const auto trail = base::get<lock::AuditTrail>(reply_to(4, lock::Query(following)));
  ASSERT_EQ(trail.positions.size(), 2u);
  following.positions = trail.positions;
  EXPECT_THAT(base::get<lock::AuditTrail>(reply_to(4, lock::Query(following))).entries, testing::IsEmpty());
  take("o");
  // This simulates a first group whose clock is far ahead.
  following.after = following.positions[GroupId(0)] = std::uint64_t{1} << 50;
  EXPECT_THAT(base::get<lock::AuditTrail>(reply_to(4, lock::Query(following))).entries,
              testing::ElementsAre(testing::Field(&lock::AuditEntry::name, "o")));
}

TEST_F(RemoteGroup, IsNamedInTheReplyToAForwardedRequest) {
  add_group();
  reply_to(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  const auto session = open_near(4, "n");
  std::uint64_t sequence = 0;
  const auto location = [&](std::uint64_t server, const std::string& name) {
    reply_to(server, sequenced(session, ++sequence, lock_of(name)));
    return cluster.at(server).replies.back().second.location;
  };
  const auto version = cluster.at(1).host->node().machine().map().version;
  EXPECT_EQ(location(4, "n"), (lock::Location{{"m", ""}, "b:1", version}));
  EXPECT_EQ(location(3, "o"), (lock::Location{{"m", ""}, "b:1", version}));
  EXPECT_EQ(location(2, "p"), std::nullopt);
  EXPECT_EQ(location(2, "a"), (lock::Location{{"", "m"}, "a:1", version}));
}

TEST_F(RemoteGroup, CountsInTheMetricsOfItsServersAlsoAfterItHasLeft) {
  add_group();
  for (const char* name : {"a", "n", "o"}) take(name);
  cluster.run(1s);
  EXPECT_EQ(metric(3, "holds"), 3u);
  EXPECT_EQ(metric(4, "holds"), 1u);
  EXPECT_EQ(metric(3, "locks"), 2u) << "of the fullest group";
  EXPECT_EQ(metric(1, "raft_leads"), 1u);
  EXPECT_EQ(metric(1, "groups_led"), 2u);
  EXPECT_EQ(metric(1, "locks_limit"), metric(4, "locks_limit"));
  const auto applied = metric(3, "commands_applied_total");
  const lock::PlaceReplicas place{GroupId(1), {NodeId(1), NodeId(2), NodeId(4)}};
  reply_to(1, lock::Admin(lock::ChangeMap{place}));
  cluster.run(5s);
  EXPECT_EQ(metric(3, "groups"), 1u);
  EXPECT_GE(metric(3, "commands_applied_total"), applied + 2);
}

TEST_F(RemoteGroup, GetsNoAuditEntryForNamesThatCannotMove) {
  add_group();
  const auto entries = [&] {
    return base::get<lock::AuditTrail>(reply_to(1, lock::Query(lock::GetAudit{}))).entries.size();
  };
  const auto before = entries();
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(
      reply_to(1, lock::Admin(lock::MoveNames{{"b", "a"}, GroupId(1)}))));
  EXPECT_EQ(entries(), before);
}

TEST_F(RemoteGroup, KeepsANameThatIsRequestedWithoutTheRight) {
  add_group();
  by = {"root", {}};
  const std::vector<lock::PolicyChange> rules = {
      lock::Allow{"root", "*", {lock::Right::administer}},
      lock::Allow{"ci", "a", {lock::Right::see, lock::Right::lock}}};
  ASSERT_TRUE(
      base::holds_alternative<lock::PolicyChanged>(reply_to(1, lock::Admin(lock::ChangePolicy{rules}))));
  by = {"ci", {}};
  const lock::Acquire both{{{"a"}, {"n"}}, true, std::nullopt, ""};
  for (const char* near : {"a", "n"}) {
    EXPECT_TRUE(base::holds_alternative<lock::Refused>(reply_to(4, sequenced(open_near(4, near), 1, both))));
    cluster.run(1s);
    EXPECT_EQ(cluster.at(1).host->node().machine().map().directory.at("n"), GroupId(1));
  }
}

TEST_F(RemoteGroup, HasItsUseOfAQuotaShown) {
  add_group();
  reply_to(1, lock::Admin(lock::ChangePolicy{{lock::SetQuota{"n", {.locks = 5}}}}));
  take("n");
  const auto policy = base::get<lock::PolicyView>(reply_to(4, lock::Query(lock::GetPolicy{})));
  EXPECT_EQ(policy.quotas.at("n").usage.locks, 1u);
}

struct RemoteGroupOfLevel4 : RemoteGroup {
  RemoteGroupOfLevel4() : RemoteGroup({}, base::kLevelFourth) {}
};

TEST_F(RemoteGroupOfLevel4, CountsItsFurtherHoldersForAClusterWideQuota) {
  add_group();
  reply_to(1, lock::Admin(lock::ChangePolicy{{lock::SetQuota{"*", {.waiters = 1}, true}}}));
  const auto share = [&](const char* name) {
    const lock::Acquire shared{{{name, lock::Shared{}}}, false, std::nullopt, ""};
    return reply_to(1, sequenced(open_near(1, name), 1, shared));
  };
  for (const char* name : {"n", "n", "a"}) EXPECT_TRUE(base::holds_alternative<lock::Granted>(share(name)));
  cluster.run(4s);
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(share("a")));
}

TEST_F(RemoteGroup, TellsItsLeaderButNotItsNamesToACallerWithoutPermissions) {
  add_group();
  by = {"root", {}};
  reply_to(1, lock::Admin(lock::ChangePolicy{{lock::Allow{"root", "*", {lock::Right::administer}}}}));
  cluster.run(1s);
  by = {};
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(reply_to(4, lock::Query(lock::GetGroups{}))));
  const auto all = base::get<lock::Groups>(reply_to(4, lock::Query(lock::GetGroups{.only_leaders = true})));
  ASSERT_EQ(all.groups.size(), 2u);
  EXPECT_FALSE(all.groups[1].leader.empty());
  EXPECT_TRUE(all.groups[1].names.empty());
}

TEST_F(RemoteGroup, IsNotPlacedOnFewerServersThanIsSet) {
  add_group();
  const lock::PlaceReplicas place{GroupId(1), {NodeId(1), NodeId(2)}};
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(reply_to(1, lock::Admin(lock::ChangeMap{place}))));
}

TEST_F(RemoteGroup, SendsAWatchNoLargerResetThanOneGroupWould) {
  add_group();
  const auto session = open_near(1, "a");
  std::uint64_t sequence = 0;
  for (const char* first : {"a", "n"}) {
    for (int i = 0; i < 12; ++i) {
      lock::SetStatus record;
      record.name = first + std::to_string(i);
      record.state = "done";
      record.value.assign(60'000, 'x');
      reply_to(1, sequenced(session, ++sequence, record));
    }
  }
  const auto reset = base::get<lock::Reset>(reply_to(4, lock::Query(lock::Watch{"", {}})));
  EXPECT_TRUE(reset.more);
  EXPECT_EQ(reset.names.size(), 17u);
}

TEST(AReply, ThatFitsNoFrameOfAnOlderClientBecomesARefusal) {
  lock::Listing listing;
  listing.covers.assign(20'000, {std::string(256, 'a'), std::string(256, 'b')});
  const auto bytes = wire::encode_reply({7, listing}, base::kLevelSecond);
  const auto decoded = wire::decode_reply(bytes, base::kLevelSecond).value();
  EXPECT_EQ(decoded.call, 7u);
  EXPECT_TRUE(base::holds_alternative<lock::Refused>(decoded.reply));
}

TEST_F(RemoteGroup, LeavesAServerBeforeThatIsRemoved) {
  add_group();
  EXPECT_EQ(reply_to(1, lock::Admin(lock::ChangeMembers{{}, {NodeId(3)}, {}})),
            lock::Reply(lock::MembersChanged{}));
  const auto groups = base::get<lock::Groups>(reply_to(5, lock::Query(lock::GetGroups{})));
  EXPECT_THAT(groups.groups.at(1).servers, testing::ElementsAre(NodeId(1), NodeId(2), NodeId(4)));
  EXPECT_EQ(cluster.at(3).host->replica(GroupId(1)), nullptr);
}

TEST_F(RemoteGroup, AQuiescentGroupLosesNoTimeWithItsLeader) {
  add_group();
  const auto log_time = [&](NodeId server) {
    return cluster.at(server.value).host->replica(GroupId(1))->node().raft().log_time();
  };
  const auto before = log_time(NodeId(1));
  cluster.run(60s);
  ASSERT_TRUE(cluster.at(2).host->replica(GroupId(1))->status().is_quiescent);
  isolate(1);
  cluster.run(3s);
  const auto after = log_time(cluster.at(2).host->replica(GroupId(1))->status().leader.value());
  EXPECT_GE(after, before + 60s);
  EXPECT_LE(after, before + 64s);
}

}  // namespace
}  // namespace host
