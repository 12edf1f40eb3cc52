// Who is let in over TLS and over a Unix socket, as whom, and what the others are told.
#include <boost/asio/local/stream_protocol.hpp>
#include <gtest/gtest.h>
#include <pwd.h>
#include <unistd.h>

#include "net/client/client_connection.hpp"
#include "net/client/client_driver.hpp"
#include "net/server/server.hpp"
#include "net/tls/credential_source.hpp"
#include "net/transport/unix_socket.hpp"
#include "tests/net/support.hpp"
#include "tests/net/test_ca.hpp"

namespace testing_net {
namespace {

using namespace std::chrono_literals;
using net::Credentials;

net::Security speaking(const net::CredentialFiles& files, Credentials::Role role) {
  auto source = net::CredentialSource::open(files, role);
  if (!source) throw std::runtime_error(source.error());
  return {.credentials = std::move(source).value()};
}

constexpr std::uint64_t kIncarnation = 1234;

// The door of one server alone: it notes who asks.
class GuardedServer {
 public:
  GuardedServer(boost::asio::io_context& io, const net::Security& security, net::ServerLimits limits = {})
      : log_("lockd", net::Verbosity::details, lines.sink()),
        turn_(io),
        server_(io, turn_, log_, security, limits,
                {.member =
                     [](host::NodeId id) {
                       return raft::Member{id, own_loopback_address() + ":7102", kIncarnation};
                     },
                 .is_reached = [this](host::NodeId) { return is_reached; },
                 .hello =
                     [] {
                       return wire::ServerHello{
                           .cluster = base::ClusterId(7), .node = base::NodeId(1), .version = "1"};
                     },
                 .peer_called = [](host::NodeId, const std::string&, bool) -> base::Status {
                   return base::Done{};
                 },
                 .peer_gone = [](host::NodeId) {},
                 .peer_frame = [](host::NodeId, const wire::Frame&) -> base::Status { return base::Done{}; },
                 .client_frame = [this](host::ConnectionId, const wire::Frame&,
                                        const lock::Identity& by) { callers.push_back(by); },
                 .client_gone = [](host::ConnectionId) {}}) {
    server_.accept_at(net::listen(io, place, false).value());
  }
  void accept_at(net::Acceptor acceptor) { server_.accept_at(std::move(acceptor)); }

  const net::Endpoint place{own_loopback_address(), 7101};
  std::string at() const { return to_string(place); }

  Lines lines;
  std::vector<lock::Identity> callers;
  bool is_reached = false;  // the member that calls, where it is known

 private:
  net::Log log_;
  net::Turn turn_;
  net::Server server_;
};

class Tls : public testing::Test {
 protected:
  // One call of a client, and why it ended where it did.
  struct Call {
    std::shared_ptr<net::ClientConnection> connection;
    bool connected = false;
    std::optional<std::string> ended;
  };

  Tls() { server_wish_.alternatives = "IP:" + own_loopback_address(); }

  net::CredentialFiles files(const std::string& name, const Wish& wish) {
    return write_files(folder_ / name, authority_.issue(wish), authority_.certificate());
  }
  net::Security server_security(const Wish& wish) {
    return speaking(files("server", wish), Credentials::Role::server);
  }
  net::Security client_security(const Wish& wish) {
    return speaking(files("client", wish), Credentials::Role::client);
  }
  net::Security nobody() {
    return speaking({"", "", files("nobody", kAlice).authorities}, Credentials::Role::client);
  }

  template <class So>
  bool run_until(So so) {
    const auto end = std::chrono::steady_clock::now() + kPatience;
    while (!so() && std::chrono::steady_clock::now() < end) io_.run_one_for(100ms);
    return so();
  }

  std::shared_ptr<Call> call(const std::string& endpoint, const net::Security& security) {
    const auto call = std::make_shared<Call>();
    call->connection = std::make_shared<net::ClientConnection>(
        io_, turn_, security, kPatience,
        net::ClientConnection::Handlers{
            .connected = [call = call.get()](const wire::ServerHello&) { call->connected = true; },
            .reply = [](const wire::ServerReply&) {},
            .gone = [call = call.get()](const std::string& why) { call->ended = why; }});
    call->connection->open(endpoint);
    EXPECT_TRUE(run_until([&] { return call->connected || call->ended; }));
    return call;
  }
  // Whom the server takes it for.
  lock::Identity caller(GuardedServer& server, const std::string& endpoint, const net::Security& security) {
    const auto made = call(endpoint, security);
    EXPECT_TRUE(made->connected) << made->ended.value_or("");
    if (!made->connected) return {};
    server.callers.clear();
    (void)made->connection->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
    EXPECT_TRUE(run_until([&] { return !server.callers.empty(); }));
    made->connection->close();
    return server.callers.at(0);
  }
  // Why it isn't served, in its own log's words; also where it hears that only after its hello.
  std::string refusal(const std::string& endpoint, const net::Security& security) {
    const auto made = call(endpoint, security);
    run_until([&] { return made->ended.has_value(); });
    return made->ended.value_or("it is served");
  }

