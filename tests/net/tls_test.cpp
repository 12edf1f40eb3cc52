// Tests which connections are admitted over TLS and Unix sockets, with which identity, and the errors of the
// others.
#include <boost/asio/local/stream_protocol.hpp>
#include <gtest/gtest.h>
#include <pwd.h>
#include <unistd.h>

#include "net/client/client_connection.hpp"
#include "net/client/client_driver.hpp"
#include "net/client/event_loop.hpp"
#include "net/server/server.hpp"
#include "net/tls/credential_source.hpp"
#include "net/transport/unix_socket.hpp"
#include "tests/net/support.hpp"
#include "tests/net/test_ca.hpp"

namespace testing_net {
namespace {

using namespace std::chrono_literals;
using net::Credentials;

net::Security security_of(const net::CredentialFiles& files, Credentials::Role role) {
  auto source = net::CredentialSource::open(files, role);
  if (!source) throw std::runtime_error(source.error());
  return {.credentials = std::move(source).value()};
}

constexpr std::uint64_t kIncarnation = 1234;

// Opens no sockets. The last connection becomes ready when the test calls `ready`.
struct ManualTransport : peers::Transport {
  struct Idle : Connection {
    void send(std::string_view) override {}
    std::size_t unsent() const override { return 0; }
    void close(const std::string&) override {}
  };

  explicit ManualTransport(boost::asio::io_context& io) : event_loop(io) {}
  client::EventLoop& loop() override { return event_loop; }
  void log(Severity, const std::string&) override {}
  bool has_certificate() const override { return true; }
  base::Result<std::string> parse_address(const std::string& address) const override { return address; }
  std::unique_ptr<Connection> connect(const std::string&, bool, ConnectionHandlers handlers) override {
    ready = std::move(handlers.ready);
    return std::make_unique<Idle>();
  }
  std::unique_ptr<ClientConnection> connect_as_client(const std::string&, bool, base::Duration,
                                                      ClientHandlers) override {
    return nullptr;
  }
  std::unique_ptr<Handle> probe_address(const std::string&, base::Duration,
                                        std::function<void(bool)>) override {
    return nullptr;
  }

  net::EventLoop event_loop;
  std::function<void(std::optional<lock::Identity>)> ready;
};

// Only the listening part of a server. It records the identity of each request.
class GuardedServer {
 public:
  GuardedServer(boost::asio::io_context& io, const net::Security& security, net::ServerLimits limits = {})
      : log_("lockd", net::Verbosity::details, lines.sink()),
        turn_(io),
        transport_(io),
        peers_(transport_, {base::ClusterId(7), base::NodeId(1), at()}, nullptr, {}, {}, {}),
        server_(io, turn_, log_, security, limits,
                {.hello =
                     [] {
                       return wire::ServerHello{.cluster = base::ClusterId(7),
                                                .node = base::NodeId(1),
                                                .newest = base::kLevelNewest,
                                                .version = "1"};
                     },
                 .peer_frame = [](host::NodeId, const wire::Frame&) -> base::Status { return base::Done{}; },
                 .client_frame = [this](host::ConnectionId, const wire::Frame&,
                                        const lock::Identity& by) { callers.push_back(by); },
                 .client_gone = [](host::ConnectionId) {},
                 .server_addresses = [this] { return std::vector{at()}; }},
                peers_) {
    auto configuration = raft::bootstrap(2, {at(), own_loopback_address() + ":7902"});
    configuration.members.back().incarnation = kIncarnation;
    peers_.members(configuration);
    server_.accept_at(net::listen(io, place, false).value());
  }
  void accept_at(net::Acceptor acceptor) { server_.accept_at(std::move(acceptor)); }

  const net::Endpoint place{own_loopback_address(), 7901};
  std::string at() const { return to_string(place); }

  Lines lines;
  std::vector<lock::Identity> callers;
  // Connects this server to the other member at its listed address.
  void reach_member() const { transport_.ready(std::nullopt); }

