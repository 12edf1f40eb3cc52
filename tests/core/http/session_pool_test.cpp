// Requests without `Lockd-Session` that share temporary sessions.
#include <gtest/gtest.h>

#include "core/http/routes.hpp"
#include "tests/core/holder/fakes.hpp"

namespace http {
namespace {

using namespace std::chrono_literals;

class SharedSessions : public testing::Test {
 protected:
  struct Connection : Responder {
    void respond(const Response& response) override { statuses.push_back(response.status); }
    void push(std::string_view) override {}
    void end_stream() override {}
    std::vector<unsigned> statuses;
  };

  void send(const char* method, Target target, const Caller& caller = {{}, "here"}) {
    const auto open_driver = [this](const client::Config&) {
      auto driver = std::make_unique<holder::FakeDriver>();
      driver->open_session();
      drivers_.push_back(driver.get());
      return driver;
    };
    Request request;
    request.method = method;
    serve(std::make_shared<Exchange>(loop_, pool_, open_driver, connection_, request, std::move(target),
                                     caller),
          api_routes());
  }
  void acquire(const Caller& caller = {{}, "here"}) { send("POST", {"/v1/locks/a", {}}, caller); }
  void release(int token) { send("DELETE", {"/v1/locks/a", {{"token", std::to_string(token)}}}); }
  void grant(std::size_t driver, std::uint64_t token) {
    const lock::Granted granted{.token = lock::Token(token), .lease = {}};
    drivers_.at(driver)->finish<lock::Acquire>(lock::Reply(granted), loop_.now() + 60s);
  }
  void wait_for_provisional_grant() {
    send("POST", {"/v1/locks/a", {{"wait", "1m"}}});
    const lock::Granted granted{.token = lock::Token(1), .lease = {}, .is_provisional = true};
    EXPECT_EQ(drivers_.at(0)->finish<lock::Acquire>(lock::Reply(granted), loop_.now() + 60s).provisional,
              lock::Provisional::after_wait);
  }
  bool is_closing(std::size_t driver) { return drivers_.at(driver)->find<client::CloseSession>() != nullptr; }

