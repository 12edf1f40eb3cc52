#include "net/transport/dial.hpp"

#include <cstring>
#include <fstream>
#include <gtest/gtest.h>
#include <list>
#include <optional>

#include "net/client/client_driver.hpp"
#include "net/peers/peer_transport.hpp"
#include "net/tls/credential_source.hpp"
#include "tests/net/name_server.hpp"
#include "tests/net/support.hpp"
#include "tests/net/test_ca.hpp"

namespace net {
namespace {

using boost::asio::ip::tcp;
using testing_net::NameServer;
using namespace std::chrono_literals;

// No test waits for these timeouts to expire.
constexpr Dial::Timeouts kLongTimeouts{.lookup = testing_net::kPatience, .address = testing_net::kPatience};

// Returns one of three addresses that no other test program uses. Number 0 is the name server's.
std::string own_address(unsigned number) {
  const auto address = boost::asio::ip::make_address_v4(testing_net::own_loopback_address()).to_uint();
  return boost::asio::ip::address_v4(address + (number << 22)).to_string();
}

// Accepts connections up to the listen backlog.
class Listener {
 public:
  explicit Listener(boost::asio::io_context& io, const std::string& address, std::uint16_t port = 0)
      : acceptor_(io, {boost::asio::ip::make_address(address), port}) {}
  std::uint16_t port() const { return acceptor_.local_endpoint().port(); }

 private:
  tcp::acceptor acceptor_;
};

// An address that neither accepts nor refuses, because the kernel drops connections when the backlog is full.
class DeadAddress {
 public:
  DeadAddress(boost::asio::io_context& io, const std::string& address, std::uint16_t port) : acceptor_(io) {
    const tcp::endpoint endpoint(boost::asio::ip::make_address(address), port);
    acceptor_.open(endpoint.protocol());
    acceptor_.bind(endpoint);
    acceptor_.listen(0);
    fillers_.emplace_back(io).connect(endpoint);
    for (int i = 0; i < 3; ++i) fillers_.emplace_back(io).async_connect(endpoint, [](const auto&) {});
  }

 private:
  tcp::acceptor acceptor_;
  std::list<tcp::socket> fillers_;
};

class Names : public testing::Test {
 protected:
  Names() : server(io, own_address(0)) { use("nameserver " + own_address(0)); }

  void use(const std::string& resolv_conf) {
    std::ofstream(folder / "resolv.conf") << resolv_conf << "\n";
    NameLookup::of(io).use(
        {.resolv_conf = folder / "resolv.conf", .port = server.port(), .timeout = 100ms, .fresh = 0ms});
  }
  template <class F>
  bool run_until(F condition) {
    const auto end = std::chrono::steady_clock::now() + testing_net::kPatience;
    while (!condition() && std::chrono::steady_clock::now() < end) io.run_one_for(100ms);
    return condition();
  }
  // Returns the result of a lookup, or nullopt if it never finished.
  std::optional<NameLookup::Known> look_up(const std::string& name) {
    auto& lookup = NameLookup::of(io);
    const auto token = lookup.look_up(name, [] {});
    if (!run_until([&] { return !lookup.known(name).in_progress; })) return std::nullopt;
    return lookup.known(name);
  }
  Addresses found(const std::string& name) { return look_up(name).value_or(NameLookup::Known{}).addresses; }
  static std::string address_of(const Socket::endpoint_type& endpoint) {
    tcp::endpoint address;
    std::memcpy(address.data(), endpoint.data(), endpoint.size());
    return address.address().to_string();
  }
  // Returns the address that a Dial connects to, or its error.
  std::string dialled(const std::string& name, std::uint16_t port, Dial::Timeouts timeouts = kLongTimeouts) {
    std::string to;
    Dial dial(io, {name, port}, timeouts, [&](const base::Result<Socket>& result) {
      to = result ? address_of(result->remote_endpoint()) : result.error();
    });
    run_until([&] { return !to.empty(); });
    return to;
  }