 private:
  net::Log log_;
  net::Turn turn_;
  ManualTransport transport_;
  peers::Peers peers_;
  net::Server server_;
};

class Tls : public testing::Test {
 protected:
  // One client connection, and why it ended.
  struct Call {
    std::shared_ptr<net::ClientConnection> connection;
    bool connected = false;
    std::optional<std::string> ended;
  };

  Tls() { server_spec_.alternatives = "IP:" + own_loopback_address(); }

  net::CredentialFiles files(const std::string& name, const CertificateSpec& spec) {
    return write_files(folder_ / name, ca_.issue(spec), ca_.certificate());
  }
  net::Security server_security(const CertificateSpec& spec) {
    return security_of(files("server", spec), Credentials::Role::server);
  }
  net::Security client_security(const CertificateSpec& spec) {
    return security_of(files("client", spec), Credentials::Role::client);
  }
  net::Security anonymous() {
    return security_of({"", "", files("nobody", kAlice).authorities}, Credentials::Role::client);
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
            .gone = [call = call.get()](
                        const net::ClientConnection::Failure& failure) { call->ended = failure.why; }});
    call->connection->open(endpoint);
    EXPECT_TRUE(run_until([&] { return call->connected || call->ended; }));
    return call;
  }
  // Returns the identity that the server assigns to the client.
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
  // Returns the client's own log message for the refusal, even if that comes after its hello.
  std::string refusal(const std::string& endpoint, const net::Security& security) {
    const auto made = call(endpoint, security);
    run_until([&] { return made->ended.has_value(); });
    return made->ended.value_or("it is served");
  }

  const CertificateSpec kAlice{.name = "alice", .alternatives = {}, .usage = "clientAuth"};
  CertificateSpec server_spec_{.name = "lock1", .alternatives = {}, .usage = "serverAuth"};
  TemporaryFolder folder_;
  TestCa ca_{"authority"};
  boost::asio::io_context io_;
  net::Turn turn_{io_};
};

TEST_F(Tls, ACallerIsKnownByItsCertificate) {
  GuardedServer server(io_, server_security(server_spec_));
  const lock::Identity alice{"alice", "", false}, build{"ci@example.org", "", false}, self{"lock1", "", true};
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)), alice);
  EXPECT_EQ(
      caller(server, server.at(),
             client_security({.name = "", .alternatives = "email:ci@example.org", .usage = "clientAuth"})),
      build);
  EXPECT_EQ(caller(server, server.at(), client_security(server_spec_)), self);
  EXPECT_EQ(caller(server, server.at(), anonymous()), lock::Identity{.is_unauthenticated = true});
}

