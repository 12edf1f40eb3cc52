// A client keeps a silent link of its session open, and returns to it if it replies first.
#include "tests/core/client/script.hpp"

namespace client {
namespace {

class SlowLink : public testing::Test {
 protected:
  // The renewal has had no reply in time, and the client is connecting to another server.
  SlowLink() {
    script_.begin(RenewSession{});
    script_.connected();
    script_.open_session();
    script_.pass(5s);
    renewal_ = *script_.newest<lock::KeepAlive>();
    deadline_ = script_.client.session_deadline().value();
    script_.pass(config().reply_timeout);
  }
  std::vector<LinkId> closed() const {
    std::vector<LinkId> links;
    for (const auto& close : script_.last.closes) links.push_back(close.link);
    return links;
  }

  Script script_;
  Send renewal_;
  Instant deadline_;
};

TEST_F(SlowLink, RenewsTheSessionIfItRepliesBeforeAnotherServer) {
  ASSERT_NE(script_.link, renewal_.link);
  EXPECT_TRUE(closed().empty());
  script_.reply(&renewal_, lock::KeptAlive{lease(6000, 21'000)});
  EXPECT_EQ(script_.client.session_deadline(), deadline_ + 5s);
  EXPECT_EQ(closed(), std::vector{script_.link});
  script_.operate(set_status());
  EXPECT_EQ(script_.sent.back().link, renewal_.link);
}

TEST_F(SlowLink, IsClosedOnceAnotherServerHasRenewedTheSession) {
  script_.connected();
  script_.reply(script_.newest<lock::KeepAlive>(), lock::KeptAlive{lease(6000, 21'000)});
  EXPECT_EQ(closed(), std::vector{renewal_.link});
}

TEST_F(SlowLink, IsClosedIfItsServerHasLostTheLead) {
  script_.reply(&renewal_, lock::LeadershipLost{});
  EXPECT_EQ(closed(), std::vector{renewal_.link});
  EXPECT_EQ(script_.client.session_deadline(), deadline_);
}

}  // namespace
}  // namespace client