  const Wish kAlice{.name = "alice", .alternatives = {}, .usage = "clientAuth"};
  Wish server_wish_{.name = "lock1", .alternatives = {}, .usage = "serverAuth"};
  TemporaryFolder folder_;
  Authority authority_{"authority"};
  boost::asio::io_context io_;
  net::Turn turn_{io_};
};

TEST_F(Tls, ACallerIsKnownByItsCertificate) {
  GuardedServer server(io_, server_security(server_wish_));
  const lock::Identity alice{"alice", "", false}, build{"ci@example.org", "", false}, self{"lock1", "", true};
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)), alice);
  EXPECT_EQ(
      caller(server, server.at(),
             client_security({.name = "", .alternatives = "email:ci@example.org", .usage = "clientAuth"})),
      build);
  EXPECT_EQ(caller(server, server.at(), client_security(server_wish_)), self);
  EXPECT_EQ(caller(server, server.at(), nobody()), lock::Identity{.is_stranger = true});
}

TEST_F(Tls, WhatASocketTakesOnlyBitByBitArrivesWhole) {
  GuardedServer server(io_, server_security(server_wish_));
  const auto made = call(server.at(), client_security(kAlice));
  ASSERT_TRUE(made->connected);
  const lock::Query large(lock::GetStatus{std::string(600'000, 'x')});
  for (std::uint64_t i = 1; i <= 10; ++i) (void)made->connection->send({.call = i, .request = large});
  EXPECT_TRUE(run_until([&] { return server.callers.size() == 10; })) << server.callers.size();
  made->connection->close();
}

TEST_F(Tls, ACallerWithoutOneIsKnownByTheDigestOfItsAccessKey) {
  GuardedServer server(io_, server_security(server_wish_));
  auto security = nobody();
  security.access_key = "abc";
  const auto identity = caller(server, server.at(), security);
  EXPECT_EQ(identity.name, "");
  // FIPS 180-2, appendix B.1.
  EXPECT_EQ(identity.key, std::string("\xba\x78\x16\xbf\x8f\x01\xcf\xea\x41\x41\x40\xde\x5d\xae\x22\x23"
                                      "\xb0\x03\x61\xa3\x96\x17\x7a\x9c\xb4\x10\xff\x61\xf2\x00\x15\xad",
                                      32));
}

TEST_F(Tls, KeysMayBeOfAnyUsualKind) {
  for (const auto* kind : {"P-384", "P-521", "ED25519", "RSA"}) {
    server_wish_.key = kind;
    auto alice = kAlice;
    alice.key = kind;
    GuardedServer server(io_, server_security(server_wish_));
    EXPECT_EQ(caller(server, server.at(), client_security(alice)).name, "alice") << kind;
  }
}

TEST_F(Tls, AnAccessKeyIsNeverShownPlainly) {
  GuardedServer server(io_, {});
  EXPECT_EQ(caller(server, server.at(), {.access_key = "abc"}), lock::Identity{});
  RawClient careless(server.place);
  careless.send(wire::encode_frame(wire::FrameType::client_hello, wire::encode(wire::ClientHello{"abc"})));
  EXPECT_TRUE(run_until([&] { return server.lines.count("make a new one") == 1; }));
}

TEST_F(Tls, AtAUnixSocketTheCallersUserIsKnown) {
  GuardedServer server(io_, server_security(server_wish_));
  const auto path = folder_ / "socket";
  {
    auto file = net::SocketFile::listen(io_, path).value();
    server.accept_at(file.take_acceptor());
    EXPECT_EQ(caller(server, "unix:" + path, client_security(kAlice)).name,
              "unix:" + std::string(::getpwuid(::getuid())->pw_name));
    EXPECT_NE(net::SocketFile::listen(io_, path).error().find("somebody listens on"), std::string::npos);
  }
  EXPECT_FALSE(std::filesystem::exists(path));
}

// It is open to every user, and a server's word is law.
TEST_F(Tls, NobodyPassesForAServerAtAUnixSocket) {
  GuardedServer server(io_, server_security(server_wish_));
  const auto path = folder_ / "socket";
  auto file = net::SocketFile::listen(io_, path).value();
  server.accept_at(file.take_acceptor());
  boost::asio::local::stream_protocol::socket user(io_);
  user.connect(boost::asio::local::stream_protocol::endpoint(path));
  const wire::PeerHello hello{base::ClusterId(7), base::NodeId(2), base::NodeId(1), "127.0.0.1:7102"};
  boost::asio::write(
      user, boost::asio::buffer(wire::encode_frame(wire::FrameType::peer_hello, wire::encode(hello))));
  EXPECT_TRUE(run_until([&] { return server.lines.count("not by a machine's socket") > 0; }));
}

TEST_F(Tls, AUnixSocketReplacesAStaleOneAndNothingElse) {
  const auto path = folder_ / "socket";
  boost::asio::local::stream_protocol::acceptor(io_, boost::asio::local::stream_protocol::endpoint(path))
      .close();
  ASSERT_TRUE(std::filesystem::exists(path));
  {
    const auto replaced = net::SocketFile::listen(io_, path);
    ASSERT_TRUE(replaced.ok()) << replaced.error();
  }
  write_file(path, "precious");
  EXPECT_NE(net::SocketFile::listen(io_, path).error().find("is there, and no socket"), std::string::npos);
}

TEST_F(Tls, AClientRefusesWhoCannotProveToBeTheServer) {
  const auto says = [&](const Wish& wish, const std::string& why) {
    // As somebody who has got such a certificate, not as lockd, which doesn't start with it.
    GuardedServer impostor(io_, speaking(files("impostor", wish), Credentials::Role::client));
    EXPECT_NE(refusal(impostor.at(), nobody()).find(why), std::string::npos)
        << refusal(impostor.at(), nobody());
  };
  auto wish = server_wish_;
  wish.alternatives = "IP:127.0.0.1,DNS:lock1.example";
  says(wish, "its certificate is another host's");
  wish = server_wish_;
  wish.usage = "clientAuth";
  says(wish, "its certificate is not for servers");
  wish.usage = "";
  says(wish, "its certificate is not for servers");
}

TEST_F(Tls, AnotherClustersAuthorityIsUnknownToEitherSide) {
  GuardedServer server(io_, server_security(server_wish_));
  const Authority other("other");
  const auto stranger = speaking(write_files(folder_ / "stranger", other.issue(kAlice), other.certificate()),
                                 Credentials::Role::client);
  EXPECT_EQ(refusal(server.at(), stranger), "its certificate is by an unknown authority");
  EXPECT_TRUE(run_until([&] { return server.lines.count("it doesn't know the authority") == 1; }));
  // It believes the server, and isn't believed.
  const auto guest = speaking(write_files(folder_ / "guest", other.issue(kAlice), authority_.certificate()),
                              Credentials::Role::client);
  EXPECT_EQ(refusal(server.at(), guest),
            "the other side refuses this one's certificate: it doesn't know the authority");
  EXPECT_TRUE(
      run_until([&] { return server.lines.count("its certificate is by an unknown authority") == 1; }));
}

TEST_F(Tls, ANewAuthorityIsRolledInBesideTheOldOne) {
  const Authority next("next");
  const auto both = authority_.certificate() + next.certificate();
  GuardedServer server(io_, speaking(write_files(folder_ / "server", authority_.issue(server_wish_), both),
                                     Credentials::Role::server));
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)).name, "alice");
  const auto by_next =
      speaking(write_files(folder_ / "next",
                           next.issue({.name = "bob", .alternatives = {}, .usage = "clientAuth"}), both),
               Credentials::Role::client);
  EXPECT_EQ(caller(server, server.at(), by_next).name, "bob");
}

