// The first query of a short-lived client is sent together with the hello.
#include "tests/core/client/script.hpp"

namespace client {
namespace {

class FirstQuery : public testing::Test {
 protected:
  static Config short_lived() {
    auto its = config();
    its.is_short_lived = true;
    return its;
  }
  CallId ask(const lock::Query& query) {
    const auto call = s_.ask(query);
    const auto& connect = s_.last.connects.at(0);
    EXPECT_EQ(connect.first_query, query);
    read_ = {s_.link, connect.first_read, query};
    return call;
  }
  void greet() { s_.step(Connected{s_.link, {}, false, lock::SessionId(4)}); }
  void answer(const lock::Reply& reply) { s_.reply(&read_, reply); }

  const lock::Query entries_ = lock::GetEntries{"a", lock::Token(1)};
  Script s_{short_lived()};
  Send read_;
};

TEST_F(FirstQuery, AlsoShowsTheMajorityForAnEarlyRequest) {
  const auto call = ask(entries_);
  greet();
  answer(lock::EntryList{});
  EXPECT_TRUE(s_.replied<lock::EntryList>(call));
  EXPECT_TRUE(s_.sent.empty());
  s_.operate(lock::Release{"a", lock::Token(1)});
  EXPECT_EQ(s_.sent.size(), 2U);
  EXPECT_NE(s_.newest_operation<lock::Release>(), nullptr);
}

TEST_F(FirstQuery, ShowsNoMajorityForALaterRequest) {
  ask(entries_);
  greet();
  answer(lock::EntryList{});
  s_.pass(2s);
  s_.operate(lock::Release{"a", lock::Token(1)});
  EXPECT_EQ(s_.sent.size(), 1U);
  EXPECT_NE(s_.newest_query<lock::GetSettings>(), nullptr);
}

TEST_F(FirstQuery, IsRepeatedIfItsReplyCameDuringTheClusterIdCheck) {
  ask(entries_);
  answer(lock::EntryList{});
  greet();
  EXPECT_TRUE(s_.finished.empty());
  EXPECT_NE(s_.newest_query<lock::GetEntries>(), nullptr);
}

TEST_F(FirstQuery, IsRepeatedIfANewerLevelCouldAddToItsReply) {
  const auto call = ask(lock::GetStatus{"a"});
  greet();
  lock::NameView view;
  view.job.emplace();
  answer(view);
  EXPECT_TRUE(s_.finished.empty());
  s_.reply(s_.newest_query<lock::GetStatus>(), view);
  EXPECT_TRUE(s_.replied<lock::NameView>(call));
}

// The server may have been too old for it.
TEST_F(FirstQuery, WaitsForTheHelloOnTheNextLink) {
  ask(entries_);
  s_.disconnected();
  s_.reconnect();
  EXPECT_NE(s_.newest_query<lock::GetEntries>(), nullptr);
}

TEST_F(FirstQuery, IsNoneWithAFieldAboveTheBaselineLevel) {
  s_.ask(lock::List{.prefix = "", .after = "", .owner = "a"});
  EXPECT_EQ(s_.last.connects.at(0).first_read, 0U);
}

}  // namespace
}  // namespace client
