// Tests that invalid credential files get a one-line error, and that changed files are reloaded together.
#include <filesystem>
#include <gtest/gtest.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include "net/pki/pem_file.hpp"
#include "net/tls/credential_source.hpp"
#include "tests/net/support.hpp"
#include "tests/net/test_ca.hpp"

namespace testing_net {
namespace {

using namespace std::chrono_literals;
using net::Credentials;

const CertificateSpec kServer{.name = "lock1", .alternatives = "DNS:lock1.example", .usage = "serverAuth"};

class CredentialFiles : public testing::Test {
 protected:
  std::string problem(const net::CredentialFiles& files, Credentials::Role role = Credentials::Role::server) {
    const auto loaded = Credentials::load(files, role);
    return loaded ? "" : loaded.error();
  }
  std::string problem(const CertificateSpec& spec) {
    return problem(write_files(folder_ / "wish", ca_.issue(spec), ca_.certificate()));
  }

  TemporaryFolder folder_;
  TestCa ca_{"authority"};
  net::CredentialFiles good_ = write_files(folder_ / "good", ca_.issue(kServer), ca_.certificate());
};

#define EXPECT_SAYS(text, part) EXPECT_NE((text).find(part), std::string::npos) << (text)

TEST_F(CredentialFiles, AreTakenWhereTheyBelongTogether) {
  EXPECT_EQ(problem(good_), "");
}

TEST_F(CredentialFiles, ThatAreMissingOrHoldSomethingElseAreNamed) {
  auto files = good_;
  files.certificate = folder_ / "nowhere";
  EXPECT_SAYS(problem(files), "cannot read " + files.certificate + ": No such file");
  files = good_;
  files.key = good_.certificate;
  EXPECT_SAYS(problem(files), "contains no PEM private key");
  files = good_;
  files.authorities = good_.key;
  EXPECT_SAYS(problem(files), files.authorities + " contains a private key, not a certificate");
}

TEST_F(CredentialFiles, AreTakenAsWindowsSavesThem) {
  for (const auto& path : {good_.certificate, good_.key, good_.authorities}) {
    const auto file = pki::read_pem_file(path);
    std::string text = "\xEF\xBB\xBF";
    for (const char c : file->text) text += c == '\n' ? std::string("\r\n") : std::string(1, c);
    write_file(path, text);
  }
  EXPECT_EQ(problem(good_), "");
}

TEST_F(CredentialFiles, MayHaveKeysOfAnyUsualKind) {
  for (const auto* kind : {"P-521", "ED25519", "ED448", "RSA"}) {
    auto spec = kServer;
    spec.key = kind;
    EXPECT_EQ(problem(spec), "") << kind;
  }
}

TEST_F(CredentialFiles, AreNamedWhereTheyWantAPassphrase) {
  write_file(
      good_.key,
      "-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n"
      "DEK-Info: AES-128-CBC,BD95BA012D084CEE80A37F0CE8506035\n\nAAAA\n-----END EC PRIVATE KEY-----\n");
  EXPECT_SAYS(problem(good_), "is encrypted, and passphrases are not supported");
}

TEST_F(CredentialFiles, OfTwoCertificatesAreRefused) {
  auto files = good_;
  files.key = write_files(folder_ / "other", ca_.issue(kServer), "").key;
  EXPECT_SAYS(problem(files), "the key does not match");
}

TEST_F(CredentialFiles, AreRefusedOutOfTheirTime) {
  auto spec = kServer;
  spec.ends = -1min;
  EXPECT_SAYS(problem(spec), "the certificate has expired");
  spec = kServer;
  spec.begins = 1h;
  EXPECT_SAYS(problem(spec), "the certificate is not valid yet");
}

TEST_F(CredentialFiles, OfAClientMakeNoServer) {
  auto spec = kServer;
  for (const auto* usage : {"clientAuth", ""}) {
    spec.usage = usage;
    EXPECT_SAYS(problem(spec), "not a server certificate");
  }
}

TEST_F(CredentialFiles, WithoutATrustedCaAreRefused) {
  const TestCa other("other");
  write_file(good_.authorities, other.certificate());
  EXPECT_SAYS(problem(good_), "is not signed by a CA in");
  write_file(good_.authorities, other.certificate() + ca_.certificate());
  EXPECT_EQ(problem(good_), "");
}

TEST_F(CredentialFiles, WhoseKeyOthersCanReadAreWarnedOf) {
  EXPECT_TRUE(Credentials::load(good_, Credentials::Role::server).value()->warnings().empty());
  std::filesystem::permissions(good_.key, std::filesystem::perms::others_read,
                               std::filesystem::perm_options::add);
  EXPECT_SAYS(Credentials::load(good_, Credentials::Role::server).value()->warnings().at(0), "chmod 600");
}

// A zone is local to one machine, so no certificate contains it.
TEST_F(CredentialFiles, ExpectTheHostThatIsDialledWhateverItsZone) {
  const auto client = Credentials::load(good_, Credentials::Role::client).value();
  const auto expected = [&](const std::string& host) {
    const auto ssl = client->connect(host);
    char* address = X509_VERIFY_PARAM_get1_ip_asc(SSL_get0_param(ssl.get()));
    std::string text = address ? address : "any host";
    OPENSSL_free(address);
    return text;
  };
  EXPECT_NE(expected("fe80::1"), "any host");
  EXPECT_EQ(expected("fe80::1%eth0"), expected("fe80::1"));
}

TEST_F(CredentialFiles, ReportTheirExpiry) {
  const auto expiries = Credentials::load(good_, Credentials::Role::server).value()->expiries();
  ASSERT_EQ(expiries.size(), 2u);
  EXPECT_EQ(expiries[0].name, "lock1");
  EXPECT_FALSE(expiries[0].is_authority);
  EXPECT_NEAR(static_cast<double>((expiries[0].ends - pki::wall_now()).count()), 24 * 3600, 60);
  EXPECT_EQ(expiries[1].name, "authority");
  EXPECT_TRUE(expiries[1].is_authority);
}

TEST_F(CredentialFiles, AreReloadedOnceTheyMatch) {
  const auto source = net::CredentialSource::open(good_, Credentials::Role::server).value();
  const auto previous = source->current();
  EXPECT_FALSE(source->refresh());
  const auto next = ca_.issue(kServer);
  write_file(good_.certificate, next.certificate);
  EXPECT_FALSE(source->refresh()) << "the key may be about to follow";
  EXPECT_EQ(source->current(), previous);
  write_file(good_.key, next.key);
  const auto changed = source->refresh();
  ASSERT_TRUE(changed);
  EXPECT_TRUE(changed->ok());
  EXPECT_NE(source->current(), previous);
}

TEST_F(CredentialFiles, ThatStayInvalidAreReportedOnceAndNotLoaded) {
  const auto source = net::CredentialSource::open(good_, Credentials::Role::server).value();
  const auto previous = source->current();
  write_file(good_.certificate, "half");
  EXPECT_FALSE(source->refresh());
  const auto wrong = source->refresh();
  ASSERT_TRUE(wrong);
  EXPECT_SAYS(wrong->error(), "contains no PEM certificate");
  EXPECT_FALSE(source->refresh());
  EXPECT_EQ(source->current(), previous);
}

}  // namespace
}  // namespace testing_net
