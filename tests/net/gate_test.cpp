#include "net/server/gate.hpp"

#include <gtest/gtest.h>

#include "tests/net/support.hpp"

namespace testing_net {
namespace {

class GateShares : public testing::Test {
 protected:
  GateShares() {
    lock::Policy policy;
    EXPECT_TRUE(policy
                    .change({lock::Allow{"root", "*", {lock::Right::administer}},
                             lock::Allow{"greedy", "a", {lock::Right::lock}},
                             lock::Allow{"modest", "b", {lock::Right::lock}},
                             lock::AddKey{"modest", key_, std::chrono::seconds(1), ""}},
                            {})
                    .ok());
    access_.policy->publish(std::make_shared<const lock::Policy>(std::move(policy)), {});
  }

  net::Gate::Pass& enter() {
    return *passes_.emplace_back(
        gate_.enter("a client", {.close = [this](const std::string&) { ++closed_; }}));
  }
  // Returns how many connections of the account are admitted.
  int fill(const std::string& account) {
    int admitted = 0;
    while (admitted < 1'000 && enter().admit({account})) ++admitted;
    passes_.pop_back();
    return admitted;
  }

  const std::string key_ = std::string(32, 'k');
  boost::asio::io_context io_;
  Lines lines_;
  net::Log log_{"lockd", net::Verbosity::events, lines_.sink()};
  net::ServerAccess access_;
  net::Gate gate_{io_, log_, access_, {.admitted_max = 100, .pending_max = 3}};
  std::vector<std::unique_ptr<net::Gate::Pass>> passes_;
  int closed_ = 0;
};

TEST_F(GateShares, LeaveConnectionsForOtherAccounts) {
  EXPECT_EQ(fill(""), 5);
  EXPECT_EQ(fill("greedy"), 85);
  EXPECT_EQ(fill("modest"), 5);
  EXPECT_EQ(fill("root"), 3);
  passes_.clear();
  EXPECT_EQ(fill("greedy"), 90);
}

TEST_F(GateShares, DivideWhatTheOtherPortsHaveLeft) {
  access_.connections->max = 100;
  net::Gate other_port(io_, log_, access_, {.admitted_max = 60, .pending_max = 3});
  std::vector<std::unique_ptr<net::Gate::Pass>> others;
  for (int i = 0; i < 40; ++i)
    ASSERT_TRUE(others.emplace_back(other_port.enter("a client", {}))->admit({"greedy"}));
  EXPECT_EQ(fill("greedy"), 54);
  EXPECT_EQ(fill("modest"), 3);
  others.clear();
  EXPECT_EQ(fill("greedy"), 33);
}

TEST_F(GateShares, ServeUrgentRequestsBeyondTheShare) {
  fill("greedy");
  const auto is_served = [&](const std::string& account, bool is_urgent) {
    bool is_allowed = false;
    enter().authorize({account}, lock::Need::account, is_urgent,
                      [&](const auto& checked) { is_allowed = checked.ok(); });
    return is_allowed;
  };
  EXPECT_FALSE(is_served("greedy", false));
  EXPECT_TRUE(is_served("greedy", true));
  EXPECT_EQ(gate_.admitted(), 90u);
}

TEST_F(GateShares, CloseOnlyTheOldestPendingConnections) {
  ASSERT_TRUE(enter().admit({"modest"}));
  for (int i = 0; i < 10; ++i) enter();
  EXPECT_EQ(closed_, 7);
  EXPECT_EQ(gate_.admitted(), 1u);
  EXPECT_TRUE(passes_.back()->admit({"modest"}));
}

TEST_F(GateShares, LeaveBuffersForOtherAccounts) {
  access_.memory->set_limit(20u << 20);
  std::vector<net::Reservation> reservations;
  const auto buffers = [&](const std::string& account, std::size_t bytes) {
    auto& pass = enter();
    pass.admit({account});
    return reservations.emplace_back(pass.memory()).resize(bytes + net::MemoryShares::kAllowanceBytes);
  };
  EXPECT_FALSE(buffers("", 2u << 20));
  EXPECT_TRUE(buffers("greedy", 17u << 20));
  EXPECT_FALSE(buffers("greedy", 1u << 20));
  EXPECT_TRUE(buffers("greedy", 0));
  EXPECT_TRUE(buffers("modest", 1u << 20));
  reservations.clear();
  EXPECT_EQ(access_.memory->used(), 0u);
}

TEST_F(GateShares, CloseTheConnectionOfAnExpiredKeyButNotOfOneThatIsNotKnownYet) {
  ASSERT_TRUE(enter().admit({.key = key_}));
  ASSERT_TRUE(enter().admit({.key = std::string(32, 'n')}));
  access_.policy->publish(access_.policy->current().policy, lock::LogTime() + std::chrono::seconds(1));
  io_.run();
  EXPECT_EQ(closed_, 1);
  EXPECT_EQ(gate_.admitted(), 1u);
}

TEST_F(GateShares, LimitTheLogLinesOfEachAccount) {
  auto& greedy = enter();
  auto& modest = enter();
  ASSERT_TRUE(greedy.admit({"greedy"}) && modest.admit({"modest"}));
  for (int i = 0; i < 1'000; ++i) greedy.log_refusal("reason " + std::to_string(i));
  for (int i = 0; i < 1'000; ++i) modest.log_refusal("one reason");
  EXPECT_EQ(lines_.count("refused a request from greedy at a client"), 32u);
  EXPECT_EQ(lines_.count("refused a request from modest at a client: one reason"), 1u);
}

}  // namespace
}  // namespace testing_net
