// Requests of clients that reach one server only, and not the leader.
#include "tests/core/host/test_cluster.hpp"

namespace host {
namespace {

constexpr ConnectionId kCaller{11};

struct Relay : testing::Test {
  RelayWorld world;

  Relay() { world.elect(1); }

  void ask(std::uint64_t server, std::uint64_t call, lock::Request asked, bool pass_on = true) {
    world.at(server).host->client_frame(kCaller, RelayWorld::request(call, std::move(asked), pass_on),
                                        {.name = "alice"});
  }
  std::vector<lock::Reply> replies(std::uint64_t server, std::uint64_t call) {
    std::vector<lock::Reply> found;
    for (const auto& [to, reply] : world.at(server).replies) {
      if (to == kCaller && reply.call == call) found.push_back(reply.reply);
    }
    return found;
  }
  lock::SessionId open(std::uint64_t server, std::uint64_t call) {
    ask(server, call, lock::Command(lock::OpenSession{lock::Millis(10'000), "test"}));
    world.settle();
    return base::get<lock::SessionOpened>(replies(server, call).at(0)).session;
  }
  std::uint64_t waiting_at(std::uint64_t server) {
    for (const auto& metric : world.at(server).host->node().metrics()) {
      if (metric.name == "lockd_acquires_waiting") return metric.value;
    }
    ADD_FAILURE() << "no such figure";
    return 0;
  }
  static lock::Command acquire(lock::SessionId session) {
    return lock::Sequenced{session, lock::Sequence(1), lock::Sequence(0),
                           lock::Acquire{{{"a"}}, true, std::nullopt, ""}};
  }
};

TEST_F(Relay, AFollowerAsksTheLeaderForAClientThatWantsIt) {
  const auto first = open(2, 1), second = open(3, 1);
  ask(2, 2, acquire(first));
  world.settle();
  ASSERT_EQ(replies(2, 2).size(), 1u);
  const auto token = base::get<lock::Granted>(replies(2, 2)[0]).token;
  // Who waits hears both that he waits and that he has it.
  ask(3, 2, acquire(second));
  world.settle();
  ASSERT_EQ(replies(3, 2).size(), 1u);
  EXPECT_TRUE(base::holds_alternative<lock::Queued>(replies(3, 2)[0]));
  ask(2, 3,
      lock::Command(lock::Sequenced{first, lock::Sequence(2), lock::Sequence(1), lock::Release{"a", token}}));
  world.run(3s);
  ASSERT_EQ(replies(3, 2).size(), 2u);
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(replies(3, 2)[1]));
}

TEST_F(Relay, WhoDoesNotWantItIsSentToTheLeader) {
  ask(2, 1, lock::Command(lock::OpenSession{lock::Millis(10'000), "test"}), false);
  world.settle();
  EXPECT_EQ(replies(2, 1), (std::vector<lock::Reply>{lock::NotLeader{"a:1"}}));
  EXPECT_EQ(world.relays, 0u);
}

TEST_F(Relay, WhoAsksTravelsAlong) {
  open(2, 1);
  ask(2, 2, lock::Admin(lock::GetMembers{}));
  world.settle();
  EXPECT_TRUE(base::holds_alternative<lock::Members>(replies(2, 2).at(0)));
  const auto sessions = world.at(1).host->node().machine().digest();
  world.run(100ms);
  EXPECT_EQ(world.at(2).host->node().machine().digest(), sessions);
}

// It may have been done: "not leader" would say that it wasn't.
TEST_F(Relay, AFollowerThatHasPassedSomethingOnAndLostTheLeaderDoesNotKnow) {
  const auto session = open(2, 1);
  world.cut = {{1, 2}, {1, 3}, {2, 1}, {3, 1}};
  ask(2, 2, acquire(session));
  world.run(3s);
  EXPECT_EQ(replies(2, 2), (std::vector<lock::Reply>{lock::LeadershipLost{}}));
}

TEST_F(Relay, AnAnswerThatWasLostIsNotWaitedForForEver) {
  const auto session = open(2, 1);
  world.cut_for_relays = {{1, 2}};
  ask(2, 2, acquire(session));
  world.settle();
  world.cut_for_relays.clear();
  world.run(300ms);
  EXPECT_EQ(replies(2, 2), (std::vector<lock::Reply>{lock::LeadershipLost{}}));
  ask(2, 3, acquire(session));
  world.settle();
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(replies(2, 3).at(0))) << "the first answer once more";
}

TEST_F(Relay, WhatComesTwiceIsDoneOnce) {
  const auto session = open(2, 1);
  ask(2, 2, acquire(session));
  const auto again = world.sent;
  world.settle();
  const auto index = world.at(1).host->node().raft().log().last_index();
  world.sent = again;
  world.settle();
  EXPECT_EQ(world.at(1).host->node().raft().log().last_index(), index);
  EXPECT_EQ(replies(2, 2).size(), 1u);
}

TEST_F(Relay, WhoHasGoneWaitsNoMoreAtTheLeaderEither) {
  const auto first = open(3, 1), second = open(2, 1);
  ask(3, 2, acquire(first));
  world.settle();
  ask(2, 2, acquire(second));
  world.settle();
  ASSERT_TRUE(base::holds_alternative<lock::Queued>(replies(2, 2).at(0)));
  world.at(2).host->client_gone(kCaller);
  EXPECT_EQ(waiting_at(1), 1u);
  world.run(6s);
  EXPECT_EQ(waiting_at(1), 0u);
  EXPECT_EQ(world.at(1).host->node().answers_owed(), 0u);
}

TEST_F(Relay, AStrangersWordForAClientCountsForNothing) {
  const auto before = world.at(1).host->node().raft().log().last_index();
  const wire::ClientRequest asked{1, lock::Consistency::linearizable,
                                  lock::Command(lock::OpenSession{lock::Millis(1000), "test"})};
  const wire::RelayMessage message{5, wire::RelayedRequest{1, {.name = "root"}, wire::encode(asked)}};
  EXPECT_TRUE(
      world.at(1)
          .host->peer_frame(NodeId(9), {wire::FrameType::relay, wire::encode(message), base::kLevelNewest})
          .ok());
  world.settle();
  EXPECT_EQ(world.at(1).host->node().raft().log().last_index(), before);
}

}  // namespace
}  // namespace host