TEST_F(Tls, WhoeverSpeaksNoTlsIsToldSoAndRefused) {
  GuardedServer server(io_, server_security(server_wish_));
  EXPECT_NE(refusal(server.at(), {}).find("it speaks TLS alone"), std::string::npos);
  EXPECT_TRUE(run_until([&] { return server.lines.count("it speaks no TLS") == 1; }));
}

TEST_F(Tls, BesideItPlainCallersAreServedWhereTheOperatorSaysSo) {
  auto security = server_security(server_wish_);
  security.plain_too = true;
  GuardedServer server(io_, security);
  EXPECT_EQ(caller(server, server.at(), {}), lock::Identity{});
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)).name, "alice");
}

TEST_F(Tls, AServerWithoutItIsFoundOutAndSpokenWithPlainlyOnlyWhereThatIsAllowed) {
  GuardedServer server(io_, {});
  auto security = client_security(kAlice);
  EXPECT_EQ(refusal(server.at(), security), "it speaks no TLS");
  security.plain_too = true;
  EXPECT_EQ(caller(server, server.at(), security), lock::Identity{});
}

TEST_F(Tls, ChangedFilesCountForNewConnectionsAndCutNoOldOne) {
  const auto security = server_security(server_wish_);
  GuardedServer server(io_, security);
  const auto old = call(server.at(), client_security(kAlice));
  const Authority next("next");
  write_files(folder_ / "server", next.issue(server_wish_), next.certificate());
  ASSERT_TRUE(security.credentials->refresh()->ok());
  EXPECT_EQ(refusal(server.at(), client_security(kAlice)), "its certificate is by an unknown authority");
  (void)old->connection->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
  EXPECT_TRUE(run_until([&] { return server.callers.size() == 1; }));
  EXPECT_FALSE(old->ended);
}

