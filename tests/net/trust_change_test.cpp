// Tests what changed credential files do to open and new connections, and how TLS connections close.
#include <gmock/gmock.h>
#include <openssl/ssl.h>

#include "net/pki/certificate_authority.hpp"
#include "tests/net/support.hpp"
#include "tests/net/test_ca.hpp"
#include "tests/net/tls_link.hpp"

namespace testing_net::trust_change {
namespace {

using Ended = net::Connection::Ended;
using Role = net::Credentials::Role;
using Source = std::shared_ptr<net::CredentialSource>;
using testing::HasSubstr;

constexpr pki::days kLifetime{30};
constexpr const char* kHost = "lock1.example";

pki::CertificateAuthority open_ca(const pki::Credentials& ca) {
  return pki::CertificateAuthority::open({"ca.crt", ca.certificate}, {"ca.key", ca.key}, pki::wall_now())
      .value();
}

// The server and the client have separate CA files, so that a test can change what one of them trusts.
class TrustChange : public testing::Test {
 protected:
  Source source(const std::string& name, const pki::Credentials& issued, Role role) {
    return net::CredentialSource::open(write_files(folder_ / name, issued, root_.certificate), role).value();
  }
  TlsLink connect(const Source& client, const Source& server) {
    return {io_, {client->current(), kHost}, {server->current()}};
  }
  TlsLink connect() { return connect(client_, server_); }
  // A server refreshes its source on a timer. A client's source needs no such call.
  void server_trusts(const std::string& cas) {
    write_file(folder_ / "server.ca", cas);
    ASSERT_TRUE(server_->refresh().value().ok());
  }
  void client_trusts(const std::string& cas) { write_file(folder_ / "client.ca", cas); }
  std::string revoking(const pki::Credentials& issued) const {
    return ca_.revoke({{"revoked.crt", issued.certificate}}).value();
  }
  pki::Credentials renewed(const pki::Credentials& issued) const {
    return {ca_.renew({"old.crt", issued.certificate}, kLifetime).value(), issued.key};
  }