  testing_net::TemporaryFolder folder;
  boost::asio::io_context io;
  NameServer server;
};

Addresses addresses(const std::vector<std::string>& texts) {
  Addresses all;
  for (const auto& text : texts) all.push_back(boost::asio::ip::make_address(text));
  return all;
}

TEST_F(Names, HaveAddressesOfBothFamilies) {
  server.set("one.test", {"10.0.0.1", "10.0.0.2", "fd00::1"});
  EXPECT_EQ(found("one.test"), addresses({"fd00::1", "10.0.0.1", "10.0.0.2"}));
}

TEST_F(Names, AreLookedUpInTheHostsFileFirst) {
  EXPECT_FALSE(found("localhost").empty());
  EXPECT_EQ(server.queries("localhost"), 0u);
}

TEST_F(Names, OfLocalhostAreLoopbackWithoutAHostsFile) {
  EXPECT_EQ(found("unheard-of.localhost"), addresses({"::1", "127.0.0.1"}));
  EXPECT_EQ(server.queries("unheard-of.localhost"), 0u);
}

TEST_F(Names, ThatDoNotExistSaySo) {
  const auto known = look_up("none.test");
  ASSERT_TRUE(known);
  EXPECT_TRUE(known->addresses.empty());
  EXPECT_FALSE(known->why.empty());
}

TEST_F(Names, AreFoundByTheSecondServerWhenTheFirstSaysNothing) {
  const boost::asio::ip::udp::socket silent(io,
                                            {boost::asio::ip::make_address(own_address(1)), server.port()});
  use("nameserver " + own_address(1) + "\nnameserver " + own_address(0));
  server.set("one.test", {"10.0.0.1"});
  EXPECT_EQ(found("one.test"), addresses({"10.0.0.1"}));
}

TEST_F(Names, WithoutAnAnswerDelayNoOther) {
  server.silence("slow.test");
  server.set("one.test", {"10.0.0.1"});
  auto& lookup = NameLookup::of(io);
  const auto slow = lookup.look_up("slow.test", [] {});
  ASSERT_TRUE(run_until([&] { return server.queries("slow.test") > 0; }));
  EXPECT_EQ(found("one.test"), addresses({"10.0.0.1"}));
}

// See resolv.conf(5). lock.b.test is a different machine.
TEST_F(Names, AreSearchedForInOneDomainAfterTheOther) {
  use("nameserver " + own_address(0) + "\nsearch a.test b.test");
  server.set("lock.a.test", {"10.0.0.1"});
  server.set("lock.b.test", {"10.0.0.2", "fd00::2"});
  server.set("only.b.test", {"10.0.0.3"});
  server.set("whole.test", {"10.0.0.4"});
  EXPECT_EQ(found("lock"), addresses({"10.0.0.1"}));
  EXPECT_EQ(found("only"), addresses({"10.0.0.3"}));
  EXPECT_EQ(found("whole.test"), addresses({"10.0.0.4"}));
  EXPECT_EQ(found("whole.test."), addresses({"10.0.0.4"}));
  EXPECT_EQ(server.queries("whole.test.a.test"), 0u);
}

TEST_F(Names, WithFewerDotsThanNdotsAreSearchedForInTheLastListFirst) {
  use("nameserver " + own_address(0) + "\nsearch a.test\ndomain b.test # c.test\noptions rotate ndots:2");
  server.set("lock.x", {"10.0.0.1"});
  server.set("lock.x.a.test", {"10.0.0.2"});
  server.set("lock.x.b.test", {"10.0.0.3"});
  server.set("only.x", {"10.0.0.4"});
  EXPECT_EQ(found("lock.x"), addresses({"10.0.0.3"}));
  EXPECT_EQ(found("only.x"), addresses({"10.0.0.4"}));
}

TEST_F(Names, AreSearchedForBeyondADomainThatFails) {
  use("nameserver " + own_address(0) + "\nsearch a.test b.test");
  server.fail("lock.a.test");
  server.set("lock.b.test", {"10.0.0.2"});
  EXPECT_EQ(found("lock"), addresses({"10.0.0.2"}));
}

TEST_F(Names, AreTakenAsTheyAreWhereTheSearchListIsTheRoot) {
  use("nameserver " + own_address(0) + "\nsearch .");
  server.set("lock", {"10.0.0.1"});
  EXPECT_EQ(found("lock"), addresses({"10.0.0.1"}));
}

TEST_F(Names, MayBeForgottenAtAnyTime) {
  server.silence("slow.test");
  server.set("one.test", {"10.0.0.1"});
  auto& lookup = NameLookup::of(io);
  for (const std::string name : {"slow.test", "one.test"}) {
    std::shared_ptr<const NameLookup::Observer> token;
    token = lookup.look_up(name, [&] { token.reset(); });
    ASSERT_TRUE(run_until([&] { return server.queries(name) > 0; }));
  }
  // The event loop is destroyed here while both lookups are running.
}

TEST_F(Names, OfWhichOneAddressIsDeadAreConnectedToAtTheOther) {
  const Listener living(io, own_address(1));
  const DeadAddress dead(io, own_address(2), living.port());
  const DeadAddress dead_too(io, own_address(0), living.port());
  server.set("one.test", {own_address(2), own_address(0), own_address(1)});
  EXPECT_EQ(dialled("one.test", living.port()), own_address(1));
}

TEST_F(Names, WithADeadIpv6AddressAreConnectedToByIpv4) {
  const Listener living(io, own_address(1));
  std::optional<DeadAddress> dead;
  try {
    dead.emplace(io, "::1", living.port());
  } catch (const boost::system::system_error& error) {
    const auto& code = error.code();
    if (code != boost::asio::error::address_family_not_supported && code != std::errc::address_not_available)
      throw;
    GTEST_SKIP() << "this machine has no IPv6: " << error.what();
  }
  server.set("one.test", {"::1", own_address(1)});
  EXPECT_EQ(dialled("one.test", living.port()), own_address(1));
}

TEST_F(Names, ThatRefuseEverywhereSaySo) {
  server.set("one.test", {own_address(1), own_address(2)});
  EXPECT_EQ(dialled("one.test", 1), "Connection refused");
}

TEST_F(Names, HaveTheirFormerAddressesWhileALookupIsSilent) {
  const Listener living(io, own_address(1));
  server.set("one.test", {own_address(1)});
  ASSERT_EQ(dialled("one.test", living.port()), own_address(1));
  server.silence("one.test");
  EXPECT_EQ(dialled("one.test", living.port()), own_address(1));
}

TEST_F(Names, HaveTheirFormerAddressesWhenALookupFails) {
  const Listener living(io, own_address(1));
  server.set("one.test", {own_address(1)});
  ASSERT_EQ(dialled("one.test", living.port()), own_address(1));
  use("nameserver " + own_address(2));
  EXPECT_EQ(dialled("one.test", living.port()), own_address(1));
}

TEST_F(Names, ThatMoveAreFollowed) {
  const Listener former(io, own_address(1));
  const Listener present(io, own_address(2), former.port());
  server.set("one.test", {own_address(1)});
  ASSERT_EQ(dialled("one.test", former.port()), own_address(1));
  server.set("one.test", {own_address(2)});
  // On a busy machine the lookup may outlast the resolution delay, so the previous address may be used at
  // first.
  EXPECT_TRUE(run_until([&] { return dialled("one.test", former.port()) == own_address(2); }));
}

TEST_F(Names, WithoutAReplyEndADialButNotTheLookup) {
  server.silence("slow.test");
  const Dial::Timeouts none{.lookup = 0ms, .address = testing_net::kPatience};
  EXPECT_EQ(dialled("slow.test", 1, none), "cannot resolve the host name: no reply from a name server yet");
  EXPECT_TRUE(NameLookup::of(io).known("slow.test").in_progress);
}

TEST_F(Names, MayEndTheirDialFromWithinOrBefore) {
  const Listener living(io, own_address(1));
  server.set("one.test", {own_address(1)});
  server.silence("slow.test");
  std::optional<Dial> within, before;
  bool is_over = false;
  const auto never = [](const auto&) { ADD_FAILURE() << "called back after its end"; };
  before.emplace(io, Endpoint{"slow.test", living.port()}, kLongTimeouts, never);
  before.emplace(io, Endpoint{"one.test", living.port()}, kLongTimeouts, never);
  before.emplace(io, Endpoint{own_address(1), living.port()}, kLongTimeouts, never);
  before.reset();
  within.emplace(io, Endpoint{"one.test", living.port()}, kLongTimeouts, [&](const auto&) {
    within.reset();
    is_over = true;
  });
  EXPECT_TRUE(run_until([&] { return is_over; }));
}

TEST_F(Names, AreAlsoResolvedByTheSystem) {
  std::optional<Addresses> answer;
  const SystemLookup lookup(io, "localhost", [&](const Addresses& found) { answer = found; });
  ASSERT_TRUE(run_until([&] { return answer.has_value(); }));
  EXPECT_FALSE(answer->empty());
  // The lookup's thread may outlive both this object and the event loop.
  const SystemLookup forgotten(io, "localhost", [](const auto&) { ADD_FAILURE(); });
}

TEST_F(Names, OfServersAreDialledWithADeadAddress) {
  const Listener living(io, own_address(1));
  const DeadAddress dead(io, own_address(2), living.port());
  server.set("one.test", {own_address(2), own_address(1)});
  testing_net::Lines lines;
  const Log log("lockd", Verbosity::details, lines.sink());
  Turn turn(io);
  PeerTransport transport(io, turn, log, {});
  peers::PeerLink::Counters counters;
  peers::PeerLink link(transport,
                       {.peer = base::NodeId(2),
                        .address = "one.test:" + std::to_string(living.port()),
                        .hello = {},
                        .announced = [](const auto&) {},
                        .found_elsewhere = [](const auto&) {}},
                       counters);
  EXPECT_TRUE(run_until([&] { return link.is_connected(); }));
}

// One endpoint does not resolve and the other's server never replies, so the request keeps trying both.
TEST_F(Names, WithoutAnAnswerLeaveClientsTheOtherEndpoints) {
  const Listener living(io, own_address(1));
  server.silence("slow.test");
  server.set("one.test", {own_address(1)});
  client::Config config;
  config.endpoints = {"slow.test:" + std::to_string(living.port()),
                      "one.test:" + std::to_string(living.port())};
  ClientDriver driver(io, config);
  driver.begin(lock::Query(lock::GetHealth{}), std::nullopt, [](const auto&) {});
  EXPECT_TRUE(run_until([&] { return server.queries("one.test") > 0 && server.queries("slow.test") > 0; }));
}

// Only a slow handshake may lengthen the timeout sixteenfold. Otherwise these attempts would take 30 s.
TEST_F(Names, OfDeadAddressesDoNotSlowDownAClientWithTls) {
  const Listener port_in_use(io, own_address(1));
  const DeadAddress dead(io, own_address(2), port_in_use.port());
  client::Config config;
  config.connect_timeout = 20ms;
  config.backoff_max = config.backoff_min;
  std::vector<std::string> names;
  for (int i = 0; i < 100; ++i) {
    server.set(names.emplace_back("dead" + std::to_string(i) + ".test"), {own_address(2)});
    config.endpoints.push_back(names.back() + ":" + std::to_string(port_in_use.port()));
  }
  testing_net::TestCa ca("authority");
  const auto files =
      testing_net::write_files(folder / "client", ca.issue({"alice", {}, "clientAuth"}), ca.certificate());
  ClientDriver driver(io, config,
                      {.credentials = CredentialSource::open(files, Credentials::Role::client).value()});
  driver.begin(lock::Query(lock::GetHealth{}), std::nullopt, [](const auto&) {});
  EXPECT_TRUE(run_until([&] {
    return std::ranges::all_of(names, [&](const auto& name) { return server.queries(name) > 0; });
  }));
}

}  // namespace
}  // namespace net
