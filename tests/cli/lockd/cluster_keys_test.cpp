// The life of the keys in the directory of `lockctl cluster init`.
#include <filesystem>
#include <regex>

#include "tests/cli/lockd/cluster_setup.hpp"

namespace lockd_test {
namespace {

using testing::HasSubstr;

class ClusterKeys : public ClusterSetup {
 protected:
  void start_with_client() {
    exits(0, init(1) + " --user ann; lockctl cluster client ci; cp ci.bundle installed; " + setup(1, 1));
    ASSERT_TRUE(run(1).says("leader of term"));
  }
  bool works(const std::string& flags) const {
    return shell("lockctl --timeout 5s " + flags + " ls").code == 0;
  }
  // A restart leaves no doubt about the files that the server uses.
  void update_server() {
    exits(0, setup(1, 1));
    ASSERT_TRUE(run(1).says("leader of term"));
  }
  void update_server_and_client() {
    update_server();
    EXPECT_TRUE(works("--config installed"));
    exits(0, "cp ci.bundle installed");
    EXPECT_TRUE(works("--config installed"));
  }
  bool is_revoked(const std::string& certificate) const {
    return shell("lockctl cert renew " + certificate).err.find("is revoked") != std::string::npos;
  }
  // Repeats the command in a copy of `work` after each prefix of the files that it writes.
  void expect_repeatable(const std::string& command) {
    const auto said =
        exits(0, "mkdir -p work; rm -rf cut; cp -a work cut; cd work; " + command + " >/dev/null");
    const std::regex name("[^ ,]+[.](key|crt|toml|bundle)");
    std::size_t count = 0;
    for (std::sregex_iterator file(said.begin(), said.end(), name), end; file != end; ++file, ++count) {
      SCOPED_TRACE(command + ", before " + file->str());
      exits(0, "rm -rf again; cp -a cut again; cd again; touch " + file->str() + ".staged-0; " + command +
                   "; lockd setup " + host(1) + ".bundle --config etc/lockd.toml --data data; " +
                   "XDG_CONFIG_HOME=. lockctl cluster install ann.bundle; test -z \"$(find . -name "
                   "'*.staged-*')\"");
      exits(0, "cp -p work/" + file->str() + " cut");
    }
    EXPECT_GT(count, 2U) << said;
  }
};

TEST_F(ClusterKeys, ARotationReplacesEveryKeyAndLocksNoClientOut) {
  start_with_client();
  exits(0, "mkdir stolen; cp *.key *.bundle stolen");
  EXPECT_THAT(exits(125, "lockctl cluster rotate switch"), HasSubstr("no rotation is in progress"));
  for (const std::string step : {"start", "switch", "finish"}) {
    exits(0, "lockctl cluster rotate " + step);
    EXPECT_THAT(exits(0, "lockctl cluster rotate " + step), HasSubstr("nothing changed"));
    update_server_and_client();
    if (step != "finish") {
      EXPECT_THAT(exits(125, "lockctl cluster revoke ci"), HasSubstr("a rotation is in progress"));
    }
    if (step == "start") {
      EXPECT_THAT(exits(125, "lockctl cluster rotate finish"), HasSubstr("needs a new key"));
    }
  }
  EXPECT_TRUE(works(""));
  EXPECT_FALSE(works("--config stolen/ann.bundle --ca ca.crt"));
  EXPECT_EQ(exits(0, "cksum *.key stolen/*.key | cut -d' ' -f1 | sort | uniq -d"), "");
}

TEST_F(ClusterKeys, ALostDirectoryIsReplacedWithoutALockout) {
  start_with_client();
  exits(0, "rm *.key *.crt *.bundle cluster.toml; cp etc1/ca.crt .");
  EXPECT_THAT(exits(125, init(1)), HasSubstr("lockctl cluster rotate start"));
  exits(0, "lockctl cluster rotate start; " + init(1) + " --user ann; lockctl cluster client ci");
  update_server_and_client();
  for (const std::string step : {"switch", "finish"}) {
    exits(0, "lockctl cluster rotate " + step);
    update_server_and_client();
  }
  exits(0, "lockctl backup file");
}

TEST_F(ClusterKeys, ARevokedClientIsRefusedAndCanGetANewKey) {
  start_with_client();
  exits(0, "lockctl cluster revoke ci; lockctl cluster client ci");
  update_server();
  EXPECT_FALSE(works("--config installed"));
  EXPECT_TRUE(works("--config ci.bundle"));
  EXPECT_THAT(exits(125, "lockctl cluster revoke nobody"), HasSubstr("no server or client"));
}

TEST_F(ClusterKeys, ARevocationEndsTheAccessKeysOfThatAccount) {
  start_with_client();
  exits(0, "lockctl access key ci >ci.secret; lockctl access key other >other.secret");
  EXPECT_TRUE(works("--access-key-file ci.secret"));
  EXPECT_THAT(exits(0, "lockctl cluster revoke ci"), HasSubstr("revoked 1 access key"));
  EXPECT_FALSE(works("--access-key-file ci.secret"));
  EXPECT_TRUE(works("--access-key-file other.secret"));
}

TEST_F(ClusterKeys, ACommandGetsTheAccountOfABundleButNotItsKey) {
  start_with_client();
  for (const std::string call : {"lockctl --config ci.bundle", "lockctl --config /dev/stdin"}) {
    const auto said = exits(0, "cat ci.bundle | " + call + " run job -- sh -c 'env; cd /; lockctl access'");
    EXPECT_THAT(said, testing::AllOf(HasSubstr("you are ci"), testing::Not(HasSubstr("PRIVATE KEY"))))
        << call;
  }
}

TEST_F(ClusterKeys, AReplacedOrRemovedCertificateIsRevoked) {
  exits(0, init(2) + "; lockctl cluster client ci");
  const std::pair<std::string, std::string> changes[] = {
      {"ci", "lockctl cert client ci --force; " + init(2)},
      {"ci", "rm ci.crt ci.key; lockctl cluster client ci"},
      {host(1), "lockctl cluster revoke " + host(1)},
      {host(1), "lockctl cert server --force " + host(1)},
      {host(2), init(1) + " --force"}};
  for (const auto& [name, change] : changes) {
    exits(0, "cp " + name + ".crt former; " + change);
    EXPECT_TRUE(is_revoked("former")) << change;
  }
  exits(0, init(2) + "; " + setup(2, 2));
}

TEST_F(ClusterKeys, AListThatLacksAServerRevokesNothingWithoutForce) {
  exits(0, init(2) + "; cp ca.crt former");
  EXPECT_THAT(exits(125, init(1)), HasSubstr("the list lacks " + host(2)));
  EXPECT_THAT(exits(0, "cmp ca.crt former; " + init(2)), HasSubstr("nothing changed"));
}

TEST_F(ClusterKeys, ARevocationNamesTheRulesOfAClient) {
  exits(0, init(1) + "; lockctl cluster client ci");
  EXPECT_THAT(exits(124, "lockctl --timeout 100ms cluster revoke ci"),
              HasSubstr("lockctl access disallow ci --all"));
  EXPECT_FALSE(is_revoked("ci.crt"));
  EXPECT_THAT(exits(0, "lockctl cluster revoke --offline ci"), HasSubstr("lockctl access disallow ci --all"));
  EXPECT_THAT(exits(0, "lockctl cluster revoke " + host(1)), testing::Not(HasSubstr("disallow")));
}

TEST_F(ClusterKeys, TheClientAndTheServerReportAnExpiry) {
  start_with_client();
  EXPECT_THAT(exits(0, "lockctl --config ci.bundle ls"), testing::Not(HasSubstr("expires")));
  const std::string metric = "lockctl metrics | sed -n 's/^lockd_client_certificate_expiry_seconds[^ ]* //p'";
  EXPECT_EQ(std::stoi(exits(0, metric)), 30 * 86400);
  EXPECT_THAT(exits(0, "lockctl cluster client guest --days 2; lockctl --config guest.bundle ls"),
              HasSubstr("the certificate of guest expires"));
  EXPECT_LE(std::stoi(exits(0, metric)), 2 * 86400);
  EXPECT_TRUE(program(1).says("the certificate of the client guest expires"));
}

TEST_F(ClusterKeys, EveryInterruptedCommandCanBeRepeated) {
  expect_repeatable(init(1) + " --user ann --no-install");
  for (const std::string command :
       {"client ci", "revoke --offline ann", "rotate start", "rotate switch", "rotate finish"})
    expect_repeatable("lockctl cluster " + command);
}

TEST_F(ClusterKeys, TheListDoesNotGrowWithTheClients) {
  exits(0, init(1) + "; cp cluster.toml first; lockctl cluster client ci; cmp cluster.toml first");
  // This is how 0.6.0 has listed them.
  exits(0, R"(echo "clients = [$(seq -f '"web-%g.example", ' 10000 | tr -d '\n')]" >>cluster.toml)");
  EXPECT_THAT(exits(0, "rm ci.bundle; " + init(1) + "; cmp cluster.toml first"), HasSubstr("ci.bundle"));
}

}  // namespace
}  // namespace lockd_test