  holder::FakeLoop loop_;
  SessionPool pool_{loop_};
  std::shared_ptr<Connection> connection_ = std::make_shared<Connection>();
  std::vector<holder::FakeDriver*> drivers_;  // in the order of opening
};

TEST_F(SharedSessions, TwoSessionsServeAnyNumberOfPairs) {
  for (int token = 1; token <= 5; ++token) {
    const std::size_t holder = token % 2 == 1 ? 0 : 1;
    acquire();
    grant(holder, static_cast<std::uint64_t>(token));
    release(token);
    drivers_.at(1 - holder)->reply<lock::Release>(lock::Released{true});
    loop_.pass(200ms);
  }
  EXPECT_EQ(drivers_.size(), 2u);
  EXPECT_EQ(connection_->statuses, std::vector(10, 200u));
  EXPECT_FALSE(is_closing(0) || is_closing(1));
  loop_.pass(50ms);
  ASSERT_TRUE(is_closing(0) && is_closing(1));
  for (auto* driver : drivers_) driver->reply<client::CloseSession>(lock::SessionClosed{});
  loop_.pass(0ms);
  EXPECT_TRUE(pool_.empty());
}

TEST_F(SharedSessions, ASessionIsNotUsedWhileItsHoldMayExist) {
  acquire();
  grant(0, 1);
  release(1);
  drivers_.at(1)->finish<lock::Release>(client::Unknown{});
  EXPECT_TRUE(is_closing(1));
  acquire();
  drivers_.at(2)->reply<lock::Acquire>(lock::Held{});
  EXPECT_EQ(connection_->statuses.back(), 409u);
}

TEST_F(SharedSessions, AGrantThatIsConfirmedTooLateIsReleasedBeforeTheResponse) {
  wait_for_provisional_grant();
  loop_.pass(60s);
  auto& driver = *drivers_.at(0);
  for (int renewal = 0; renewal < 2; ++renewal)
    driver.finish<lock::Renew>(lock::Reply(lock::Renewed{}), loop_.now());
  ASSERT_TRUE(connection_->statuses.empty());
  driver.reply<lock::Leave>(lock::Released{});
  EXPECT_EQ(connection_->statuses, std::vector{409u});
  EXPECT_TRUE(is_closing(0));
}

TEST_F(SharedSessions, OtherCallersGetTheirOwnAndTheOldestIsClosed) {
  const Caller callers[] = {{{}, "here"}, {{}, "there"}, {{"ci"}, "here"}, {{"", "key"}, "here"}};
  for (const auto& caller : callers) {
    acquire(caller);
    drivers_.back()->reply<lock::Acquire>(lock::Held{});
  }
  ASSERT_EQ(drivers_.size(), 4u);
  EXPECT_TRUE(is_closing(0) && is_closing(1));
  EXPECT_FALSE(is_closing(2) || is_closing(3));
}

TEST_F(SharedSessions, ARequestIsRepeatedOnceIfTheSessionHasExpired) {
  acquire();
  drivers_.at(0)->reply<lock::Acquire>(lock::Held{});
  acquire();
  drivers_.at(0)->reply<lock::Acquire>(lock::SessionExpired{});
  EXPECT_TRUE(is_closing(0));
  drivers_.at(1)->reply<lock::Acquire>(lock::SessionExpired{});
  EXPECT_EQ(connection_->statuses, (std::vector{409u, 410u}));
}

TEST_F(SharedSessions, AGrantAfterAWaitIsConfirmedBeforeTheResponse) {
  wait_for_provisional_grant();
  EXPECT_TRUE(connection_->statuses.empty());
  EXPECT_TRUE(drivers_.at(0)->finish<lock::Renew>(lock::Reply(lock::Renewed{}), loop_.now() + 60s).entry);
  EXPECT_EQ(connection_->statuses, std::vector{200u});
  EXPECT_FALSE(is_closing(0));
}

TEST_F(SharedSessions, AGrantThatEndsBeforeItsConfirmationIsNotReported) {
  wait_for_provisional_grant();
  drivers_.at(0)->reply<lock::Renew>(lock::NotHeld{});
  drivers_.at(0)->reply<lock::Leave>(lock::NotHeld{});
  EXPECT_EQ(connection_->statuses, std::vector{409u});
}

TEST_F(SharedSessions, AGrantWhoseConfirmationTimesOutIsReleased) {
  wait_for_provisional_grant();
  loop_.pass(10s);
  drivers_.at(0)->finish<lock::Renew>(client::Unknown{});
  ASSERT_NE(drivers_.at(0)->find<lock::Leave>(), nullptr);
  drivers_.at(0)->finish<lock::Leave>(client::Unknown{});
  EXPECT_EQ(connection_->statuses, std::vector{504u});
}

TEST_F(SharedSessions, AnUnconfirmedGrantIsReleasedAgainIfItsSessionEndsFirst) {
  wait_for_provisional_grant();
  loop_.pass(20s);
  auto& driver = *drivers_.at(0);
  driver.finish<lock::Renew>(client::Unknown{});
  driver.reach_another_cluster();
  driver.reply<lock::Leave>(lock::SessionExpired{});
  EXPECT_EQ(driver.reply<lock::Release>(lock::Released{}).token, lock::Token(1));
  EXPECT_EQ(connection_->statuses, std::vector{504u});
}

// Another client has re-acquired the hold with its token, and the release ends only that entry.
TEST_F(SharedSessions, ASessionIsNotUsedIfItsHoldOutlivesARelease) {
  acquire();
  grant(0, 1);
  release(1);
  drivers_.at(1)->reply<lock::Release>(lock::Released{});
  acquire();
  acquire();
  EXPECT_EQ(drivers_.size(), 3u);
  EXPECT_EQ(drivers_.at(0)->find<lock::Acquire>(), nullptr);
}

}  // namespace
}  // namespace http