TEST_F(Tls, AConnectionEndsWithTheCertificateThatItWasAcceptedBy) {
  GuardedServer server(io_, server_security(server_wish_));
  auto brief = kAlice;
  brief.ends = 2s;
  const auto made = call(server.at(), client_security(brief));
  ASSERT_TRUE(made->connected);
  EXPECT_TRUE(run_until([&] { return made->ended.has_value(); }));
  EXPECT_EQ(server.lines.count("the certificate that it was accepted by has expired"), 1u);
}

// As RFC 5280 §4.1.2.5 has it for what has no well-defined end.
TEST_F(Tls, ACertificateMayEndInTheYear9999) {
  GuardedServer server(io_, server_security(server_wish_));
  auto lasting = kAlice;
  lasting.ends = std::chrono::years(9998 - 2030);
  EXPECT_EQ(caller(server, server.at(), client_security(lasting)).name, "alice");
}

// A server's hello by whoever has that certificate; `why`: part of the refusal, empty: it is let in.
class PeerHello : public Tls {
 protected:
  void expect(const Wish& wish, const std::string& line, std::uint64_t incarnation = 0,
              bool is_reached = false) {
    GuardedServer server(io_, server_security(server_wish_));
    server.is_reached = is_reached;
    boost::asio::ip::tcp::socket socket(io_);
    socket.connect({boost::asio::ip::make_address(server.place.host), server.place.port});
    const auto security = client_security(wish);
    const auto connection = std::make_shared<net::Connection>(
        std::move(socket), net::TlsClient{security.credentials->current(), server.place.host}, turn_, 0);
    connection->start({.frame = [](const wire::Frame&) {}, .ready = {}, .closed = {}});
    connection->send(
        wire::encode_frame(wire::FrameType::peer_hello,
                           wire::encode(wire::PeerHello{base::ClusterId(7), base::NodeId(2), base::NodeId(1),
                                                        "elsewhere:1", incarnation})));
    EXPECT_TRUE(run_until([&] { return server.lines.count(line) == 1; })) << line;
    connection->abandon();
  }
};

TEST_F(PeerHello, IsTakenFromAServerAtTheAddressWhereTheClusterKnowsIt) {
  expect(server_wish_, "server 2 calls from");
}

TEST_F(PeerHello, IsRefusedFromAClientAndFromAnotherHost) {
  auto wish = server_wish_;
  wish.usage = "clientAuth";
  expect(wish, "server 2: its certificate is not for servers");
  wish = server_wish_;
  wish.alternatives = "DNS:elsewhere";
  expect(wish, "server 2: its certificate is not that of " + own_loopback_address());
}

TEST_F(PeerHello, IsTakenFromAServerThatHasMovedByItsIncarnationAndItsCertificateThere) {
  auto wish = server_wish_;
  wish.alternatives = "DNS:elsewhere";
  expect(wish, "server 2 calls from", kIncarnation);
  expect(wish, "server 2: its certificate is not that of " + own_loopback_address(), kIncarnation + 1);
  expect(server_wish_, "server 2 calls from", kIncarnation);
}

