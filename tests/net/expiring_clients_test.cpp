#include "net/tls/expiring_clients.hpp"

#include <gtest/gtest.h>

namespace net {
namespace {

constexpr pki::Time kFirstUse{pki::days(20'000)};

TEST(ExpiringClientCertificates, AreReportedOnceAndForgottenADayAfterTheirLastUse) {
  ExpiringClients clients;
  const Expiry certificate{false, "ci", kFirstUse + pki::days(9)};
  clients.note_use(certificate, kFirstUse);
  EXPECT_EQ(clients.update(kFirstUse).size(), 1U);
  clients.note_use(certificate, kFirstUse + pki::days(1));
  EXPECT_TRUE(clients.update(kFirstUse + pki::days(2)).empty());
  EXPECT_EQ(clients.first_end(), certificate.ends);
  clients.update(kFirstUse + pki::days(3));
  EXPECT_FALSE(clients.first_end());
}

TEST(ExpiringClientCertificates, KeepTheFirstToExpireAtTheLimit) {
  ExpiringClients clients;
  for (std::size_t i = 0; i < ExpiringClients::kCertificatesMax; ++i)
    clients.note_use({false, std::to_string(i), kFirstUse + pki::days(9)}, kFirstUse);
  clients.note_use({false, "soon", kFirstUse + pki::days(1)}, kFirstUse);
  EXPECT_EQ(clients.update(kFirstUse).size(), ExpiringClients::kCertificatesMax);
  EXPECT_EQ(clients.first_end(), kFirstUse + pki::days(1));
}

}  // namespace
}  // namespace net
