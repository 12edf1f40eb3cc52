// Tests which account a certificate's subject names.
#include <gmock/gmock.h>

#include "tests/cli/certified_cluster.hpp"

namespace certified {
namespace {

class CertificateAccounts : public CertifiedCluster {
 protected:
  void SetUp() override { ASSERT_TRUE(start_alone()); }

  // Returns "refused" if the server does not serve that certificate.
  std::string account_of(const std::vector<testing_net::Attribute>& subject,
                         const std::string& alternatives = "", const std::string& usage = "clientAuth") {
    issue("client", {.name = "", .alternatives = alternatives, .usage = usage, .subject = subject});
    const auto outcome = as("client", {"access"});
    const std::string before = "you are ";
    if (outcome.code != 0) return "refused";
    return outcome.out.substr(before.size(), outcome.out.find('\n') - before.size());
  }
};

TEST_F(CertificateAccounts, AreTheWholeSubjectIfNoSingleCommonNameStandsForIt) {
  EXPECT_EQ(account_of({{"DC", "org"}, {"CN", "Users"}, {"CN", "kim"}}), "CN=kim,CN=Users,DC=org");
  EXPECT_EQ(account_of({{"CN", "Users"}, {"CN", "kim,CN=lee"}}), "CN=kim\\,CN=lee,CN=Users");
  EXPECT_EQ(account_of({{"CN", "Users"}, {"CN", std::string("kim\0x", 5)}}), "CN=kim\\00x,CN=Users");
  EXPECT_EQ(account_of({{"CN", ""}, {"CN", "kim"}}, "DNS:shared.example"), "CN=kim,CN=");
  EXPECT_EQ(account_of({{"CN", "kim"}, {"UID", "7", V_ASN1_UTF8STRING, true}}), "UID=7+CN=kim");
}

TEST_F(CertificateAccounts, AreTheCommonNameInAnyEncodingElseTheFirstAlternativeName) {
  EXPECT_EQ(account_of({{"O", "example"}, {"OU", "a", V_ASN1_UTF8STRING, true}, {"CN", "kim"}}), "kim");
  EXPECT_EQ(account_of({{"CN", "kim"}, {"CN", "kim"}}), "kim");
  EXPECT_EQ(account_of({{"CN", std::string("\0z\0o\0\xeb", 6), V_ASN1_BMPSTRING}}), "zoë");
  EXPECT_EQ(account_of({{"CN", "zo\xeb", V_ASN1_T61STRING}}), "zoë");
  EXPECT_EQ(account_of({{"O", "example"}}, "IP:10.0.0.1,email:kim@example.org"), "kim@example.org");
  EXPECT_EQ(account_of({{"O", "example"}}, "IP:10.0.0.1", "serverAuth,clientAuth"), "10.0.0.1");
}

TEST_F(CertificateAccounts, AreNotSharedByCertificatesWhoseNamesAreUnusable) {
  for (const auto& name :
       Arguments{"@ops", "*", "unix:root", std::string("kim\0x", 5), std::string(129, 'k')})
    EXPECT_EQ(account_of({{"CN", name}}, "IP:" + host_, "serverAuth,clientAuth"), "refused") << name;
}

TEST_F(CertificateAccounts, AreShownByCertShow) {
  issue("ci", with_both_usages("ci"));
  EXPECT_THAT(run({world::lockctl(), "cert", "show", "ci.crt", "server.crt"}).out,
              testing::ContainsRegex("ci.crt +client +ci .*server.crt +server +127"));
}

}  // namespace
}  // namespace certified
