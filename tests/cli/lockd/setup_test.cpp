// lockctl cluster, lockd setup and lockd check --config with real servers, without systemd.
// tests/packaging/cluster_setup.sh tests them with the packages.
#include <csignal>
#include <fstream>
#include <sys/stat.h>

#include "tests/cli/lockd/cluster_setup.hpp"

namespace lockd_test {
namespace {

using testing::HasSubstr;

TEST_F(ClusterSetup, GivesASecureClusterAndCanBeRepeated) {
  EXPECT_THAT(exits(0, init(2)), HasSubstr("sudo lockd setup - <" + host(2) + ".bundle"));
  EXPECT_EQ(exits(0, "stat -c %a *.bundle ca.key home/lockd/client.key | sort -u"), "600\n");
  for (const int server : {2, 1}) {
    EXPECT_THAT(exits(0, setup(server, server)), HasSubstr("lockd --config " + config(server)));
    run(server);
  }
  exits(0, "lockctl health --wait 1m --voters 2; lockctl run deploy -- true");
  EXPECT_THAT(exits(1, "lockctl health --wait 200ms --voters 3"), HasSubstr("has 2 of 3 voters"));
  const std::string listing = "ls -li --full-time *.bundle *.crt *.key home/lockd etc1";
  const auto before = exits(0, listing);
  for (const auto& command : {init(2), setup(1, 1)})
    EXPECT_THAT(exits(0, command), HasSubstr("nothing changed"));
  EXPECT_EQ(exits(0, listing), before);

  exits(0,
        "lockctl cluster client ci; XDG_CONFIG_HOME=$PWD/runner; lockctl cluster install - <ci.bundle; "
        "lockctl run x -- true");
  EXPECT_THAT(exits(0, "lockctl --config ci.bundle -o json access"), HasSubstr("\"account\":\"ci\""));
}

TEST_F(ClusterSetup, ReplacesAnUnusedServerAndGrowsAUsedOne) {
  const auto used = run_packaged(1), unused = run_packaged(2);
  exits(0, "lockctl --endpoints " + used + " kv put color blue; lockctl --endpoints " + unused + " ls");
  exits(0, init(2));
  EXPECT_THAT(exits(74, setup(2, 2)), HasSubstr("in use by another lockd"));
  kill_all();
  EXPECT_THAT(exits(0, setup(2, 2)), HasSubstr("had never stored anything"));
  EXPECT_THAT(exits(0, setup(1, 1)), HasSubstr("`lockctl members address 1 " + address(1) + "`"));
  EXPECT_THAT(exits(0, "cat " + config(1)),
              testing::AllOf(HasSubstr("# mine\n"),
                             HasSubstr("true\ncluster = \"production\"\nheartbeat = \"40ms\"\n")));
  for (const int server : {2, 1}) run(server);
  exits(0, "lockctl health --wait 1m --voters 2; lockctl members address 1 " + address(1));
  EXPECT_EQ(exits(0, "lockctl kv get color"), "blue");
}

TEST_F(ClusterSetup, AddsServersAndRenewsOnlyWhatIsDue) {
  exits(0, init(1) + "; " + setup(1, 1));
  ASSERT_TRUE(run(1).says("leader of term"));
  const auto first = exits(0, "cat " + host(1) + ".crt");
  exits(0, init(2) + "; " + setup(2, 2));
  EXPECT_THAT(exits(0, setup(1, 1)), HasSubstr("SIGHUP"));
  program(1).signal(SIGHUP);
  EXPECT_EQ(exits(0, "cat etc1/server.crt"), first);
  run(2);
  exits(0, "lockctl health --wait 1m --voters 2");
  // A new CA signs nothing until every machine can trust it.
  exits(0, "lockctl cluster client guest --days 7; cp guest.crt short; lockctl cert ca --replace; " +
               init(2) + "; " + setup(1, 1));
  EXPECT_EQ(exits(0, "cmp guest.crt short; cat etc1/server.crt"), first);
  exits(0, "lockctl cert renew --days 7; cp " + host(1) + ".crt short; " + init(2) + "; " + setup(1, 1));
  exits(1, "cmp short etc1/server.crt");
  EXPECT_NE(exits(0, "cat etc1/server.crt"), first);
}

TEST_F(ClusterSetup, RefusesABundleThatIsNotForThisServer) {
  exits(0, init(2) + " --user ann; " + setup(1, 1));
  const auto files = exits(0, "cat etc1/*.*");
  EXPECT_THAT(exits(78, setup(1, 2)), HasSubstr("but the bundle is for " + address(2)));
  const auto from = [&](const std::string& command) {
    return command + " | lockd setup - --config " + config(1);
  };
  const auto own = host(1) + ".bundle";
  EXPECT_THAT(exits(65, from("cat ann.bundle")), HasSubstr("bundle of a client"));
  EXPECT_THAT(exits(65, from("(cat " + own + "; echo 'data = \"/\"')")),
              HasSubstr("is not a setting of a bundle"));
  EXPECT_THAT(exits(65, from("head -n 10 " + own)), HasSubstr("standard input:"));
  EXPECT_THAT(exits(65, from("true")), HasSubstr("is missing"));
  EXPECT_THAT(exits(125, init(2) + " --dir second"), HasSubstr("trusts another CA"));
  exits(0, "test ! -e second; " + init(2) + " --dir second --no-install");
  EXPECT_THAT(exits(78, from("cat second/" + own)), HasSubstr("from another CA"));
  EXPECT_THAT(exits(125, "lockctl cluster init staging a"), HasSubstr("has the cluster 'production'"));
  EXPECT_THAT(exits(0, from("sed 's/$/\\r/' " + own)), HasSubstr("nothing changed"));
  EXPECT_EQ(exits(0, "cat etc1/*.*"), files);
}

TEST_F(ClusterSetup, UndoesNoRevocationAndGivesARetiredClientNoKey) {
  exits(0, init(1) + "; lockctl cluster client dana; " + setup(1, 1));
  EXPECT_THAT(exits(0, "lockctl cert revoke dana.crt; cp ca.crt etc1"), HasSubstr("`lockctl cluster init`"));
  EXPECT_THAT(exits(78, setup(1, 1)), HasSubstr("revocations that the bundle lacks"));
  exits(0, "rm dana.*; " + init(1) + "; " + setup(1, 1) + "; test ! -e dana.key");
}

TEST_F(ClusterSetup, KeepsAUserOfAnotherClusterAndAnInvalidConfiguration) {
  exits(0,
        "mkdir -p home/lockd etc1; echo 'endpoints = \"lock1.example\"' >home/lockd/lockctl.toml; echo 'htpp "
        "= 1' >" +
            config(1));
  EXPECT_THAT(exits(125, init(1)), HasSubstr("its endpoints are lock1.example:7101"));
  EXPECT_THAT(exits(78, init(1) + " --force; " + setup(1, 1)), HasSubstr(config(1) + ":1: unknown setting"));
  EXPECT_EQ(exits(0, "ls etc1"), "lockd.toml\n");
}

TEST_F(ClusterSetup, FoundsOnceAndNamesTheCommandThatStartsAgain) {
  exits(0, init(1) + "; " + setup(1, 1));
  run(1);
  const auto token = std::stoull(exits(0, "lockctl health --wait 1m >/dev/null; lockctl -q acquire -t 1h x"));
  kill_all();
  exits(0, "mv " + data(1) + " unmounted; " + setup(1, 1));
  const auto command = "rm " + directory() + "/etc1/state/founded";
  ASSERT_TRUE(run(1).says("`" + command + "`")) << program(1).output();
  exits(1, "test -e " + data(1) + "/lockd.db");
  exits(0, command);
  run(1);
  EXPECT_GT(std::stoull(exits(0, "lockctl health --wait 1m >/dev/null; lockctl -q acquire -t 1h x")), token);
}

TEST_F(ClusterSetup, AStoreThatAVolumeHasHiddenIsNotServedAgain) {
  exits(0, init(1) + "; " + setup(1, 1));
  ASSERT_TRUE(run(1).says("leader of term"));
  program(1).signal(SIGTERM);
  ASSERT_EQ(program(1).exit_code(), 0);
  exits(0, "mv " + data(1) + " hidden");
  run(1);
  exits(0, "lockctl health --wait 1m && lockctl acquire -t 1h x");
  program(1).signal(SIGTERM);
  ASSERT_EQ(program(1).exit_code(), 0);
  exits(0, "test -e etc1/state/founded; rm -r " + data(1) + "; mv hidden " + data(1));
  expect_end(run(1), 78, "an earlier cluster");
}

TEST_F(ClusterSetup, AnAdministratorOfAClusterWithoutRulesNeedsNone) {
  exits(0,
        init(1) + "; lockctl cluster client ci; " + setup(1, 1) + "; sed -i /^administrator/d " + config(1));
  run(1);
  exits(
      0,
      "lockctl health --wait 1m; lockctl cluster client bob --admin; lockctl --config ci.bundle run x true");
}

TEST_F(ClusterSetup, OnlyTheFounderAndThoseThatItNamesAdminister) {
  exits(0, init(1) + " --user ann; lockctl cluster client ci; " + setup(1, 1));
  exits(124, "lockctl --timeout 1s cluster client bob --admin");
  exits(1, "test -e bob.key");
  run(1);
  const std::string ci = "lockctl --config ci.bundle ";
  exits(0,
        "lockctl health --wait 1m; " + ci + "run x -- true; " + ci + "once y -- true; " + ci + "kv put a b");
  for (const char* command : {"backup ci.backup", "access allow ci to administer"})
    EXPECT_THAT(shell(ci + command).err, HasSubstr("does not have the administer permission"));
  const auto anonymous =
      shell("XDG_CONFIG_HOME=/missing lockctl --ca ca.crt --endpoints " + address(1) + " kv get a");
  EXPECT_THAT(anonymous.err, HasSubstr("permission"));
  exits(0, "lockctl cluster client bob --admin; lockctl --config bob.bundle backup bob.backup");
  exits(0, "lockctl access disallow '@*'");
  exits(1, "lockctl access test ci lock x");
}

TEST_F(ClusterSetup, GivesEveryServerTheNamesAndSettings) {
  exits(0, init(2) + "; cp " + host(1) + ".key first");
  exits(0, init(2) + " --set heartbeat=40ms --san locks.example --san " + host(2) + "=two.example");
  EXPECT_THAT(exits(0, init(2)), HasSubstr("nothing changed"));
  EXPECT_THAT(exits(0, "cmp first " + host(1) + ".key; lockctl cert show " + host(1) + ".crt"),
              testing::AllOf(HasSubstr("locks.example"), testing::Not(HasSubstr("two.example"))));
  EXPECT_THAT(exits(0, "lockctl cert show " + host(2) + ".crt"), HasSubstr("two.example"));
  exits(0, setup(1, 1) + "; grep '^heartbeat = \"40ms' " + config(1));
  exits(1, init(2) + " --set heartbeat=; " + setup(1, 1) + "; grep ^heartbeat " + config(1));
  for (const char* wrong : {" --set http", " --set key=x", " --san a=b", " --san 'a b'"})
    exits(2, init(2) + wrong);
  EXPECT_THAT(exits(78, init(2) + " --set http=192.0.2.1:7903; " + setup(1, 1)),
              HasSubstr("of this machine"));
}

TEST_F(ClusterSetup, DropsNoNameOfTheCertificateWithoutForce) {
  exits(0, init(1) + " --san locks.example; " + setup(1, 1) + "; mkdir new; cp ca.crt new");
  const auto in_new = "cd new; " + setup(1, 1);
  exits(0, "cd new; lockctl cluster rotate start; " + init(1) + " --no-install; " + setup(1, 1));
  exits(0, "cd new; lockctl cluster rotate switch");
  EXPECT_THAT(exits(78, in_new), HasSubstr("--san locks.example"));
  exits(0, "cd new; " + init(1) + " --no-install --san locks.example; " + setup(1, 1));
}

TEST_F(ClusterSetup, NothingAcceptsTheCertificateOfAnotherHost) {
  exits(0, "lockctl cluster init production 192.0.2.1 " + address(1));
  EXPECT_THAT(exits(78, "lockd setup 192.0.2.1.bundle --config other/lockd.toml --data other/data"),
              HasSubstr("not an address of this machine"));
  exits(0, "lockctl cert server other.example; " + init(1) + " --force; " + setup(1, 1));
  ASSERT_TRUE(run(1).says("leader of term"));
  exits(0, "cp other.example.crt etc1/server.crt; cp other.example.key etc1/server.key");
  const auto refusal = "not valid for " + host(1);
  EXPECT_TRUE(program(1).says("keeping the previous ones: the certificate is " + refusal));
  exits(0, "lockctl run x -- true");
  EXPECT_THAT(exits(78, "lockd check --config " + config(1)), HasSubstr(refusal));
  expect_end(run(1), 78, refusal);
}

TEST_F(ClusterSetup, FilesWithDataAreForTheirOwnerAlone) {
  const auto former = ::umask(0);
  std::filesystem::create_directories(data(1));
  const auto own = run_packaged(1);
  exits(0, "lockctl --endpoints " + own + " --history history kv put a b");
  ::umask(former);
  const auto readable = "find history " + data(1) + " -type f -perm /77";
  EXPECT_EQ(exits(0, readable), "");
  kill_all();
  exits(0, "chmod 644 " + data(1) + "/lockd.db*");
  ASSERT_TRUE(run(1).says("serving on"));
  EXPECT_EQ(exits(0, readable), "");
}

TEST_F(ClusterSetup, TheSocketHasItsMode) {
  const auto socket = directory() + "/socket";
  EXPECT_TRUE(start(1, {"--members", at(1), "--socket", socket, "--socket-mode", "660"}).says("serving on"));
  EXPECT_EQ(exits(0, "stat -c %a socket"), "660\n");
  for (const char* mode : {"rw", "680", "1777"})
    exits(64, std::string("lockd --data x --socket-mode ") + mode);
}

TEST_F(ClusterSetup, TheSocketMayBeInANewDataDirectory) {
  EXPECT_TRUE(start(1, {"--members", at(1), "--socket", data(1) + "/socket"}).says("leader of term"));
}

TEST_F(ClusterSetup, AReloadAndACheckRefuseWhatAStartRefuses) {
  run_packaged(1);
  const auto check = "lockd check --config " + config(1);
  EXPECT_THAT(exits(0, check + "; cp " + config(1) + " valid"), HasSubstr("is valid"));
  const std::tuple<const char*, int, const char*> faults[] = {
      {"http = \"0.0.0.0:7903\"", 64, "loopback"},
      {"http = \"127.0.0.1:7903\"\nredis = \"127.0.0.1:7903\"", 69, "choose another port"},
      {"insecure = true\nhttp = \"192.0.2.1:7903\"", 69, "use an address of this machine"},
      {"founded-file = \"/missing/founded\"", 74, "/missing/founded"},
      {"socket = \"/missing/socket\"", 69, "/missing/socket"},
      {"cert = \"/missing.crt\"\nkey = \"/missing.key\"\nca = \"/missing.crt\"", 78, "/missing."}};
  for (const auto& [lines, code, text] : faults) {
    exits(0, "cp valid " + config(1));
    ASSERT_TRUE(run(1).says("leader of term"));
    std::ofstream(config(1), std::ios::app) << "\n" << lines << "\n";
    EXPECT_THAT(exits(code, check), HasSubstr(text));
    program(1).signal(SIGHUP);
    EXPECT_TRUE(logs(1, "cannot reload"));
    expect_end(run(1), code, text);
  }
}

}  // namespace
}  // namespace lockd_test
