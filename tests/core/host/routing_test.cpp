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

// The session's own group would report that it has canceled a request that waits in another one.
TEST_F(RemoteGroup, RefusesToCancelOrLeaveWithoutAName) {
  add_group();
  take("n");
  const auto session = open_near(4, "a");
  begin(4, sequenced(session, 1, lock_of("n")));
  cluster.run(100ms);
  const auto request = [&](std::uint64_t sequence, lock::Operation operation) {
    return reply_to(
        4, lock::Command(lock::Sequenced{session, lock::Sequence(sequence), {}, std::move(operation)}));
  };
  EXPECT_THAT(request(2, lock::Cancel{lock::Sequence(1)}), is_a<lock::Refused>());
  EXPECT_THAT(request(3, lock::Leave{lock::Sequence(1)}), is_a<lock::Refused>());
  EXPECT_THAT(request(4, lock::Cancel{lock::Sequence(1), "n"}), is_a<lock::Cancelled>());
}

TEST_F(RemoteGroup, ServesOnlyTheFirstReadBelowTheBaseline) {
  const auto reply_at = [&](base::Level level, lock::Request body) {
    const wire::ClientRequest request{++calls, lock::Consistency::linearizable, std::move(body)};
    cluster.at(1).host->client_frame(ConnectionId(100 + calls),
                                     {wire::FrameType::request, wire::encode(request, level), level});
    cluster.run(100ms);
    return replies_of(1, calls).at(0);
  };
  const lock::Command open = lock::OpenSession{.ttl = 60s, .who = "old"};
  for (auto level = base::kLevelFirst; level < base::kLevelBaseline; level = level.next()) {
    EXPECT_THAT(reply_at(level, open), is_refused_with("upgrade the client"));
    EXPECT_THAT(reply_at(level, lock::Query(lock::GetStatus{"a"})), is_refused_with("upgrade the client"));
  }
  EXPECT_TRUE(machine(1, 0).sessions().empty());
  EXPECT_THAT(reply_at(base::kLevelFirst, lock::Query(lock::GetSettings{})), is_a<lock::Settings>());
  EXPECT_THAT(reply_at(base::kLevelBaseline, open), is_a<lock::SessionOpened>());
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