TEST_F(Tls, WhatASocketTakesOnlyBitByBitArrivesWhole) {
  GuardedServer server(io_, server_security(server_spec_));
  const auto made = call(server.at(), client_security(kAlice));
  ASSERT_TRUE(made->connected);
  const lock::Query large(lock::GetStatus{std::string(600'000, 'x')});
  for (std::uint64_t i = 1; i <= 10; ++i) (void)made->connection->send({.call = i, .request = large});
  EXPECT_TRUE(run_until([&] { return server.callers.size() == 10; })) << server.callers.size();
  made->connection->close();
}

TEST_F(Tls, ACallerWithoutOneIsKnownByTheDigestOfItsAccessKey) {
  GuardedServer server(io_, server_security(server_spec_));
  auto security = anonymous();
  security.access_key = "abc";
  const auto identity = caller(server, server.at(), security);
  EXPECT_EQ(identity.name, "");
  // The digest is from FIPS 180-2, appendix B.1.
  EXPECT_EQ(identity.key, std::string("\xba\x78\x16\xbf\x8f\x01\xcf\xea\x41\x41\x40\xde\x5d\xae\x22\x23"
                                      "\xb0\x03\x61\xa3\x96\x17\x7a\x9c\xb4\x10\xff\x61\xf2\x00\x15\xad",
                                      32));
}

TEST_F(Tls, KeysMayBeOfAnyUsualKind) {
  for (const auto* kind : {"P-384", "P-521", "ED25519", "RSA"}) {
    server_spec_.key = kind;
    auto alice = kAlice;
    alice.key = kind;
    GuardedServer server(io_, server_security(server_spec_));
    EXPECT_EQ(caller(server, server.at(), client_security(alice)).name, "alice") << kind;
  }
}

TEST_F(Tls, AnAccessKeyIsNeverShownPlainly) {
  GuardedServer server(io_, {});
  EXPECT_EQ(caller(server, server.at(), {.access_key = "abc"}), lock::Identity{});
  RawClient careless(server.place);
  careless.send(wire::encode_frame(wire::FrameType::client_hello, wire::encode(wire::ClientHello{"abc"})));
  EXPECT_TRUE(run_until([&] { return server.lines.count("replace the key") == 1; }));
}

TEST_F(Tls, AtAUnixSocketTheCallersUserIsKnown) {
  GuardedServer server(io_, server_security(server_spec_));
  const auto path = folder_ / "socket";
  {
    auto file = net::SocketFile::listen(io_, path).value();
    server.accept_at(file.take_acceptor());
    EXPECT_EQ(caller(server, "unix:" + path, client_security(kAlice)).name,
              "unix:" + std::string(::getpwuid(::getuid())->pw_name));
    EXPECT_NE(net::SocketFile::listen(io_, path).error().find("another process is listening"),
              std::string::npos);
  }
  EXPECT_FALSE(std::filesystem::exists(path));
}

// The socket is open to every user, and a peer is fully trusted.
TEST_F(Tls, NoPeerIsAcceptedAtAUnixSocket) {
  GuardedServer server(io_, server_security(server_spec_));
  const auto path = folder_ / "socket";
  auto file = net::SocketFile::listen(io_, path).value();
  server.accept_at(file.take_acceptor());
  boost::asio::local::stream_protocol::socket user(io_);
  user.connect(boost::asio::local::stream_protocol::endpoint(path));
  const wire::PeerHello hello{base::ClusterId(7), base::NodeId(2), base::NodeId(1), "127.0.0.1:7902"};
  boost::asio::write(
      user, boost::asio::buffer(wire::encode_frame(wire::FrameType::peer_hello, wire::encode(hello))));
  EXPECT_TRUE(run_until([&] { return server.lines.count("not a Unix socket") > 0; }));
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
  EXPECT_NE(net::SocketFile::listen(io_, path).error().find("exists and is not a socket"), std::string::npos);
}

TEST_F(Tls, AClientRefusesAnUnverifiedServer) {
  const auto says = [&](const CertificateSpec& spec, const std::string& why) {
    // The impostor loads the certificate as a client, because lockd would not start with it.
    GuardedServer impostor(io_, security_of(files("impostor", spec), Credentials::Role::client));
    EXPECT_NE(refusal(impostor.at(), anonymous()).find(why), std::string::npos)
        << refusal(impostor.at(), anonymous());
  };
  auto spec = server_spec_;
  spec.alternatives = "IP:127.0.0.1,DNS:lock1.example";
  says(spec, "its certificate is not valid for");
  spec = server_spec_;
  spec.usage = "clientAuth";
  says(spec, "its certificate is not a server certificate");
  spec.usage = "";
  says(spec, "its certificate is not a server certificate");
}

TEST_F(Tls, AnotherClustersCaIsUnknownToEitherSide) {
  GuardedServer server(io_, server_security(server_spec_));
  const TestCa other("other");
  const auto foreign = security_of(
      write_files(folder_ / "stranger", other.issue(kAlice), other.certificate()), Credentials::Role::client);
  EXPECT_EQ(refusal(server.at(), foreign), "its certificate is signed by an unknown CA");
  EXPECT_TRUE(
      run_until([&] { return server.lines.count("rejected the local certificate: unknown CA") == 1; }));
  // This client trusts the server, but the server does not trust it.
  const auto untrusted = security_of(write_files(folder_ / "guest", other.issue(kAlice), ca_.certificate()),
                                     Credentials::Role::client);
  EXPECT_EQ(refusal(server.at(), untrusted), "the remote end rejected the local certificate: unknown CA");
  EXPECT_TRUE(
      run_until([&] { return server.lines.count("its certificate is signed by an unknown CA") == 1; }));
}

TEST_F(Tls, ANewCaIsAddedBesideTheOldOne) {
  const TestCa next("next");
  const auto both = ca_.certificate() + next.certificate();
  GuardedServer server(io_, security_of(write_files(folder_ / "server", ca_.issue(server_spec_), both),
                                        Credentials::Role::server));
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)).name, "alice");
  const auto by_next =
      security_of(write_files(folder_ / "next",
                              next.issue({.name = "bob", .alternatives = {}, .usage = "clientAuth"}), both),
                  Credentials::Role::client);
  EXPECT_EQ(caller(server, server.at(), by_next).name, "bob");
}

