// A leader withdraws a queued request whose client has disconnected.
#include <gtest/gtest.h>

#include "core/api/refusal_class.hpp"
#include "core/wire/codec.hpp"
#include "tests/core/node/servers.hpp"

namespace node_test {
namespace {

// `holder` holds the lock "a". `waiter` and `next` are sessions that may wait for it.
class DisconnectedWaiter : public testing::Test {
 protected:
  DisconnectedWaiter() {
    servers.elect(1);
    servers.run(1s);
    holder = servers.open(1, 60s);
    waiter = servers.open(1, 60s);
    next = servers.open(1, 60s);
    token = base::get<lock::Granted>(servers.ask(1, acquire(holder, 1, "a"))).token;
  }

  static lock::Request first_request(lock::SessionId session, lock::Operation operation) {
    return lock::Command(lock::Sequenced{session, lock::Sequence(1), {}, std::move(operation)});
  }
  Ticket enqueue(const lock::Request& request) {
    const Ticket ticket = servers.submit(1, request);
    servers.settle();
    EXPECT_TRUE(is<lock::Queued>(servers.replies(1, ticket).at(0)));
    return ticket;
  }
  Ticket enqueue(lock::SessionId session) { return enqueue(acquire(session, 1, "a")); }
  void disconnect(Ticket ticket) {
    servers.abandon(1, ticket);
    servers.settle();
  }
  void release_lock() { servers.ask(1, release(holder, 2, "a", token)); }
  bool is_granted(Ticket ticket) { return is<lock::Granted>(servers.replies(1, ticket).back()); }
  lock::NameView status(const std::string& name = "a") {
    return base::get<lock::NameView>(servers.ask(1, lock::Query(lock::GetStatus{name})));
  }

