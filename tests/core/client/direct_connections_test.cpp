// Tests a client whose names belong to groups that other servers lead.
#include <functional>

#include "tests/core/client/script.hpp"

namespace client {
namespace {

// The client's first link is to a:1, and b:1 leads the names from "m" on.
struct ClientDirectConnection : testing::Test {
  static Config led_by_a() {
    auto settings = config();
    settings.leader = "a:1";
    return settings;
  }

  ClientDirectConnection() {
    sent_operation(s, set_status("a"));
    s.reply(&s.sent.back(), lock::StatusSet{});
    first = s.link;
  }

  // Returns the link that carries the operation.
  LinkId send(lock::Operation operation) {
    s.operate(std::move(operation));
    return s.sent.back().link;
  }
  LinkId round_trip(const std::string& name, std::optional<lock::Location> location = {}) {
    const LinkId link = send(set_status(name));
    s.step(Received{link, s.sent.back().call, lock::StatusSet{}, std::move(location)});
    return link;
  }
  void send_forwarded(int count) {
    for (int i = 0; i < count; ++i) EXPECT_EQ(round_trip("n", lock::Location{{"m", ""}, "b:1", 1}), first);
  }
  LinkId open() {
    send_forwarded(4);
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

TEST_F(ClientDirectConnection, IsOpenedAfterSomeForwardedRequestsAndCarriesTheNamesOfItsServer) {
  send_forwarded(3);
  EXPECT_EQ(s.connects, 1u);
  send_forwarded(1);
  EXPECT_EQ(s.endpoint, "b:1");
  EXPECT_EQ(round_trip("n"), first) << "nothing waits for a connection";
  s.connected();
  EXPECT_EQ(round_trip("z"), s.link);
  EXPECT_EQ(round_trip("b"), first);
  s.ask(lock::GetStatus{"n"});
  EXPECT_EQ(s.sent.back().link, s.link);
  s.ask(lock::Watch{"n", {}});
  EXPECT_EQ(s.sent.back().link, first);
  s.step(Begin{CallId(1'000), lock::Query(lock::GetStatus{"n"}), {}, lock::Consistency::stale});
  EXPECT_EQ(s.sent.back().link, first);
}

TEST_F(ClientDirectConnection, LetsNoRequestOvertakeAnotherOfTheSameName) {
  send_forwarded(4);
  EXPECT_EQ(send(set_status("n")), first);
  s.connected();
  EXPECT_EQ(send(set_status("n")), first);
  EXPECT_EQ(send(acquire_all({"o", "n"})), first);
  EXPECT_EQ(send(set_status("p")), s.link);
}

TEST_F(ClientDirectConnection, IsLeftWhereItsServerCorrectsTheMap) {
  const auto direct = open();
  EXPECT_EQ(round_trip("n", lock::Location{{"m", ""}, "a:1", 2}), direct);
  EXPECT_EQ(round_trip("n"), first);
}

TEST_F(ClientDirectConnection, ThatFailsLeavesItsRequestsToTheFirstLink) {
  const std::function<void(const Send&)> failures[] = {
      [&](const Send& sent) { s.step(Disconnected{sent.link}); },
      [&](const Send& sent) { s.reply(&sent, lock::NotLeader{"c:1"}); },
      [&](const Send& sent) { s.reply(&sent, lock::LeadershipLost{}); },
      [&](const Send&) { s.pass(config().reply_timeout); }};
  for (const auto& fail : failures) {
    const auto direct = open();
    ASSERT_EQ(send(set_status("n")), direct);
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
    send_forwarded(1);
    if (s.connects > connects) s.disconnected();
    s.pass(10ms);
  }
  EXPECT_EQ(s.connects, 1u + 4u);
}

TEST_F(ClientDirectConnection, IsProbedWhileARequestWaitsThere) {
  const auto direct = open();
  send(acquire("n"));
  s.reply(&s.sent.back(), lock::Queued{});
  pass_and_renew(5s);
  ASSERT_TRUE(s.newest_query<lock::GetHealth>());
  EXPECT_EQ(s.newest_query<lock::GetHealth>()->link, direct);
  s.pass(config().reply_timeout);
  EXPECT_EQ(s.newest_operation<lock::Acquire>()->link, first);
}

TEST_F(ClientDirectConnection, IsClosedWhenIdle) {
  const auto direct = open();
  pass_and_renew(5s);
  s.pass(5s);
  ASSERT_EQ(s.last.closes.size(), 1u);
  EXPECT_EQ(s.last.closes[0].link, direct);
}

TEST_F(ClientDirectConnection, ToAnotherClusterOrAFullServerIsNotUsed) {
  for (const bool is_full : {false, true}) {
    send_forwarded(4);
    s.step(Connected{s.link, base::ClusterId(is_full ? 0 : 9), is_full});
    EXPECT_EQ(s.last.closes.size(), 1u);
    EXPECT_EQ(round_trip("n"), first);
    s.pass(1s);
  }
}

TEST(ClientWithAMap, BeginsAtTheServerOfItsFirstName) {
  auto settings = ClientDirectConnection::led_by_a();
  settings.locations = {{{"m", ""}, "c:1"}};
  for (const auto& [name, server] : {std::pair("n", "c:1"), std::pair("b", "a:1")}) {
    Script s(settings);
    s.operate(acquire(name));
    EXPECT_EQ(s.endpoint, server);
    s.disconnected();
    EXPECT_EQ(s.client.locations().empty(), name[0] == 'n') << "what has failed is forgotten";
  }
}

TEST(ClientWithOneEndpoint, OpensNoDirectConnection) {
  auto settings = config();
  settings.endpoints = {"a:1"};
  Script s(settings);
  for (int i = 0; i < 10; ++i) {
    sent_operation(s, set_status("n"));
    s.step(Received{s.link, s.sent.back().call, lock::StatusSet{}, lock::Location{{"m", ""}, "b:1", 1}});
  }
  EXPECT_EQ(s.connects, 1u);
}

TEST(ClientWatchOfSeveralGroups, ResumesAtItsPositionInEach) {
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