  TemporaryFolder folder_;
  pki::Credentials root_ = pki::make_ca(pki::wall_now(), kLifetime);
  pki::Credentials next_root_ = pki::make_ca(pki::wall_now(), kLifetime);
  pki::CertificateAuthority ca_ = open_ca(root_);
  pki::Credentials lock1_ = ca_.issue_server({kHost}, kLifetime);
  pki::Credentials alice_ = ca_.issue_client("alice", kLifetime);
  Source server_ = source("server", lock1_, Role::server);
  Source client_ = source("client", alice_, Role::client);
  boost::asio::io_context io_;
};

TEST_F(TrustChange, ARemovedCaClosesAnAcceptedConnection) {
  auto link = connect();
  ASSERT_TRUE(link.is_open());
  write_files(folder_ / "server", open_ca(next_root_).issue_server({kHost}, kLifetime), "");
  server_trusts(next_root_.certificate);
  ASSERT_TRUE(link.closes());
  EXPECT_THAT(link.accepted.why, HasSubstr("is no longer signed by a trusted CA"));
}

TEST_F(TrustChange, ARemovedCaClosesADialedConnection) {
  auto link = connect();
  ASSERT_TRUE(link.is_open());
  client_trusts(next_root_.certificate);
  ASSERT_TRUE(link.closes());
  EXPECT_THAT(link.dialed.why, HasSubstr("is no longer signed by a trusted CA"));
}

TEST_F(TrustChange, ARevokedCertificateAndItsRenewalLoseTheirAcceptedConnections) {
  const auto renewal = source("renewal", renewed(alice_), Role::client);
  const auto bob = source("bob", ca_.issue_client("bob", kLifetime), Role::client);
  const auto unrelated = connect(bob, server_);
  auto by_certificate = connect();
  auto by_key = connect(renewal, server_);
  server_trusts(revoking(alice_));
  for (auto* link : {&by_certificate, &by_key}) {
    ASSERT_TRUE(link->closes());
    EXPECT_THAT(link->accepted.why, HasSubstr("authenticated this connection has been revoked"));
  }
  EXPECT_TRUE(unrelated.is_open());
}

TEST_F(TrustChange, ARevokedCertificateAndItsRenewalLoseTheirDialedConnections) {
  const auto renewal = source("renewal", renewed(lock1_), Role::server);
  auto by_certificate = connect();
  auto by_key = connect(client_, renewal);
  client_trusts(revoking(lock1_));
  for (auto* link : {&by_certificate, &by_key}) {
    ASSERT_TRUE(link->closes());
    EXPECT_THAT(link->dialed.why, HasSubstr("authenticated this connection has been revoked"));
  }
}

TEST_F(TrustChange, ARevokedClientReceivesTheReasonOfItsRefusal) {
  server_trusts(revoking(alice_));
  auto link = connect();
  ASSERT_TRUE(link.closes());
  EXPECT_FALSE(link.accepted.is_ready);
  EXPECT_EQ(link.dialed.ended, Ended::certificate_refused);
  EXPECT_THAT(link.dialed.why, HasSubstr("it has been revoked"));
}

TEST_F(TrustChange, ARevokedKeyStaysRevokedThroughARenewalAndARotationOfTheCa) {
  const auto by_next = open_ca({next_root_.certificate + root_.certificate, next_root_.key});
  const pki::PemFile moved{"alice.crt", by_next.renew({"alice.crt", alice_.certificate}, kLifetime).value()};
  const auto after_renewal = open_ca({revoking(alice_), root_.key}).renew_itself(kLifetime).value();
  const auto only_next = open_ca({next_root_.certificate + after_renewal, next_root_.key}).certificate();
  EXPECT_TRUE(pki::is_revoked_in({"ca.crt", only_next}, moved));
  EXPECT_FALSE(pki::is_revoked_in({"ca.crt", only_next}, {"lock1.crt", lock1_.certificate}));
}

TEST_F(TrustChange, ARenewedCaClosesNoConnection) {
  const auto kept = connect();
  // Connections are checked in the order of their handshakes, so the end of this one proves a check of
  // `kept`.
  const auto bob = ca_.issue_client("bob", kLifetime);
  auto last = connect(source("bob", bob, Role::client), server_);
  const auto cas = open_ca({revoking(bob), root_.key}).renew_itself(2 * kLifetime).value();
  client_trusts(cas);
  server_trusts(cas);
  ASSERT_TRUE(last.closes());
  EXPECT_TRUE(kept.is_open()) << kept.dialed.why << kept.accepted.why;
}

TEST_F(TrustChange, ARevocationCountsWhileTheOtherFilesAreUnusable) {
  auto link = connect();
  write_file(folder_ / "server.key", "half");
  write_file(folder_ / "server.ca", revoking(alice_));
  EXPECT_FALSE(server_->refresh());
  ASSERT_TRUE(link.closes());
  EXPECT_THAT(link.accepted.why, HasSubstr("has been revoked"));
}

TEST_F(TrustChange, ACorruptCrlIsRefused) {
  const auto cas = revoking(alice_);
  write_file(folder_ / "server.ca", cas.substr(0, cas.size() - 60));
  EXPECT_FALSE(server_->load().ok());
}

TEST_F(TrustChange, UnchangedFilesAreRetriedUntilTheyAreUsable) {
  const TestCa ca("early");
  const auto early = ca.issue({.name = kHost,
                               .alternatives = std::string("DNS:") + kHost,
                               .usage = "serverAuth",
                               .begins = std::chrono::seconds(3)});
  const auto previous = server_->current();
  write_files(folder_ / "server", early, ca.certificate());
  EXPECT_FALSE(server_->refresh());
  EXPECT_THAT(server_->refresh().value().error(), HasSubstr("not valid yet"));
  const auto valid_from = server_->usable_from();
  ASSERT_TRUE(valid_from);
  while (pki::wall_now() < *valid_from) std::this_thread::sleep_until(*valid_from);
  EXPECT_TRUE(server_->refresh().value().ok());
  EXPECT_NE(server_->current(), previous);
}

TEST_F(TrustChange, ARequestedReloadLoadsUnchangedFiles) {
  EXPECT_FALSE(server_->refresh());
  server_->request_reload();
  EXPECT_TRUE(server_->refresh().value().ok());
}

// RFC 8446 §6.1. OpenSSL reports an end of file without the alert as SSL_ERROR_SSL.
TEST_F(TrustChange, AClosingConnectionSendsCloseNotify) {
  auto sockets = socket_pair(io_);
  net::Turn turn(io_);
  const auto accepted = std::make_shared<net::Connection>(std::move(sockets.second),
                                                          net::TlsServer{server_->current()}, turn, 0);
  bool is_closed = false;
  accepted->start({.frame = [](const wire::Frame&) {},
                   .ready = [&] { accepted->close("done"); },
                   .closed = [&](Ended, const std::string&) { is_closed = true; }});
  auto read_result = std::async(std::launch::async, [&] {
    const auto credentials = client_->current();
    const auto ssl = credentials->connect(kHost);
    SSL_set_fd(ssl.get(), sockets.first.native_handle());
    char byte = 0;
    const int connected = SSL_connect(ssl.get());
    return SSL_get_error(ssl.get(), connected == 1 ? SSL_read(ssl.get(), &byte, 1) : connected);
  });
  EXPECT_TRUE(run_loop_until(io_, [&] { return is_closed; }));
  accepted->abandon();
  EXPECT_EQ(read_result.get(), SSL_ERROR_ZERO_RETURN);
}

}  // namespace
}  // namespace testing_net::trust_change
