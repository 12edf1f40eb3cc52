// Checks issued certificates with OpenSSL's own verification, including its strict RFC 5280 checks.
#include "net/pki/certificate_authority.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "net/pki/certificate.hpp"
#include "net/pki/pem.hpp"
#include "net/pki/x509.hpp"
#include "tests/net/pki/verification.hpp"

namespace pki_test {
namespace {

using pki::days;
using testing::HasSubstr;
using namespace std::chrono_literals;

const pki::Time kNow = std::chrono::sys_days(std::chrono::year(2030) / 6 / 1) + 12h;

struct Issuer {
  explicit Issuer(pki::Time now = kNow, days lifetime = days(3650))
      : credentials(pki::make_ca(now, lifetime)), ca(open({}, now)) {}
  // Opens the CA with the certificates of `others` after its own.
  pki::CertificateAuthority open(const std::string& others, pki::Time now) const {
    return pki::CertificateAuthority::open({"ca.crt", credentials.certificate + others},
                                           {"ca.key", credentials.key}, now)
        .value();
  }
  const std::string& certificate() const { return credentials.certificate; }

  pki::Credentials credentials;
  pki::CertificateAuthority ca;
};

std::string verdict_of(const Issuer& issuer, const std::string& certificate, int purpose,
                       const std::string& host = {}, const std::string& address = {}, pki::Time at = kNow) {
  return verdict(certificate, issuer.certificate(), {purpose, host, address, at});
}

int purpose_server() {
  return X509_PURPOSE_SSL_SERVER;
}
int purpose_client() {
  return X509_PURPOSE_SSL_CLIENT;
}

TEST(CertificateAuthority, IssuesServersForAnAddressWhateverItsZone) {
  const Issuer issuer;
  const auto server = parsed(issuer.ca.issue_server({"fe80::1"}, days(365)).certificate);
  EXPECT_TRUE(pki::is_valid_for(*server, "fe80::1%eth0"));
  EXPECT_FALSE(pki::is_valid_for(*server, "fe80::2%eth0"));
}

TEST(CertificateAuthority, IssuesServersOnlyForTheirHosts) {
  const Issuer issuer;
  const auto server =
      issuer.ca.issue_server({"10.0.0.1", "fd00::1", "lock1.example", "*.lockd.example"}, days(365))
          .certificate;
  const auto verdict_for = [&](const std::string& host, const std::string& address) {
    return verdict_of(issuer, server, purpose_server(), host, address);
  };
  EXPECT_EQ(verdict_for("", "10.0.0.1"), "ok");
  EXPECT_EQ(verdict_for("", "fd00::1"), "ok");
  EXPECT_EQ(verdict_for("lock1.example", ""), "ok");
  EXPECT_EQ(verdict_for("a.lockd.example", ""), "ok");
  EXPECT_EQ(verdict_for("", "10.0.0.2"), "IP address mismatch");
  EXPECT_EQ(verdict_for("", "127.0.0.1"), "IP address mismatch");
  EXPECT_EQ(verdict_for("localhost", ""), "hostname mismatch");
  EXPECT_EQ(verdict_for("a.b.lockd.example", ""), "hostname mismatch");
  // Servers dial each other.
  EXPECT_EQ(verdict_of(issuer, server, purpose_client()), "ok");
}

TEST(CertificateAuthority, IssuesClientsThatCannotActAsServers) {
  const Issuer issuer;
  const auto client = issuer.ca.issue_client("Zoë's laptop", days(365)).certificate;
  EXPECT_EQ(verdict_of(issuer, client, purpose_client()), "ok");
  EXPECT_NE(verdict_of(issuer, client, purpose_server()), "ok");
  EXPECT_EQ(pki::describe({"", client})->front().name, "Zoë's laptop");
}

TEST(DescriptionOfACertificate, ShowsItsRole) {
  const Issuer issuer;
  const auto of = [](const std::string& pem) { return pki::describe({"", pem})->front(); };
  const auto server = of(issuer.ca.issue_server({"a"}, days(1)).certificate);
  EXPECT_TRUE(server.for_servers && server.for_clients && !server.is_authority);
  const auto client = of(issuer.ca.issue_client("a", days(1)).certificate);
  EXPECT_TRUE(!client.for_servers && client.for_clients);
  const auto ca = of(issuer.certificate());
  EXPECT_TRUE(ca.is_authority && !ca.for_servers && !ca.for_clients);
  // A certificate without extended key usage is not for servers.
  const auto silent = parsed(issuer.ca.issue_server({"a"}, days(1)).certificate);
  X509_EXTENSION_free(
      X509_delete_ext(silent.get(), X509_get_ext_by_NID(silent.get(), NID_ext_key_usage, -1)));
  const auto key = pki::parse_key({"", issuer.credentials.key});
  ASSERT_GT(X509_sign(silent.get(), key->get(), EVP_sha256()), 0);
  const auto described = of(pki::pem_of(*silent));
  EXPECT_TRUE(!described.for_servers && described.for_clients);
}

TEST(CertificateAuthority, IssuesCertificatesThatCannotSignOthers) {
  const Issuer issuer;
  const auto server = issuer.ca.issue_server({"a"}, days(365));
  const auto opened =
      pki::CertificateAuthority::open({"a.crt", server.certificate}, {"a.key", server.key}, kNow);
  ASSERT_FALSE(opened);
  EXPECT_EQ(opened.error(), "a.crt is not a CA certificate and cannot sign others");
  // The path length forbids intermediate CAs too.
  EXPECT_EQ(X509_get_pathlen(parsed(issuer.certificate()).get()), 0);
}

TEST(CertificateAuthority, MarksWhatMustBeUnderstoodAsCritical) {
  const Issuer issuer;
  for (const auto& pem : {issuer.certificate(), issuer.ca.issue_server({"a"}, days(1)).certificate,
                          issuer.ca.issue_client("a", days(1)).certificate}) {
    const auto certificate = parsed(pem);
    for (const int nid : {NID_basic_constraints, NID_key_usage}) {
      const int at = X509_get_ext_by_NID(certificate.get(), nid, -1);
      ASSERT_GE(at, 0);
      EXPECT_EQ(X509_EXTENSION_get_critical(X509_get_ext(certificate.get(), at)), 1);
    }
    EXPECT_NE(X509_get0_subject_key_id(certificate.get()), nullptr);
    EXPECT_NE(X509_get0_authority_key_id(certificate.get()), nullptr);
    EXPECT_EQ(X509_get_signature_nid(certificate.get()), NID_ecdsa_with_SHA256);
    EXPECT_EQ(EVP_PKEY_get_bits(X509_get0_pubkey(certificate.get())), 256);
  }
}

TEST(CertificateAuthority, GeneratesUniqueSerialsAndKeys) {
  const Issuer issuer;
  const auto one = issuer.ca.issue_client("a", days(1));
  const auto other = issuer.ca.issue_client("a", days(1));
  EXPECT_NE(one.key, other.key);
  const auto serial = [](const std::string& pem) { return pki::describe({"", pem})->front().serial; };
  EXPECT_EQ(serial(one.certificate).size(), 32u);
  EXPECT_NE(serial(one.certificate), serial(other.certificate));
  EXPECT_NE(pki::describe({"", issuer.certificate()})->front().name,
            pki::describe({"", Issuer().certificate()})->front().name);
}

TEST(CertificateAuthority, AllowsForClockSkew) {
  const Issuer issuer;
  const auto client = issuer.ca.issue_client("a", days(365)).certificate;
  const auto at = [&](pki::Time time) { return verdict_of(issuer, client, purpose_client(), "", "", time); };
  EXPECT_EQ(at(kNow - 59min), "ok");
  EXPECT_EQ(at(kNow - 61min), "certificate is not yet valid");
  EXPECT_EQ(at(kNow + days(365) - 1s), "ok");
  EXPECT_EQ(at(kNow + days(365) + 1s), "certificate has expired");
}

TEST(CertificateAuthority, IssuesNothingThatOutlivesIt) {
  const Issuer issuer(kNow, days(100));
  const auto ends = [](const std::string& pem) { return pki::describe({"", pem})->front().period.not_after; };
  EXPECT_EQ(ends(issuer.ca.issue_server({"a"}, days(99)).certificate), kNow + days(99));
  EXPECT_EQ(ends(issuer.ca.issue_server({"a"}, days(365)).certificate), kNow + days(100));
  EXPECT_EQ(issuer.ca.ends(), kNow + days(100));
}

TEST(CertificateAuthority, ReportsThatItHasExpiredOrIsNotYetValid) {
  const Issuer issuer(kNow, days(10));
  EXPECT_TRUE(issuer.ca.check_valid());
  EXPECT_EQ(issuer.open("", kNow + days(10)).check_valid().error(), "the CA in ca.crt expired on 2030-06-11");
  EXPECT_THAT(issuer.open("", kNow - days(1)).check_valid().error(), HasSubstr("check the system clock"));
}

TEST(CertificateAuthority, RenewsWithTheSameKeyNamesAndUses) {
  const Issuer issuer;
  const auto old = issuer.ca.issue_server({"10.0.0.1", "lock1.example"}, days(30));
  const auto later = kNow + days(40);
  const auto renewed = issuer.open("", later).renew({"a.crt", old.certificate}, days(365));
  ASSERT_TRUE(renewed) << renewed.error();
  EXPECT_EQ(verdict_of(issuer, renewed.value(), purpose_server(), "lock1.example", "", later), "ok");
  EXPECT_EQ(verdict_of(issuer, renewed.value(), purpose_server(), "", "10.0.0.1", later + days(364)), "ok");
  EXPECT_TRUE(pki::is_key_of({"", old.key}, {"", renewed.value()}).value());
  EXPECT_NE(pki::describe({"", renewed.value()})->front().serial,
            pki::describe({"", old.certificate})->front().serial);
}

TEST(CertificateAuthority, RenewsNothingOfAnotherCa) {
  const Issuer issuer, other_issuer;
  const auto client = other_issuer.ca.issue_client("a", days(1));
  EXPECT_EQ(issuer.ca.renew({"a.crt", client.certificate}, days(1)).error(),
            "a.crt was not signed by the CA in ca.crt");
  EXPECT_FALSE(issuer.ca.renew({"ca.crt", issuer.certificate()}, days(1)));
}

TEST(CertificateAuthority, KeepsWhatItHasIssuedValidWhenItIsRenewed) {
  const Issuer issuer(kNow, days(400));
  const auto later = kNow + days(390);
  const auto server = issuer.open("", later - days(300)).issue_server({"a"}, days(310)).certificate;
  const auto renewed = issuer.open("", later).renew_itself(days(3650)).value();
  EXPECT_EQ(verdict(server, renewed, {purpose_server(), "a", "", later}), "ok");
  const auto again =
      pki::CertificateAuthority::open({"ca.crt", renewed}, {"ca.key", issuer.credentials.key}, later);
  const auto next = again->issue_server({"a"}, days(3000)).certificate;
  EXPECT_EQ(verdict(next, renewed, {purpose_server(), "a", "", later + days(2999)}), "ok");
}

TEST(CertificateAuthority, ReplacesAnotherWithoutALockout) {
  const Issuer old, successor;
  const auto server = old.ca.issue_server({"a"}, days(365)).certificate;
  const auto both = successor.certificate() + old.certificate();
  const auto ca = successor.open(old.certificate(), kNow);
  const auto renewed = ca.renew({"a.crt", server}, days(365)).value();
  EXPECT_EQ(verdict(server, both, {purpose_server(), "a", "", kNow}), "ok");
  EXPECT_EQ(verdict(renewed, both, {purpose_server(), "a", "", kNow}), "ok");
  EXPECT_EQ(ca.certificate(), successor.certificate());
  EXPECT_EQ(verdict_of(successor, renewed, purpose_server(), "a"), "ok");
  EXPECT_NE(verdict_of(successor, server, purpose_server(), "a"), "ok");
}

TEST(CertificateAuthority, TakesAHostTooLongForACommonName) {
  const Issuer issuer;
  const auto host = std::string(60, 'a') + ".lockd.example";
  const auto server = issuer.ca.issue_server({host}, days(1)).certificate;
  EXPECT_EQ(verdict_of(issuer, server, purpose_server(), host), "ok");
}

TEST(CertificateAuthority, IssuesWithWhateverKeyItHas) {
  for (const auto& key :
       {pki::KeyHandle(EVP_RSA_gen(2048)), pki::KeyHandle(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"))}) {
    const Issuer template_of;
    auto certificate = parsed(template_of.certificate());
    X509_set_pubkey(certificate.get(), key.get());
    const bool has_digest = EVP_PKEY_get_id(key.get()) == EVP_PKEY_RSA;
    ASSERT_GT(X509_sign(certificate.get(), key.get(), has_digest ? EVP_sha256() : nullptr), 0);
    const auto both = pki::pem_of(*certificate) + pki::pem_of(*key);
    const auto ca = pki::CertificateAuthority::open({"ca.crt", both}, {"ca.key", both}, kNow);
    ASSERT_TRUE(ca) << ca.error();
    const auto client = ca->issue_client("a", days(1)).certificate;
    EXPECT_EQ(X509_verify(parsed(client).get(), key.get()), 1);
  }
}

}  // namespace
}  // namespace pki_test
