// PEM text is accepted in place of files, and no message repeats a secret.
#include <csignal>
#include <gmock/gmock.h>
#include <openssl/evp.h>

#include "net/tls/access_key.hpp"
#include "tests/cli/certified_cluster.hpp"

namespace certified {
namespace {

std::string with_line_breaks_as(const std::string& text, const std::string& replacement) {
  std::string out;
  for (const char c : text) out += c == '\n' ? replacement : std::string(1, c);
  return out;
}

std::string in_base64(const std::string& text) {
  std::vector<unsigned char> out(2 * text.size());
  const int size = EVP_EncodeBlock(out.data(), reinterpret_cast<const unsigned char*>(text.data()),
                                   static_cast<int>(text.size()));
  return {out.begin(), out.begin() + size};
}

class Secrets : public CertifiedCluster {
 protected:
  std::string text_of(const std::string& name) const { return world::read_file(file(name)); }
  world::Environment variables_of(const std::string& name) const {
    return {{"LOCKD_CERT", text_of(name + ".crt")},
            {"LOCKD_KEY", text_of(name + ".key")},
            {"LOCKD_CA", text_of(name + ".ca")}};
  }

  // An access key, and a private key in the forms that CI systems make of it.
  Arguments secrets() const {
    const auto pem = text_of("alice.key");
    const auto begin = pem.find('\n') + 1;
    const auto body = pem.substr(begin, pem.find("-----END") - begin);
    return {pem,  with_line_breaks_as(pem, " "), with_line_breaks_as(pem, "\\n"), in_base64(pem),
            body, with_line_breaks_as(body, ""), net::make_access_key()};
  }
  // Fails if the command succeeds or prints 16 consecutive characters of the secret.
  static testing::AssertionResult fails_without(const std::string& secret, const world::Outcome& outcome) {
    const auto output = outcome.out + outcome.err;
    if (outcome.code == 0) return testing::AssertionFailure() << "it succeeds";
    for (std::size_t at = 0; at + 16 <= secret.size(); ++at) {
      const auto part = secret.substr(at, 16);
      const bool is_header = part.find("--") != std::string::npos ||
                             part.find("TE KEY") != std::string::npos ||
                             part.find(" PRIV") != std::string::npos;
      if (!is_header && output.find(part) != std::string::npos) return testing::AssertionFailure() << output;
    }
    return testing::AssertionSuccess();
  }

  const std::string lockd_ = LOCKD_BINARY_DIR "/lockd";
};

TEST_F(Secrets, PemTextServesLockdLockctlAndTheCommandsThatItRuns) {
  launch(1, place_of(1) + Arguments{"--members", at(1)}, variables_of("server"));
  ASSERT_TRUE(reaches_newest_level(1));
  auto variables = variables_of("alice");
  const Arguments nested{"run", "deploy", "--", world::lockctl(), "access"};
  const auto by_variables = run(Arguments{world::lockctl()} + nested, variables);
  EXPECT_THAT(by_variables.out, testing::HasSubstr("you are alice")) << by_variables.err;
  const auto by_flags = run(Arguments{world::lockctl(), "--cert", variables["LOCKD_CERT"], "--key",
                                      variables["LOCKD_KEY"], "--ca", variables["LOCKD_CA"]} +
                            nested);
  EXPECT_THAT(by_flags.out, testing::HasSubstr("you are alice")) << by_flags.err;
}

TEST_F(Secrets, ChangedPemTextInTheConfigurationFileIsReloaded) {
  const auto configure = [&](const std::string& name) {
    testing_net::write_file(file("lockd.toml"), "cert = '''" + text_of(name + ".crt") + "'''\nkey = '''" +
                                                    text_of(name + ".key") + "'''\n");
  };
  configure("server");
  start(1, Arguments{"--members", at(1), "--ca", file("server.ca"), "--config", file("lockd.toml")});
  ASSERT_TRUE(reaches_newest_level(1));
  issue("renewed", with_both_usages(host_));
  configure("renewed");
  program(1).signal(SIGHUP);
  EXPECT_TRUE(logs(1, "reloaded the certificates"));
}

TEST_F(Secrets, AreNotPrintedByLockctl) {
  for (const auto& secret : secrets()) {
    for (const auto* variable : {"LOCKD_KEY", "LOCKD_CERT", "LOCKD_CA", "LOCKD_ACCESS_KEY_FILE",
                                 "LOCKD_ENDPOINTS", "LOCKD_TIMEOUT", "LOCKD_OUTPUT", "LOCKD_QUIET"}) {
      auto variables = variables_of("server");
      variables[variable] = secret;
      EXPECT_TRUE(fails_without(secret, run({world::lockctl(), "members"}, variables))) << variable;
    }
    EXPECT_TRUE(fails_without(secret, run({world::lockctl(), "cert", "show", secret})));
    const auto too_long = secret + " " + std::string(256, 'x');
    EXPECT_TRUE(fails_without(secret, run({world::lockctl(), "--ns", too_long, "members"})));
    const Arguments unquoted{"sh", "-c", "\"$0\" members --key $SECRET extra", world::lockctl()};
    EXPECT_TRUE(fails_without(secret, run(unquoted, {{"SECRET", secret}})));
  }
}

TEST_F(Secrets, AreNotPrintedByLockd) {
  for (const auto& secret : secrets()) {
    for (const auto* variable :
         {"LOCKD_KEY", "LOCKD_CERT", "LOCKD_CA", "LOCKD_CONFIG", "LOCKD_JOIN", "LOCKD_ID"}) {
      auto variables = variables_of("server");
      variables[variable] = secret;
      EXPECT_TRUE(fails_without(secret, run({lockd_, "--data", "data"}, variables))) << variable;
    }
    for (const auto& content : {secret, "key = " + secret, "listen = '''" + secret + "'''"}) {
      testing_net::write_file(file("lockd.toml"), content);
      EXPECT_TRUE(fails_without(secret, run({lockd_, "--data", "data", "--config", "lockd.toml"})));
    }
    for (const auto* verb : {"check", "recover", "restore"})
      EXPECT_TRUE(fails_without(secret, run({lockd_, verb, secret}))) << verb;
  }
}

TEST_F(Secrets, APasswordInPlaceOfAKeyFileOrInAUrlIsNotPrinted) {
  const std::string password = "correcthorsebatterystaple";
  for (const auto& [variable, value] :
       world::Environment{{"LOCKD_KEY", password},
                          {"LOCKD_ACCESS_KEY_FILE", password},
                          {"LOCKD_ENDPOINTS", "redis://ci:" + password + "@" + at(1)}}) {
    auto variables = variables_of("alice");
    variables[variable] = value;
    EXPECT_TRUE(fails_without(password, run({world::lockctl(), "members"}, variables))) << variable;
  }
}

TEST_F(Secrets, AnAccessKeyIsNotPublishedAsANamespace) {
  ASSERT_TRUE(start_alone());
  const auto key = net::make_access_key();
  EXPECT_TRUE(fails_without(key, as("alice", {"--ns", key, "acquire", "deploy"})));
}

}  // namespace
}  // namespace certified
