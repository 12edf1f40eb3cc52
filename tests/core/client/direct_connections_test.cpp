// A client whose names live in groups that other servers lead.
#include <functional>

#include "tests/core/client/script.hpp"

namespace client {
namespace {

// Its first link is to a:1. Names from "m" on are led by b:1.
struct ClientDirectConnection : testing::Test {
  static Config led_by_a() {
    auto its = config();
    its.leader = "a:1";
    return its;
  }

  ClientDirectConnection() {
    sent_operation(s, set_status("a"));
    s.reply(&s.sent.back(), lock::StatusSet{});
    first = s.link;
  }

  // Over which link it goes.
  LinkId send(lock::Operation operation) {
    s.operate(std::move(operation));
    return s.sent.back().link;
  }
  LinkId ask_and_answer(const std::string& name, std::optional<lock::Location> location = {}) {
    const LinkId link = send(set_status(name));
    s.step(Received{link, s.sent.back().call, lock::StatusSet{}, std::move(location)});
    return link;
  }
  void take_detours(int count) {
    for (int i = 0; i < count; ++i)
      EXPECT_EQ(ask_and_answer("n", lock::Location{{"m", ""}, "b:1", 1}), first);
  }
  LinkId open() {
    take_detours(4);
    s.connected();
    return s.link;
  }
  void pass_and_renew(Duration time) {
    s.pass(time);
    s.reply(s.newest<lock::KeepAlive>(), lock::KeptAlive{lease(2000, 17'000)});
  }

  Script s{led_by_a()};
  LinkId first;
};

TEST_F(ClientDirectConnection, IsOpenedAfterSomeDetoursAndCarriesTheNamesOfItsServer) {
  take_detours(3);
  EXPECT_EQ(s.connects, 1u);
  take_detours(1);
  EXPECT_EQ(s.endpoint, "b:1");
  EXPECT_EQ(ask_and_answer("n"), first) << "nothing waits for a connection";
  s.connected();
  EXPECT_EQ(ask_and_answer("z"), s.link);
  EXPECT_EQ(ask_and_answer("b"), first);
  s.ask(lock::GetStatus{"n"});
  EXPECT_EQ(s.sent.back().link, s.link);
  s.ask(lock::Watch{"n", {}});
  EXPECT_EQ(s.sent.back().link, first);
  s.step(Begin{CallId(1'000), lock::Query(lock::GetStatus{"n"}), {}, lock::Consistency::stale});
  EXPECT_EQ(s.sent.back().link, first);
}

TEST_F(ClientDirectConnection, LetsNoRequestOvertakeAnotherOfTheSameName) {
  take_detours(4);
  EXPECT_EQ(send(set_status("n")), first);
  s.connected();
  EXPECT_EQ(send(set_status("n")), first);
  EXPECT_EQ(send(acquire_all({"o", "n"})), first);
  EXPECT_EQ(send(set_status("p")), s.link);
}

TEST_F(ClientDirectConnection, IsLeftWhereItsServerCorrectsTheMap) {
  const auto shortcut = open();
  EXPECT_EQ(ask_and_answer("n", lock::Location{{"m", ""}, "a:1", 2}), shortcut);
  EXPECT_EQ(ask_and_answer("n"), first);
}

TEST_F(ClientDirectConnection, ThatFailsLeavesItsRequestsToTheFirstLink) {
  const std::function<void(const Send&)> failures[] = {
      [&](const Send& sent) { s.step(Disconnected{sent.link}); },
      [&](const Send& sent) { s.reply(&sent, lock::NotLeader{"c:1"}); },
      [&](const Send& sent) { s.reply(&sent, lock::LeadershipLost{}); },
      [&](const Send&) { s.pass(config().reply_timeout); }};
  for (const auto& fail : failures) {
    const auto shortcut = open();
    ASSERT_EQ(send(set_status("n")), shortcut);
    const auto lost = s.sent.back();
    fail(lost);
    const auto again = s.sent.back();
    EXPECT_EQ(again.link, first);
    EXPECT_EQ(again.request, lost.request);
    EXPECT_TRUE(s.client.locations().empty());
    s.reply(&again, lock::StatusSet{});
    EXPECT_TRUE(s.replied<lock::StatusSet>(s.last_call));
    pass_and_renew(5s);
  }
}

TEST_F(ClientDirectConnection, ThatCannotBeConnectedIsTriedMoreAndMoreRarely) {
  for (int i = 0; i < 300; ++i) {
    const auto connects = s.connects;
    take_detours(1);
    if (s.connects > connects) s.disconnected();
    s.pass(10ms);
  }
  EXPECT_EQ(s.connects, 1u + 4u);
}

TEST_F(ClientDirectConnection, IsProbedWhileARequestWaitsThere) {
  const auto shortcut = open();
  send(acquire("n"));
  s.reply(&s.sent.back(), lock::Queued{});
  pass_and_renew(5s);
  ASSERT_TRUE(s.newest_query<lock::GetHealth>());
  EXPECT_EQ(s.newest_query<lock::GetHealth>()->link, shortcut);
  s.pass(config().reply_timeout);
  EXPECT_EQ(s.newest_operation<lock::Acquire>()->link, first);
}

TEST_F(ClientDirectConnection, IsClosedWhenNobodyUsesIt) {
  const auto shortcut = open();
  pass_and_renew(5s);
  s.pass(5s);
  ASSERT_EQ(s.last.closes.size(), 1u);
  EXPECT_EQ(s.last.closes[0].link, shortcut);
}

TEST_F(ClientDirectConnection, ToAnotherClusterOrAFullServerIsNotUsed) {
  for (const bool is_full : {false, true}) {
    take_detours(4);
    s.step(Connected{s.link, base::ClusterId(is_full ? 0 : 9), is_full});
    EXPECT_EQ(s.last.closes.size(), 1u);
    EXPECT_EQ(ask_and_answer("n"), first);
    s.pass(1s);
  }
}

TEST(ClientWithAMap, BeginsAtTheServerOfItsFirstName) {
  auto its = ClientDirectConnection::led_by_a();
  its.locations = {{{"m", ""}, "c:1"}};
  for (const auto& [name, server] : {std::pair("n", "c:1"), std::pair("b", "a:1")}) {
    Script s(its);
    s.operate(acquire(name));
    EXPECT_EQ(s.endpoint, server);
    s.disconnected();
    EXPECT_EQ(s.client.locations().empty(), name[0] == 'n') << "what has failed is forgotten";
  }
}

TEST(ClientWithOneEndpoint, OpensNoShortcut) {
  auto its = config();
  its.endpoints = {"a:1"};
  Script s(its);
  for (int i = 0; i < 10; ++i) {
    sent_operation(s, set_status("n"));
    s.step(Received{s.link, s.sent.back().call, lock::StatusSet{}, lock::Location{{"m", ""}, "b:1", 1}});
  }
  EXPECT_EQ(s.connects, 1u);
}

TEST(ClientWatchOfSeveralGroups, GoesOnFromWhereItWasInEach) {
  const base::GroupId one(1), two(2);
  Script s;
  s.ask(lock::Watch{"", {}});
  s.connected();
  s.reply(&s.sent.back(), lock::Reset{.through = 30, .names = {}, .positions = {{one, 10}, {two, 20}}});
  s.reply(&s.sent.back(), lock::Changes{35, {{}}, {{two, 25}}});
  s.disconnected();
  s.connected();
  const lock::Watch again{"", 35, {{one, 10}, {two, 25}}};
  EXPECT_EQ(*Script::as_query<lock::Watch>(s.sent.back()), again);
}

}  // namespace
}  // namespace client
