// Tests which parts of a message are redacted.
#include "core/base/redact.hpp"

#include <gtest/gtest.h>

#include "net/tls/access_key.hpp"
#include "tests/net/test_ca.hpp"

namespace testing_net {
namespace {

TEST(Redact, HidesEveryLineOfAPrivateKeyAndKeepsTheSentence) {
  const TestCa ca("authority");
  for (const auto* kind : {"P-256", "RSA"}) {
    const auto key = ca.issue({.name = "ci", .alternatives = "", .usage = "", .key = kind}).key;
    EXPECT_EQ(base::redact("'" + key + "' is no host"),
              "'-----BEGIN PRIVATE KEY-----[hidden]\n-----END PRIVATE KEY-----\n' is no host");
  }
}

TEST(Redact, HidesAnAccessKey) {
  EXPECT_EQ(base::redact("cannot read /tmp/" + net::make_access_key() + ": no such file"),
            "cannot read /tmp/[hidden]: no such file");
}

TEST(Redact, KeepsPathsDigestsAndLockNames) {
  for (const auto* text : {"/srv/Builds/MyProject/ReleaseCandidate2/AreFoundAndKeepTheirNewAddress/data",
                           "deploy/9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
                           "DEPLOY/9F86D081884C7D659A2FEAA0C55AD015A3BF4F1B2B0B822CD15D6C15B0F00A08",
                           "lockd_peer_frames_unsendable_total"})
    EXPECT_EQ(base::redact(text), text);
}

}  // namespace
}  // namespace testing_net
