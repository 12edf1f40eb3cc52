#include "net/client/client_driver.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <gtest/gtest.h>
#include <memory>
#include <string>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "net/transport/channel.hpp"
#include "tests/net/little_server.hpp"
#include "tests/net/loopback.hpp"

namespace net {
namespace {

using boost::asio::ip::tcp;
using testing_net::LittleServer;
using namespace std::chrono_literals;

std::vector<lock::Reply> grants(const lock::Request& request) {
  const auto* command = base::get_if<lock::Command>(&request);
  if (!command) return {lock::Health{}};
  if (base::holds_alternative<lock::OpenSession>(*command)) {
    return {lock::SessionOpened{lock::SessionId(1), {{1000}, {16'000}}}};
  }
  if (base::holds_alternative<lock::Sequenced>(*command)) {
    return {lock::Queued{"other", lock::Millis(5), 0},
            lock::Granted{lock::Token(7), {{1000}, {16'000}}, true}};
  }
  return {lock::SessionClosed{}};
}

client::Config config(std::vector<std::string> endpoints) {
  client::Config c;
  c.endpoints = std::move(endpoints);
  c.who = "test";
  return c;
}

const lock::Operation kAcquire = lock::Acquire{{{"a"}}, true, std::nullopt, {}};

struct Outcomes {
  ClientDriver::OnFinished keep() {
    return [this](const client::Finished& f) { all.push_back(f); };
  }
  template <class T>
  bool last_is() const {
    const auto* reply = all.empty() ? nullptr : base::get_if<lock::Reply>(&all.back().outcome);
    return reply && base::holds_alternative<T>(*reply);
  }
  std::vector<client::Finished> all;
};

// Runs the loop until it is so; false where it never gets so.
bool run_until(boost::asio::io_context& io, const std::function<bool()>& so) {
  const auto end = now() + 20s;
  while (!so() && now() < end) io.run_one_for(100ms);
  return so();
}

TEST(ClientDriver, GreetsThenCarriesACallThroughItsQueueToItsOutcome) {
  boost::asio::io_context io;
  LittleServer server(io, grants);
  Outcomes outcomes;
  std::size_t queued = 0;
  ClientDriver driver(io, config({server.endpoint()}));
  const auto before = now();
  driver.begin(kAcquire, 10s, outcomes.keep(), [&](const lock::Queued&) { ++queued; });
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(outcomes.last_is<lock::Granted>());
  EXPECT_EQ(queued, 1u);
  EXPECT_EQ(driver.session(), lock::SessionId(1));
  EXPECT_GT(*driver.session_deadline(), before + 14s);
  EXPECT_EQ(server.frames().front(), wire::FrameType::client_hello);
}

TEST(ClientDriver, PassesOnWhatAWatchIsToldWhileItStands) {
  boost::asio::io_context io;
  const lock::Changes changes{9, {{9, "a", "granted", lock::Token(3), {}, {}, {}, {}}}};
  LittleServer server(io, [&](const lock::Request&) {
    return std::vector<lock::Reply>{lock::Reset{7, {}, false}, changes};
  });
  Outcomes outcomes;
  std::vector<lock::Reply> noticed;
  ClientDriver driver(io, config({server.endpoint()}));
  const auto call = driver.begin(lock::Query(lock::Watch{"a", std::nullopt}), std::nullopt, outcomes.keep(),
                                 {}, lock::Consistency::linearizable,
                                 [&](const lock::Reply& reply) { noticed.push_back(reply); });
  ASSERT_TRUE(run_until(io, [&] { return noticed.size() == 2; }));
  EXPECT_EQ(noticed[0], lock::Reply(lock::Reset{7, {}, false}));
  EXPECT_EQ(noticed[1], lock::Reply(changes));
  EXPECT_TRUE(outcomes.all.empty());
  driver.give_up(call);
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(base::holds_alternative<client::TimedOut>(outcomes.all[0].outcome));
}

TEST(ClientDriver, TellsOnceOfAHoldThatWasEnded) {
  boost::asio::io_context io;
  std::size_t renewals = 0;
  LittleServer server(io, [&](const lock::Request& request) -> std::vector<lock::Reply> {
    const auto* command = base::get_if<lock::Command>(&request);
    if (!command || !base::holds_alternative<lock::KeepAlive>(*command)) return grants(request);
    ++renewals;
    return {lock::KeptAlive{{{1000}, {16'000}}, {{lock::Token(7), "broken"}}}};
  });
  Outcomes outcomes;
  std::vector<std::string> lost;
  auto c = config({server.endpoint()});
  c.session_ttl = lock::Millis(60);
  ClientDriver driver(io, c);
  driver.on_lost([&](lock::Token token, const std::string& why) {
    lost.push_back(std::to_string(token.value) + " " + why);
  });
  driver.begin(kAcquire, 10s, outcomes.keep());
  ASSERT_TRUE(run_until(io, [&] { return renewals == 3; }));
  ASSERT_GE(lost.size(), 2u);
  EXPECT_EQ(lost.front(), "7 broken");
  EXPECT_EQ(lost.back(), "7 broken");
}

TEST(ClientDriver, NeverCallsBackFromWithinBegin) {
  boost::asio::io_context io;
  Outcomes outcomes;
  ClientDriver driver(io, config({testing_net::refusing_endpoint()}));
  driver.begin(client::CloseSession{}, std::nullopt, outcomes.keep());
  EXPECT_TRUE(outcomes.all.empty());
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(outcomes.last_is<lock::SessionClosed>());
}

TEST(ClientDriver, GoesOnToTheNextEndpointPastBadAndDeadOnes) {
  boost::asio::io_context io;
  LittleServer server(io, grants);
  Outcomes outcomes;
  ClientDriver driver(io, config({"no port", testing_net::refusing_endpoint(), server.endpoint()}));
  driver.begin(kAcquire, 10s, outcomes.keep());
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(outcomes.last_is<lock::Granted>());
}

TEST(ClientDriver, ResolvesNames) {
  boost::asio::io_context io;
  LittleServer server(io, grants);
  auto endpoint = server.endpoint();
  endpoint.replace(0, endpoint.find(':'), "localhost");
  Outcomes outcomes;
  ClientDriver driver(io, config({endpoint}));
  driver.begin(lock::Query(lock::GetHealth{}), 10s, outcomes.keep());
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(outcomes.last_is<lock::Health>());
}

TEST(ClientDriver, TimesOutWhereNobodyAnswers) {
  boost::asio::io_context io;
  Outcomes outcomes;
  ClientDriver driver(io, config({testing_net::refusing_endpoint()}));
  driver.begin(kAcquire, 100ms, outcomes.keep());
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(base::holds_alternative<client::TimedOut>(outcomes.all[0].outcome));
}

TEST(ClientDriver, DoesNotTakeAServerThatDoesNotGreetForConnected) {
  boost::asio::io_context io;
  LittleServer mute(io, grants);
  mute.greet(false);
  Outcomes outcomes;
  ClientDriver driver(io, config({mute.endpoint()}));
  driver.begin(kAcquire, 200ms, outcomes.keep());
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(base::holds_alternative<client::TimedOut>(outcomes.all[0].outcome));
  EXPECT_EQ(mute.frames(), std::vector<wire::FrameType>{wire::FrameType::client_hello});
}

TEST(ClientDriver, ReconnectsWhenItsConnectionIsLost) {
  boost::asio::io_context io;
  LittleServer* self = nullptr;
  std::size_t asked = 0;
  LittleServer server(io, [&](const lock::Request&) -> std::vector<lock::Reply> {
    if (++asked > 1) return {lock::Health{}};
    self->drop_all();
    return {};
  });
  self = &server;
  Outcomes outcomes;
  ClientDriver driver(io, config({server.endpoint()}));
  driver.begin(lock::Query(lock::GetHealth{}), 10s, outcomes.keep());
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(outcomes.last_is<lock::Health>());
  EXPECT_EQ(server.accepted(), 2u);
}

TEST(ClientDriver, MayBeDestroyedByItsOwnCallback) {
  boost::asio::io_context io;
  LittleServer server(io, grants);
  auto driver = std::make_unique<ClientDriver>(io, config({server.endpoint()}));
  std::size_t calls = 0;
  const auto destroy = [&](const client::Finished&) {
    ++calls;
    driver.reset();
  };
  driver->begin(lock::Query(lock::GetHealth{}), 10s, destroy);
  driver->begin(lock::Query(lock::GetHealth{}), 10s, destroy);
  ASSERT_TRUE(run_until(io, [&] { return !driver; }));
  io.run_for(50ms);
  EXPECT_EQ(calls, 1u);
}

TEST(ClientDriver, ManyShareOneLoop) {
  boost::asio::io_context io;
  LittleServer server(io, grants);
  Outcomes outcomes;
  std::vector<std::unique_ptr<ClientDriver>> drivers;
  for (int i = 0; i < 64; ++i) {
    drivers.push_back(std::make_unique<ClientDriver>(io, config({server.endpoint()})));
    drivers.back()->begin(kAcquire, 10s, outcomes.keep());
  }
  ASSERT_TRUE(run_until(io, [&] { return outcomes.all.size() == drivers.size(); }));
  EXPECT_TRUE(outcomes.last_is<lock::Granted>());
}

// Serves a cluster that the client must not use. Only the read that goes with the hello may reach it.
std::vector<lock::Reply> expects_only_first_read(const lock::Request& request) {
  EXPECT_TRUE(base::get_if<lock::GetSettings>(base::get_if<lock::Query>(&request)));
  return {lock::Settings{}};
}

TEST(ClientDriver, AsksForNothingWhereItsEndpointsAreOfTwoClusters) {
  boost::asio::io_context io;
  LittleServer one(io, expects_only_first_read), other(io, expects_only_first_read);
  one.belong_to(1, {one.endpoint()});
  other.belong_to(2, {other.endpoint()});
  ClientDriver driver(io, config({one.endpoint(), other.endpoint()}));
  std::string why;
  driver.on_mismatch([&](const std::string& told) { why = told; });
  driver.begin(kAcquire, std::nullopt, [](const client::Finished&) {});
  EXPECT_TRUE(run_until(io, [&] { return !why.empty(); }));
  EXPECT_NE(why.find("belong to 2 clusters"), std::string::npos) << why;
}

// Destroys the driver after the n-th handler, for every n up to the one that reports the mismatch.
TEST(ClientDriver, ReportsNoClusterMismatchAfterItWasDestroyed) {
  bool reported = false;
  for (int handlers = 0; !reported && handlers < 100; ++handlers) {
    boost::asio::io_context io;
    LittleServer one(io, grants), other(io, grants);
    one.belong_to(1, {one.endpoint()});
    other.belong_to(2, {other.endpoint()});
    auto driver = std::make_unique<ClientDriver>(io, config({one.endpoint(), other.endpoint()}));
    driver->on_mismatch([&](const std::string&) {
      EXPECT_NE(driver, nullptr) << "destroyed after " << handlers << " handlers";
      reported = true;
    });
    driver->begin(kAcquire, std::nullopt, [](const client::Finished&) {});
    for (int i = 0; i < handlers; ++i) io.run_one();
    driver.reset();
    io.poll();
  }
  EXPECT_TRUE(reported);
}

TEST(ClientDriver, ClosesAChannelUnusedIfItIsDestroyedBeforeTheHello) {
  boost::asio::io_context io;
  Turn turn(io);
  const auto ends = Channel::open();
  bool is_closed = false;
  ends.server->start(io, turn, {[](const wire::Frame&) { ADD_FAILURE(); }, [&] { is_closed = true; }});
  Security security;
  security.connect_in_process = [&] { return ends.client; };
  ClientDriver(io, config({"this server"}), security).begin(kAcquire, 10s, [](const client::Finished&) {});
  io.poll();
  EXPECT_TRUE(is_closed);
}

TEST(ClientDriver, HoldsRequestsBackWhileTheServerTakesNoneFromItsChannel) {
  boost::asio::io_context io, stalled;
  Turn turn(stalled);
  const auto ends = Channel::open();
  std::size_t received = 0;
  ends.server->start(stalled, turn, {[&](const wire::Frame&) { ++received; }, [] { ADD_FAILURE(); }});
  const wire::ServerHello hello{.cluster = {}, .node = {}, .newest = base::kLevelNewest, .version = "0"};
  ends.server->send(wire::encode_frame(wire::FrameType::server_hello, wire::encode(hello)));
  ends.server->flush();
  Security security;
  security.connect_in_process = [&] { return ends.client; };
  auto patient = config({"this server"});
  patient.first_reply_timeout = patient.reply_timeout = 1h;
  ClientDriver driver(io, patient, security);
  constexpr std::size_t kRequests = 20, kBytes = 512u << 10;
  for (std::size_t i = 0; i < kRequests; ++i)
    driver.begin(lock::Query(lock::GetStatus{std::string(kBytes, 'x')}), {}, [](const client::Finished&) {});
  io.poll();
  EXPECT_GE(ends.client->unread(), Channel::kWindowBytes);
  EXPECT_LE(ends.client->unread(), Channel::kWindowBytes + kBytes);
  EXPECT_TRUE(run_until(io, [&] {
    stalled.restart();
    stalled.poll();
    return received == kRequests;
  }));
}

TEST(ClientDriver, AsksNoOtherServerWhereAllEndpointsAreMembers) {
  boost::asio::io_context io;
  LittleServer one(io, grants), other(io, grants);
  const std::vector<std::string> all = {one.endpoint(), other.endpoint()};
  one.belong_to(1, all);
  other.belong_to(1, all);
  ClientDriver driver(io, config(all));
  Outcomes outcomes;
  driver.begin(kAcquire, std::nullopt, outcomes.keep());
  EXPECT_TRUE(run_until(io, [&] { return outcomes.last_is<lock::Granted>(); }));
  EXPECT_EQ(one.accepted() + other.accepted(), 1u);
}

TEST(ClientDriver, StaysWithTheClusterThatItKnows) {
  boost::asio::io_context io;
  LittleServer one(io, expects_only_first_read), other(io, grants);
  one.belong_to(1, {one.endpoint()});
  other.belong_to(2, {other.endpoint()});
  for (std::uint64_t seed = 0; seed < 4; ++seed) {
    auto known = config({one.endpoint(), other.endpoint()});
    known.cluster = base::ClusterId(2);
    known.seed = seed;
    ClientDriver driver(io, known);
    driver.on_mismatch([](const std::string& why) { ADD_FAILURE() << why; });
    Outcomes outcomes;
    driver.begin(kAcquire, std::nullopt, outcomes.keep());
    EXPECT_TRUE(run_until(io, [&] { return outcomes.last_is<lock::Granted>(); }));
  }
}

TEST(ClientDriver, GivingUpEndsACallThatWaits) {
  boost::asio::io_context io;
  Outcomes outcomes;
  ClientDriver driver(io, config({testing_net::refusing_endpoint()}));
  const auto call = driver.begin(kAcquire, std::nullopt, outcomes.keep());
  driver.give_up(call);
  ASSERT_TRUE(run_until(io, [&] { return !outcomes.all.empty(); }));
  EXPECT_TRUE(base::holds_alternative<client::TimedOut>(outcomes.all[0].outcome));
}

}  // namespace
}  // namespace net