// Of its folder: both would have the same votes to give.
TEST_F(PeerHello, IsRefusedFromACopyOfAServerThatIsWhereItIsKnown) {
  auto wish = server_wish_;
  wish.alternatives = "DNS:elsewhere";
  expect(wish, "server 2: its certificate is not that of " + own_loopback_address(), kIncarnation, true);
}

TEST_F(Tls, HalfOpenHandshakesMakeRoomForWhoeverMeansIt) {
  GuardedServer server(io_, server_security(server_wish_), {.strangers_max = 8});
  std::vector<std::unique_ptr<RawClient>> silent;
  for (int i = 0; i < 100; ++i) {
    silent.push_back(std::make_unique<RawClient>(server.place));
    silent.back()->send("\x16\x03\x01");
  }
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)).name, "alice");
  // One line for all that had to make room.
  EXPECT_TRUE(run_until([&] { return server.lines.count("no hello yet") >= 1; }));
  EXPECT_EQ(server.lines.count("no hello yet"), 1u);
}

// Three servers that know each other by their certificates alone.
class TlsCluster : public Tls {
 protected:
  Cluster::SecurityOf by_authority(bool plain_too = false) {
    return [this, plain_too](std::size_t server) {
      auto security =
          speaking(files("server" + std::to_string(server), server_wish_), Credentials::Role::server);
      security.plain_too = plain_too;
      return security;
    };
  }
  // A question that only a leader answers which a majority follows.
  bool serves(const Cluster& cluster, const net::Security& security) {
    client::Config config;
    config.endpoints = {cluster.addresses().begin(), cluster.addresses().begin() + 3};
    net::ClientDriver driver(io_, config, security);
    std::optional<client::Outcome> outcome;
    driver.begin(lock::Query(lock::GetStatus{"build"}), kPatience,
                 [&](const client::Finished& finished) { outcome = finished.outcome; });
    run_until([&] { return outcome.has_value(); });
    return outcome && base::holds_alternative<lock::Reply>(*outcome);
  }
};

TEST_F(TlsCluster, ServesItsClientsAndNobodyPlainly) {
  Cluster cluster(3, {}, by_authority());
  EXPECT_TRUE(serves(cluster, client_security(kAlice)));
  EXPECT_EQ(refusal(cluster.addresses()[0], {}),
            "it speaks TLS alone: name the authority of its certificate");
}

// Each with a certificate for the place where it is then, and for no other.
TEST_F(TlsCluster, FindsAMajorityThatHasMovedAndTakesItsAddressesOver) {
  auto wish = server_wish_;
  Cluster cluster(3, {}, [&](std::size_t server) {
    return speaking(files("server" + std::to_string(server), wish), Credentials::Role::server);
  });
  ASSERT_TRUE(serves(cluster, client_security(kAlice)));
  ASSERT_TRUE(cluster.lines().wait_for("level 3", 3));
  const auto elsewhere = own_loopback_address(1);
  wish.alternatives = "IP:" + elsewhere;
  for (const std::size_t server : {1, 2}) cluster.move(server, {elsewhere, cluster.endpoint(server).port});
  for (const std::size_t server : {1, 2}) cluster.start(server);
  for (const std::string server : {"2", "3"}) {
    const auto known = "lockd[1]: connected to server " + server + " at " + elsewhere;
    EXPECT_TRUE(cluster.lines().wait_for(known)) << server;
  }
  EXPECT_TRUE(serves(cluster, client_security(kAlice)));
}

TEST_F(TlsCluster, GetsItByARollingRestart) {
  std::map<std::size_t, net::Security> security;
  Cluster cluster(3, {}, [&](std::size_t server) { return security[server]; });
  ASSERT_TRUE(serves(cluster, {}));
  for (const bool plain_too : {true, false}) {
    for (const std::size_t server : {0, 1, 2}) {
      cluster.stop(server);
      security[server] = by_authority(plain_too)(server);
      cluster.start(server);
      // One of the others is away: this one is needed, and speaks otherwise than the third.
      const auto away = (server + 1) % 3;
      cluster.stop(away);
      auto client = client_security(kAlice);
      client.plain_too = true;
      EXPECT_TRUE(serves(cluster, client)) << server << (plain_too ? " beside plain ones" : "");
      cluster.start(away);
    }
  }
  EXPECT_TRUE(serves(cluster, client_security(kAlice)));
}

}  // namespace
}  // namespace testing_net