TEST_F(Tls, APlaintextClientIsRefusedWithAReason) {
  GuardedServer server(io_, server_security(server_spec_));
  EXPECT_NE(refusal(server.at(), {}).find("it requires TLS"), std::string::npos);
  EXPECT_TRUE(run_until([&] { return server.lines.count("it does not use TLS") == 1; }));
}

TEST_F(Tls, BesideItPlainCallersAreServedWhereTheOperatorSaysSo) {
  auto security = server_security(server_spec_);
  security.plain_too = true;
  GuardedServer server(io_, security);
  EXPECT_EQ(caller(server, server.at(), {}), lock::Identity{});
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)).name, "alice");
}

TEST_F(Tls, AServerThatOnlyClosesTheConnectionIsNotSaidToLackIt) {
  boost::asio::ip::tcp::acceptor crashing(io_, {boost::asio::ip::address_v4::loopback(), 0});
  crashing.async_accept([](const boost::system::error_code&, const boost::asio::ip::tcp::socket&) {});
  const auto address = "127.0.0.1:" + std::to_string(crashing.local_endpoint().port());
  EXPECT_EQ(refusal(address, client_security(kAlice)), "connection closed during the TLS handshake");
}

TEST_F(Tls, AServerWithoutItIsFoundOutAndSpokenWithPlainlyOnlyWhereThatIsAllowed) {
  GuardedServer server(io_, {});
  auto security = client_security(kAlice);
  EXPECT_EQ(refusal(server.at(), security), "it does not use TLS");
  security.plain_too = true;
  EXPECT_EQ(caller(server, server.at(), security), lock::Identity{});
}

TEST_F(Tls, ChangedFilesCountForNewAndOpenConnections) {
  const auto security = server_security(server_spec_);
  GuardedServer server(io_, security);
  const auto old = call(server.at(), client_security(kAlice));
  const TestCa next("next");
  write_files(folder_ / "server", next.issue(server_spec_), next.certificate());
  ASSERT_TRUE(security.credentials->refresh()->ok());
  EXPECT_EQ(refusal(server.at(), client_security(kAlice)), "its certificate is signed by an unknown CA");
  EXPECT_TRUE(run_until([&] { return old->ended.has_value(); }));
  EXPECT_EQ(server.lines.count("is no longer signed by a trusted CA"), 1u);
}

TEST_F(Tls, AConnectionEndsWithTheCertificateThatItWasAcceptedBy) {
  GuardedServer server(io_, server_security(server_spec_));
  auto brief = kAlice;
  brief.ends = 2s;
  const auto made = call(server.at(), client_security(brief));
  ASSERT_TRUE(made->connected);
  EXPECT_TRUE(run_until([&] { return made->ended.has_value(); }));
  EXPECT_EQ(server.lines.count("the certificate that authenticated this connection has expired"), 1u);
}

// RFC 5280 §4.1.2.5 uses that year for certificates without a defined expiry.
TEST_F(Tls, ACertificateMayEndInTheYear9999) {
  GuardedServer server(io_, server_security(server_spec_));
  auto lasting = kAlice;
  lasting.ends = std::chrono::years(9998 - 2030);
  EXPECT_EQ(caller(server, server.at(), client_security(lasting)).name, "alice");
}

