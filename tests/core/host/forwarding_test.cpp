// Requests of clients that reach one server only, and not the leader.
#include "tests/core/host/test_cluster.hpp"

namespace host {
namespace {

constexpr ConnectionId kCaller{11};

struct Forwarding : testing::Test {
  TestCluster cluster;

  Forwarding() { cluster.elect(1); }

  void send(std::uint64_t server, std::uint64_t call, lock::Request request, bool pass_on = true) {
    cluster.at(server).host->client_frame(kCaller, TestCluster::request(call, std::move(request), pass_on),
                                          {.name = "alice"});
  }
  std::vector<lock::Reply> replies(std::uint64_t server, std::uint64_t call) {
    std::vector<lock::Reply> found;
    for (const auto& [to, reply] : cluster.at(server).replies) {
      if (to == kCaller && reply.call == call) found.push_back(reply.reply);
    }
    return found;
  }
  lock::SessionId open(std::uint64_t server, std::uint64_t call) {
    send(server, call, lock::Command(lock::OpenSession{lock::Millis(10'000), "test"}));
    cluster.settle();
    return base::get<lock::SessionOpened>(replies(server, call).at(0)).session;
  }
  std::uint64_t waiting_at(std::uint64_t server) {
    for (const auto& metric : cluster.at(server).host->node().metrics()) {
      if (metric.name == "lockd_acquires_waiting") return metric.value;
    }
    ADD_FAILURE() << "no such metric";
    return 0;
  }
  static lock::Command acquire(lock::SessionId session) {
    return lock::Sequenced{session, lock::Sequence(1), lock::Sequence(0),
                           lock::Acquire{{{"a"}}, true, std::nullopt, ""}};
  }
};

TEST_F(Forwarding, AFollowerForwardsIfTheClientRequestsIt) {
  const auto first = open(2, 1), second = open(3, 1);
  send(2, 2, acquire(first));
  cluster.settle();
  ASSERT_EQ(replies(2, 2).size(), 1u);
  const auto token = base::get<lock::Granted>(replies(2, 2)[0]).token;
  // A waiting client receives both Queued and Granted.
  send(3, 2, acquire(second));
  cluster.settle();
  ASSERT_EQ(replies(3, 2).size(), 1u);
  EXPECT_TRUE(base::holds_alternative<lock::Queued>(replies(3, 2)[0]));
  send(
      2, 3,
      lock::Command(lock::Sequenced{first, lock::Sequence(2), lock::Sequence(1), lock::Release{"a", token}}));
  cluster.run(3s);
  ASSERT_EQ(replies(3, 2).size(), 2u);
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(replies(3, 2)[1]));
}

TEST_F(Forwarding, AnyOtherClientIsRedirectedToTheLeader) {
  send(2, 1, lock::Command(lock::OpenSession{lock::Millis(10'000), "test"}), false);
  cluster.settle();
  EXPECT_EQ(replies(2, 1), (std::vector<lock::Reply>{lock::NotLeader{"a:1"}}));
  EXPECT_EQ(cluster.relays, 0u);
}

TEST_F(Forwarding, TheCallersIdentityIsForwardedToo) {
  open(2, 1);
  send(2, 2, lock::Admin(lock::GetMembers{}));
  cluster.settle();
  EXPECT_TRUE(base::holds_alternative<lock::Members>(replies(2, 2).at(0)));
  const auto sessions = cluster.at(1).host->node().machine().digest();
  cluster.run(100ms);
  EXPECT_EQ(cluster.at(2).host->node().machine().digest(), sessions);
}

// The request may have been applied, and NotLeader would claim that it was not.
TEST_F(Forwarding, AFollowerThatLosesTheLeaderReportsAnUnknownOutcome) {
  const auto session = open(2, 1);
  cluster.cut = {{1, 2}, {1, 3}, {2, 1}, {3, 1}};
  send(2, 2, acquire(session));
  cluster.run(3s);
  EXPECT_EQ(replies(2, 2), (std::vector<lock::Reply>{lock::LeadershipLost{}}));
}

TEST_F(Forwarding, ALostReplyIsNotAwaitedForever) {
  const auto session = open(2, 1);
  cluster.cut_for_relays = {{1, 2}};
  send(2, 2, acquire(session));
  cluster.settle();
  cluster.cut_for_relays.clear();
  cluster.run(300ms);
  EXPECT_EQ(replies(2, 2), (std::vector<lock::Reply>{lock::LeadershipLost{}}));
  send(2, 3, acquire(session));
  cluster.settle();
  EXPECT_TRUE(base::holds_alternative<lock::Granted>(replies(2, 3).at(0))) << "the first reply is repeated";
}

TEST_F(Forwarding, ADuplicateIsAppliedOnce) {
  const auto session = open(2, 1);
  send(2, 2, acquire(session));
  const auto again = cluster.sent;
  cluster.settle();
  const auto index = cluster.at(1).host->node().raft().log().last_index();
  cluster.sent = again;
  cluster.settle();
  EXPECT_EQ(cluster.at(1).host->node().raft().log().last_index(), index);
  EXPECT_EQ(replies(2, 2).size(), 1u);
}

TEST_F(Forwarding, ADisconnectCancelsTheRequestAtTheLeader) {
  const auto first = open(3, 1), second = open(2, 1);
  send(3, 2, acquire(first));
  cluster.settle();
  send(2, 2, acquire(second));
  cluster.settle();
  ASSERT_TRUE(base::holds_alternative<lock::Queued>(replies(2, 2).at(0)));
  cluster.at(2).host->client_gone(kCaller);
  EXPECT_EQ(waiting_at(1), 1u);
  cluster.run(2s);
  EXPECT_EQ(waiting_at(1), 0u);
  const auto& leader = cluster.at(1).host->node();
  EXPECT_EQ(leader.answers_owed(), 0u);
  EXPECT_EQ(leader.machine().view("a", leader.machine().stamp()).waiters, 0u);
}

TEST_F(Forwarding, TheLeaderCancelsARequestAlsoIfItNeverLearnsOfTheDisconnect) {
  const auto first = open(3, 1), second = open(2, 1);
  send(3, 2, acquire(first));
  cluster.settle();
  send(2, 2, acquire(second));
  cluster.settle();
  cluster.cut_for_relays = {{2, 1}};
  cluster.at(2).host->client_gone(kCaller);
  cluster.run(1s);
  EXPECT_EQ(waiting_at(1), 1u);
  cluster.run(5s);
  EXPECT_EQ(waiting_at(1), 0u);
}

TEST_F(Forwarding, ARequestFromANonMemberIsIgnored) {
  const auto before = cluster.at(1).host->node().raft().log().last_index();
  const wire::ClientRequest request{1, lock::Consistency::linearizable,
                                    lock::Command(lock::OpenSession{lock::Millis(1000), "test"})};
  const wire::RelayMessage message{5, wire::RelayedRequest{1, {.name = "root"}, wire::encode(request)}};
  EXPECT_TRUE(
      cluster.at(1)
          .host->peer_frame(NodeId(9), {wire::FrameType::relay, wire::encode(message), base::kLevelNewest})
          .ok());
  cluster.settle();
  EXPECT_EQ(cluster.at(1).host->node().raft().log().last_index(), before);
}

}  // namespace
}  // namespace host
