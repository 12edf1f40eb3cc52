// Requests that reach a server which doesn't have their group.
#include <gmock/gmock.h>

#include "core/host/answers.hpp"
#include "tests/core/host/relay_world.hpp"

namespace host {
namespace {

// Five servers. Names from "m" on live in group 1, on servers 1 to 3; server 1 leads both groups.
struct GroupElsewhere : testing::Test {
  RelayWorld world{5};
  std::uint64_t calls = 0;

  GroupElsewhere() {
    world.elect(1);
    answer(1, lock::Admin(lock::ChangeMap{lock::Steer{.is_manual = true, .replicas = 3}}));
  }
  void add_group() {
    answer(1, lock::Admin(lock::AddGroup{}));
    answer(1,
           lock::Admin(lock::ChangeMap{lock::PlaceReplicas{GroupId(1), {NodeId(1), NodeId(2), NodeId(3)}}}));
    world.run(3s);
    answer(1, lock::Admin(lock::TransferLeadership{NodeId(1), GroupId(1)}));
    answer(1, lock::Admin(lock::MoveNames{{"m", ""}, GroupId(1)}));
    world.run(200ms);
  }

  // Each on a connection of its own.
  std::uint64_t begin(std::uint64_t server, lock::Request request) {
    ++calls;
    world.at(server).host->client_frame(ConnectionId(100 + calls),
                                        RelayWorld::request(calls, std::move(request), true));
    return calls;
  }
  std::vector<lock::Reply> told(std::uint64_t server, std::uint64_t call) {
    std::vector<lock::Reply> found;
    for (const auto& [to, reply] : world.at(server).replies) {
      if (to == ConnectionId(100 + call)) found.push_back(reply.reply);
    }
    return found;
  }
  lock::Reply answer(std::uint64_t server, lock::Request request) {
    const auto call = begin(server, std::move(request));
    for (int i = 0; i < 500 && told(server, call).empty(); ++i) world.run(10ms);
    return told(server, call).at(0);
  }
  lock::SessionId open_near(std::uint64_t server, const std::string& name) {
    const lock::OpenSession open{.ttl = lock::Millis(60'000), .who = "test", .near = name};
    return std::get<lock::SessionOpened>(answer(server, lock::Command(open))).session;
  }
  static lock::Command asks(lock::SessionId session, std::uint64_t sequence, lock::Operation operation) {
    return lock::Sequenced{session, lock::Sequence(sequence), lock::Sequence(sequence - 1),
                           std::move(operation)};
  }
  static lock::Acquire lock_of(const std::string& name) { return {{{name}}, true, std::nullopt, ""}; }
};

TEST_F(GroupElsewhere, IsAskedByAServerThatHasNoReplicaOfIt) {
  add_group();
  EXPECT_EQ(world.at(4).host->replica(GroupId(1)), nullptr);
  const auto session = open_near(4, "n");
  EXPECT_EQ(lock::home_of(session), GroupId(1));
  EXPECT_TRUE(std::holds_alternative<lock::Granted>(answer(4, asks(session, 1, lock_of("n")))));
  EXPECT_EQ(std::get<lock::NameView>(answer(5, lock::Query(lock::GetStatus{"n"}))).holder_count, 1u);
  EXPECT_EQ(std::get<lock::Listing>(answer(5, lock::Query(lock::List{}))).names.size(), 1u);
}

TEST_F(GroupElsewhere, IsFoundAgainWhenItsLeaderIsCutOff) {
  add_group();
  answer(1, lock::Admin(lock::TransferLeadership{NodeId(2), GroupId(1)}));
  const auto session = open_near(4, "n");
  for (const std::uint64_t other : {1, 3, 4, 5}) world.cut.insert({{2, other}, {other, 2}});
  EXPECT_EQ(answer(4, asks(session, 1, lock_of("n"))), lock::Reply(lock::LeadershipLost{}));
  EXPECT_TRUE(std::holds_alternative<lock::Granted>(answer(4, asks(session, 1, lock_of("n")))));
}

// As a client of 83c91c0 leaves.
TEST_F(GroupElsewhere, IsFoundForARequestThatNamesNoName) {
  add_group();
  const auto session = open_near(4, "a");
  ASSERT_TRUE(std::holds_alternative<lock::Granted>(answer(4, asks(session, 1, lock_of("n")))));
  EXPECT_TRUE(
      std::holds_alternative<lock::Released>(answer(5, asks(session, 2, lock::Leave{lock::Sequence(1)}))));
}

TEST_F(GroupElsewhere, HasItsSessionsRenewedByAServerThatHasNotHeardOfIt) {
  world.is_lost = [](NodeId to, const std::string& frame) {
    if (to != NodeId(5) || wire::type_of_frame(frame) != wire::FrameType::peer) return false;
    const auto message = wire::decode_message(std::string_view(frame).substr(wire::kHeaderBytes));
    return std::holds_alternative<raft::Append>(message.value());
  };
  add_group();
  const auto call = begin(5, lock::Command(lock::KeepAlive{open_near(4, "n")}));
  world.run(100ms);
  ASSERT_TRUE(world.at(5).host->node().machine().map().groups.empty());
  world.is_lost = {};
  world.run(1s);
  EXPECT_TRUE(std::holds_alternative<lock::KeptAlive>(told(5, call).at(0)));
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
  // The new group has no leader at first: the watch is told to ask again, and doesn't stand on without it.
  EXPECT_THAT(told(4, watch), testing::ElementsAre(testing::VariantWith<lock::Reset>(testing::_),
                                                   testing::VariantWith<lock::NotLeader>(testing::_)));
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
  EXPECT_EQ(std::get<lock::Listing>(answer(4, lock::Query(lock::List{}))).names.size(), 1u);
}

TEST_F(GroupElsewhere, TakesNoPlaceInItsLogFromAWatchThatGoesOn) {
  add_group();
  answer(1, asks(open_near(1, "n"), 1, lock_of("n")));
  for (const char* name : {"a", "n"})
    EXPECT_TRUE(std::holds_alternative<lock::Reset>(answer(1, lock::Query(lock::Watch{name, 2})))) << name;
}

TEST_F(GroupElsewhere, IsNotSaidToGetNamesThatCannotMove) {
  add_group();
  const auto entries = [&] {
    return std::get<lock::AuditTrail>(answer(1, lock::Query(lock::GetAudit{}))).entries.size();
  };
  const auto before = entries();
  EXPECT_TRUE(std::holds_alternative<lock::Refused>(
      answer(1, lock::Admin(lock::MoveNames{{"kv:a", ""}, GroupId(1)}))));
  EXPECT_EQ(entries(), before);
}

TEST_F(GroupElsewhere, IsNotPlacedOnFewerServersThanIsSet) {
  add_group();
  const lock::PlaceReplicas place{GroupId(1), {NodeId(1), NodeId(2)}};
  EXPECT_TRUE(std::holds_alternative<lock::Refused>(answer(1, lock::Admin(lock::ChangeMap{place}))));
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
  const auto reset = std::get<lock::Reset>(answer(4, lock::Query(lock::Watch{"", {}})));
  EXPECT_TRUE(reset.more);
  EXPECT_EQ(reset.names.size(), 17u);
}

TEST(AnAnswer, ThatFitsNoFrameBecomesARefusal) {
  lock::Listing listing;
  listing.covers.assign(20'000, {std::string(256, 'a'), std::string(256, 'b')});
  const auto told = wire::decode_reply(encode_answer({7, listing}, base::kLevelNewest)).value();
  EXPECT_EQ(told.call, 7u);
  EXPECT_TRUE(std::holds_alternative<lock::Refused>(told.reply));
}

TEST_F(GroupElsewhere, LeavesAServerBeforeThatIsRemoved) {
  add_group();
  EXPECT_EQ(answer(1, lock::Admin(lock::ChangeMembers{{}, {NodeId(3)}, {}})),
            lock::Reply(lock::MembersChanged{}));
  const auto groups = std::get<lock::Groups>(answer(5, lock::Query(lock::GetGroups{})));
  EXPECT_THAT(groups.groups.at(1).servers, testing::ElementsAre(NodeId(1), NodeId(2), NodeId(4)));
  EXPECT_EQ(world.at(3).host->replica(GroupId(1)), nullptr);
}

}  // namespace
}  // namespace host