// Sends a peer's hello with the given certificate, and expects `line` in the server's log.
class PeerHello : public Tls {
 protected:
  void expect(const CertificateSpec& spec, const std::string& line, std::uint64_t incarnation = 0,
              bool is_reached = false) {
    GuardedServer server(io_, server_security(server_spec_));
    if (is_reached) server.reach_member();
    boost::asio::ip::tcp::socket socket(io_);
    socket.connect({boost::asio::ip::make_address(server.place.host), server.place.port});
    const auto security = client_security(spec);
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
  expect(server_spec_, "server 2 connected from");
}

TEST_F(PeerHello, IsRefusedFromAClientAndFromAnotherHost) {
  auto spec = server_spec_;
  spec.usage = "clientAuth";
  expect(spec, "server 2: its certificate is not a server certificate");
  spec = server_spec_;
  spec.alternatives = "DNS:elsewhere";
  expect(spec, "server 2: its certificate is not valid for " + own_loopback_address());
}

TEST_F(PeerHello, IsTakenFromAServerThatHasMovedByItsIncarnationAndItsCertificateThere) {
  auto spec = server_spec_;
  spec.alternatives = "DNS:elsewhere";
  expect(spec, "server 2 connected from", kIncarnation);
  expect(spec, "server 2: its certificate is not valid for " + own_loopback_address(), kIncarnation + 1);
  expect(server_spec_, "server 2 connected from", kIncarnation);
}

// A copy of the server's folder would be able to cast the same votes.
TEST_F(PeerHello, IsRefusedFromACopyOfAServerThatIsWhereItIsKnown) {
  auto spec = server_spec_;
  spec.alternatives = "DNS:elsewhere";
  expect(spec, "server 2: its certificate is not valid for " + own_loopback_address(), kIncarnation, true);
}

TEST_F(Tls, HalfOpenHandshakesAreEvictedForARealClient) {
  GuardedServer server(io_, server_security(server_spec_), {.strangers_max = 8});
  std::vector<std::unique_ptr<RawClient>> silent;
  for (int i = 0; i < 100; ++i) {
    silent.push_back(std::make_unique<RawClient>(server.place));
    silent.back()->send("\x16\x03\x01");
  }
  EXPECT_EQ(caller(server, server.at(), client_security(kAlice)).name, "alice");
  // All evicted connections share one log line.
  EXPECT_TRUE(run_until([&] { return server.lines.count("connections that are not admitted") >= 1; }));
  EXPECT_EQ(server.lines.count("connections that are not admitted"), 1u);
}

// Three servers that authenticate each other only by their certificates.
class TlsCluster : public Tls {
 protected:
  Cluster::SecurityOf signed_by_ca(bool plain_too = false) {
    return [this, plain_too](std::size_t server) {
      auto security =
          security_of(files("server" + std::to_string(server), server_spec_), Credentials::Role::server);
      security.plain_too = plain_too;
      return security;
    };
  }
  // Sends a query that only a leader with a majority can serve.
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

TEST_F(TlsCluster, ServesOnlyTlsClients) {
  Cluster cluster(3, {}, signed_by_ca());
  EXPECT_TRUE(serves(cluster, client_security(kAlice)));
  EXPECT_EQ(refusal(cluster.addresses()[0], {}), "it requires TLS; set --ca to the CA certificate");
}

// Each server has a certificate only for its current address.
TEST_F(TlsCluster, FindsAMajorityThatHasMovedAndTakesItsAddressesOver) {
  auto spec = server_spec_;
  Cluster cluster(3, {}, [&](std::size_t server) {
    return security_of(files("server" + std::to_string(server), spec), Credentials::Role::server);
  });
  ASSERT_TRUE(serves(cluster, client_security(kAlice)));
  // Each server must have stored the incarnations. One server may log the level twice, if its entry is
  // replaced.
  const auto has_level = "]: feature level is now " + std::to_string(base::kLevelNewest.value);
  for (const std::string server : {"lockd[1", "lockd[2", "lockd[3"})
    ASSERT_TRUE(cluster.lines().wait_for(server + has_level));
  const auto elsewhere = own_loopback_address(1);
  spec.alternatives = "IP:" + elsewhere;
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
      security[server] = signed_by_ca(plain_too)(server);
      cluster.start(server);
      // With one other server down, this one must talk to the third, whose TLS settings differ.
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
