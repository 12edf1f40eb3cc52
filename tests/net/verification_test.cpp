// Compares which chains and host names a handshake accepts with the verdicts of `openssl verify`.
#include <cstdlib>
#include <gtest/gtest.h>

#include "net/pki/issue.hpp"
#include "net/pki/names.hpp"
#include "net/pki/pem.hpp"
#include "net/pki/x509.hpp"
#include "tests/net/support.hpp"
#include "tests/net/test_ca.hpp"
#include "tests/net/tls_link.hpp"

namespace testing_net::verification {
namespace {

using Extensions = std::vector<pki::Extension>;

constexpr const char* kHost = "lock1.example.org";

struct Signed {
  pki::KeyHandle key = pki::make_key();
  pki::X509Handle certificate;

  // A null `issuer` makes it self-signed.
  Signed(const std::string& name, const Extensions& extensions, const Signed* issuer)
      : certificate(pki::issue(*key, name, pki::period_from(pki::wall_now(), pki::days(1)), extensions,
                               issuer ? pki::Issuer{issuer->certificate.get(), issuer->key.get()}
                                      : pki::Issuer{nullptr, key.get()})) {}
  std::string pem() const { return pki::pem_of(*certificate); }
};

pki::Extension usage(const std::string& value) {
  return {NID_ext_key_usage, value};
}

pki::Extension names(const std::string& value) {
  return {NID_subject_alt_name, value};
}

class Verification : public testing::Test {
 protected:
  using Credentials = std::shared_ptr<const net::Credentials>;

  void SetUp() override {
    if (std::system("openssl version >/dev/null 2>&1") != 0) GTEST_SKIP() << "openssl is not installed";
  }

  // Loads the chain as a client does, because a server would refuse to start with most of them.
  Credentials chain(const Extensions& of_intermediate, const Extensions& of_leaf) {
    const Signed intermediate("intermediate", of_intermediate, &root_);
    const Signed leaf(kHost, of_leaf, &intermediate);
    const auto files = write_files(folder_ / "chain",
                                   {leaf.pem() + intermediate.pem(), pki::pem_of(*leaf.key)}, root_.pem());
    return net::Credentials::load(files, net::Credentials::Role::client).value();
  }
  // Checks the last chain.
  bool openssl_accepts(const std::string& options) const {
    const auto path = "'" + folder_ / "chain" + "'";
    const auto command = "openssl verify -no-CApath -no-CAstore -CAfile " + path + ".ca -untrusted " + path +
                         ".crt " + options + " " + path + ".crt >/dev/null 2>&1";
    return std::system(command.c_str()) == 0;
  }
  bool is_accepted_as_server(const Credentials& server, const std::string& host) {
    return TlsLink(io_, {good_, host}, {server}).dialed.is_ready;
  }
  // A certificate for neither purpose completes the handshake, but gets no identity.
  bool is_accepted_as_caller(const Credentials& caller) {
    const TlsLink link(io_, {caller, kHost}, {good_});
    if (!link.accepted.is_ready) return false;
    const auto& seen = *link.accepted.connection->stream().certificate();
    return pki::is_for_clients(seen) || pki::is_for_servers(seen);
  }