  Servers servers{3};
  lock::SessionId holder, waiter, next;
  lock::Token token;
};

TEST_F(DisconnectedWaiter, LeavesTheQueueWithinTwoSeconds) {
  const Ticket killed = enqueue(waiter), alive = enqueue(next);
  disconnect(killed);
  servers.run(2s);
  EXPECT_EQ(status().waiters, 1u);
  release_lock();
  EXPECT_TRUE(is_granted(alive));
}

TEST_F(DisconnectedWaiter, LeavesAlsoIfItDisconnectedBeforeTheFirstReply) {
  const Ticket ticket = servers.submit(1, acquire(waiter, 1, "a"));
  servers.step(1);
  disconnect(ticket);
  EXPECT_EQ(status().waiters, 1u);
  servers.run(2s);
  EXPECT_EQ(status().waiters, 0u);
}

TEST_F(DisconnectedWaiter, NoLongerBlocksTheOtherNamesOfItsRequest) {
  disconnect(enqueue(first_request(waiter, lock::Acquire{{{"a"}, {"b"}}, true, {}, ""})));
  const Ticket alive = enqueue(acquire(next, 1, "b"));
  EXPECT_EQ(status("b").line.at(0).with, std::vector<std::string>{"a"});
  servers.run(2s);
  EXPECT_TRUE(is_granted(alive));
}

TEST_F(DisconnectedWaiter, KeepsAHoldThatWasGrantedMeanwhile) {
  disconnect(enqueue(waiter));
  release_lock();
  servers.run(5s);
  EXPECT_EQ(status().holder_count, 1u);
  EXPECT_TRUE(is<lock::Granted>(servers.ask(1, acquire(waiter, 1, "a"))));
}

TEST_F(DisconnectedWaiter, KeepsAHoldThatIsGrantedJustBeforeTheWithdrawalIsApplied) {
  enqueue(waiter);
  release_lock();
  EXPECT_TRUE(
      is<lock::NotHeld>(servers.ask(1, lock::Command(lock::WithdrawWaiter{waiter, lock::Sequence(1)}))));
  EXPECT_EQ(status().holder_count, 1u);
}

TEST_F(DisconnectedWaiter, KeepsItsPlaceIfItReconnectsInTime) {
  const Ticket first = enqueue(waiter);
  enqueue(next);
  disconnect(first);
  servers.run(1s);
  const Ticket second = enqueue(waiter);
  servers.run(5s);
  release_lock();
  EXPECT_TRUE(is_granted(second));
}

TEST_F(DisconnectedWaiter, KeepsItsPlaceWhileAnotherConnectionCarriesTheRequest) {
  const Ticket first = enqueue(waiter);
  enqueue(waiter);
  disconnect(first);
  servers.run(5s);
  EXPECT_EQ(status().waiters, 1u);
}

TEST_F(DisconnectedWaiter, GoesToTheEndOfTheQueueIfItReconnectsLate) {
  const Ticket first = enqueue(waiter), other = enqueue(next);
  disconnect(first);
  servers.run(2s);
  const Ticket second = enqueue(waiter);
  release_lock();
  EXPECT_TRUE(is_granted(other));
  servers.ask(1, release(next, 2, "a", status().holders.at(0).token));
  EXPECT_TRUE(is_granted(second));
}

TEST_F(DisconnectedWaiter, HasToRepeatItsRequestIfItReconnectsDuringTheWithdrawal) {
  const Ticket ticket = enqueue(waiter);
  servers.ask(1, lock::Command(lock::WithdrawWaiter{waiter, lock::Sequence(1)}));
  EXPECT_TRUE(is<lock::LeadershipLost>(servers.replies(1, ticket).back()));
}

TEST_F(DisconnectedWaiter, NeverSupersedesARequestThatCameAfterIt) {
  lock::Acquire newest{{{"a"}}, true, {}, ""};
  newest.queueing = lock::Newest{};
  disconnect(enqueue(first_request(waiter, newest)));
  servers.run(2s);
  const Ticket later = enqueue(first_request(next, newest));
  const auto refused = base::get<lock::Refused>(servers.ask(1, first_request(waiter, newest)));
  EXPECT_EQ(refused.code, lock::Code::waiter_disconnected);
  EXPECT_EQ(class_of(refused).run_exit_code, 125) << "124 would mean that a newer request exists";
  release_lock();
  EXPECT_TRUE(is_granted(later));
}

TEST_F(DisconnectedWaiter, GetsTheResultOfAJobWheneverItReturns) {
  for (const lock::Millis keep : {lock::Millis(1s), lock::Millis(60s)}) {
    lock::Once job;
    job.name = "job" + std::to_string(keep.count());
    job.keep = keep;
    const auto runner = servers.open(1, 60s), absent = servers.open(1, 60s);
    const auto run = base::get<lock::Granted>(servers.ask(1, first_request(runner, job)));
    disconnect(enqueue(first_request(absent, job)));
    servers.run(2s);
    EXPECT_EQ(status(job.name).waiters, keep == 1s ? 1u : 0u);
    servers.ask(1, lock::Command(lock::Sequenced{
                       runner, lock::Sequence(2), {}, lock::FinishOnce{job.name, run.token, 0, {}}}));
    servers.run(3s);
    EXPECT_TRUE(is<lock::OnceEnded>(servers.ask(1, first_request(absent, job)))) << job.name;
  }
}

// Its client may need a whole renewal period to find the new leader.
TEST_F(DisconnectedWaiter, IsNotWithdrawnMerelyBecauseTheLeaderHasChanged) {
  enqueue(waiter);
  servers.ask(1, lock::Admin(lock::TransferLeadership{base::NodeId(2)}));
  servers.run(5s);
  ASSERT_TRUE(servers.at(2).node.raft().is_leader());
  EXPECT_EQ(base::get<lock::NameView>(servers.ask(2, lock::Query(lock::GetStatus{"a"}))).waiters, 1u);
}

TEST_F(DisconnectedWaiter, CannotBeWithdrawnByAClient) {
  const wire::ClientRequest request{1, lock::Consistency::linearizable,
                                    lock::Command(lock::WithdrawWaiter{waiter, lock::Sequence(1)})};
  EXPECT_FALSE(wire::decode_request(wire::encode(request)).ok());
}

}  // namespace
}  // namespace node_test