  const pki::Extension kCa{NID_basic_constraints, "critical,CA:TRUE"};
  const pki::Extension kBoth = usage("serverAuth,clientAuth");
  const pki::Extension kName = names(std::string("DNS:") + kHost);
  TemporaryFolder folder_;
  Signed root_{"root", {kCa}, nullptr};
  Credentials good_ = chain({kCa}, {kName, kBoth});
  boost::asio::io_context io_;
};

TEST_F(Verification, OfChainsAgreesWithOpenssl) {
  struct Row {
    const char* what;
    Extensions intermediate, leaf;
    bool is_server, is_client;
  };
  const Row rows[] = {
      {"both usages", {kCa}, {kName, kBoth}, true, true},
      {"serverAuth", {kCa}, {kName, usage("serverAuth")}, true, false},
      {"clientAuth", {kCa}, {kName, usage("clientAuth")}, false, true},
      {"mail", {kCa}, {kName, usage("emailProtection")}, false, false},
      {"any usage", {kCa}, {kName, usage("anyExtendedKeyUsage")}, false, false},
      {"a key for signatures", {kCa}, {kName, kBoth, {NID_key_usage, "digitalSignature"}}, true, true},
      {"a key for CRLs", {kCa}, {kName, kBoth, {NID_key_usage, "cRLSign"}}, false, false},
      {"a CA for servers", {kCa, usage("serverAuth")}, {kName, kBoth}, true, false},
      {"a CA for clients", {kCa, usage("clientAuth")}, {kName, kBoth}, false, true},
      {"a CA for mail", {kCa, usage("emailProtection")}, {kName, kBoth}, false, false},
      {"a client of a CA for servers",
       {kCa, usage("serverAuth")},
       {kName, usage("clientAuth")},
       false,
       false},
      {"a server of a CA for clients",
       {kCa, usage("clientAuth")},
       {kName, usage("serverAuth")},
       false,
       false},
      {"an issuer that is no CA", {{NID_basic_constraints, "CA:FALSE"}}, {kName, kBoth}, false, false},
      {"a CA that may not sign", {kCa, {NID_key_usage, "cRLSign"}}, {kName, kBoth}, false, false},
      {"a permitted name",
       {kCa, {NID_name_constraints, "permitted;DNS:example.org"}},
       {kName, kBoth},
       true,
       true},
      {"an excluded name",
       {kCa, {NID_name_constraints, "excluded;DNS:example.org"}},
       {kName, kBoth},
       false,
       false},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.what);
    const auto credentials = chain(row.intermediate, row.leaf);
    EXPECT_EQ(openssl_accepts("-purpose sslserver"), row.is_server);
    EXPECT_EQ(openssl_accepts("-purpose sslclient"), row.is_client);
    EXPECT_EQ(is_accepted_as_server(credentials, kHost), row.is_server);
    // A peer dials with its server certificate.
    EXPECT_EQ(is_accepted_as_caller(credentials), row.is_client || row.is_server);
  }
}

TEST_F(Verification, TakesACertificateWithoutUsagesForAClientOnly) {
  const auto credentials = chain({kCa}, {kName});
  EXPECT_TRUE(openssl_accepts("-purpose sslserver"));
  EXPECT_FALSE(is_accepted_as_server(credentials, kHost));
  EXPECT_TRUE(is_accepted_as_caller(credentials));
}

TEST_F(Verification, GivesNoPeerRightsThatTheCaDoesNotHave) {
  const TlsLink link(io_, {chain({kCa, usage("clientAuth")}, {kName, kBoth}), kHost}, {good_});
  ASSERT_TRUE(link.is_open());
  EXPECT_FALSE(pki::is_for_servers(*link.accepted.connection->stream().certificate()));
}

TEST_F(Verification, OfHostsAgreesWithOpensslExceptWhereRfc9525OrCurlDiffers) {
  struct Row {
    const char *names, *host;
    bool is_valid;
    bool openssl_differs = false;
  };
  const Row rows[] = {
      {"DNS:a.example.org", "a.example.org", true},
      {"DNS:a.example.org", "A.Example.ORG", true},
      {"DNS:a.example.org", "b.example.org", false},
      {"DNS:a.example.org", kHost, false},
      {"DNS:*.example.org", "a.example.org", true},
      {"DNS:*.example.org", "a.b.example.org", false},
      {"DNS:*.example.org", "example.org", false},
      {"IP:192.0.2.1", "192.0.2.1", true},
      {"IP:192.0.2.1", "192.0.2.2", false},
      {"DNS:192.0.2.1", "192.0.2.1", false},
      {"IP:2001:db8::1", "2001:DB8:0::1", true},
      {"DNS:a.example.org", "a.example.org.", true, true},
      {"DNS:a.example.org.", "a.example.org", true, true},
      {"DNS:a*.example.org", "ab.example.org", false, true},
      {"IP:192.0.2.1", kHost, false, true},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(std::string(row.names) + " for " + row.host);
    const auto credentials = chain({kCa}, {names(row.names), kBoth});
    const std::string option = pki::is_address(row.host) ? "-verify_ip " : "-verify_hostname ";
    EXPECT_EQ(openssl_accepts("-purpose sslserver " + option + row.host),
              row.is_valid != row.openssl_differs);
    EXPECT_EQ(is_accepted_as_server(credentials, row.host), row.is_valid);
    // A server checks its own address and those of its peers with this function.
    EXPECT_EQ(pki::is_valid_for(*credentials->certificate(), row.host), row.is_valid);
  }
}

}  // namespace
}  // namespace testing_net::verification
