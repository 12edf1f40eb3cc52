// Tests lockctl access against a server that identifies clients by certificate, access key or local user.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/support.hpp"

namespace access_verb_test {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

// All tests share one server, and each uses its own names and accounts.
class AccessVerb : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    place_ = fs::path(world::folder()) / "access";
    fs::create_directories(place_);
    host_ = testing_net::own_loopback_address();
    ASSERT_EQ(shell("lockctl cert ca && lockctl cert server " + host_).code, 0);
    for (const std::string account : {"alice", "ci", "eve"})
      ASSERT_EQ(shell("lockctl cert client " + account).code, 0);
    const auto file = [](const std::string& name) { return (place_ / name).string(); };
    server_ = std::make_unique<lockd_test::Program>(std::vector<std::string>{
        "--data", file("data"), "--bootstrap", host_ + ":7901", "--id", "1", "--cert", file(host_ + ".crt"),
        "--key", file(host_ + ".key"), "--ca", file("ca.crt"), "--socket", file("socket")});
    ASSERT_TRUE(server_->says("leader of term")) << server_->output();
    ASSERT_EQ(as("alice", "access allow alice to administer").code, 0);
  }
  static void TearDownTestSuite() {
    server_.reset();
    fs::remove_all(place_);
  }

  static world::Outcome shell(const std::string& command, world::Environment environment = {}) {
    environment["PATH"] = LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"));
    environment["XDG_CONFIG_HOME"] = (place_ / "config").string();
    environment.try_emplace("LOCKD_ENDPOINTS", host_ + ":7901");
    return world::Running({"sh", "-c", command}, environment, place_.string()).wait();
  }
  static world::Outcome as(const std::string& account, const std::string& arguments) {
    return shell("lockctl " + arguments,
                 {{"LOCKD_CERT", account + ".crt"}, {"LOCKD_KEY", account + ".key"}, {"LOCKD_CA", "ca.crt"}});
  }
  static void administer(const std::string& arguments) {
    const auto end = as("alice", "access " + arguments);
    ASSERT_EQ(end.code, 0) << arguments << ": " << end.err;
  }

  static inline fs::path place_;
  static inline std::string host_;
  static inline std::unique_ptr<lockd_test::Program> server_;
};

TEST_F(AccessVerb, AllowsExactlyWhatTheRulesSay) {
  administer("allow ci to lock,write deploy/");
  EXPECT_EQ(as("ci", "run deploy/web -- true").code, 0);
  const auto other = as("ci", "run other -- true");
  EXPECT_EQ(other.code, 125);
  EXPECT_THAT(other.err, HasSubstr("ci does not have the lock permission on other"));
  EXPECT_THAT(as("eve", "status deploy/web").err,
              HasSubstr("eve does not have the see permission on deploy/web"));
  administer("disallow ci to write deploy/");
  EXPECT_THAT(as("ci", "status deploy/web --set done").err, HasSubstr("does not have the write permission"));
}

// Writes the file `keys` in the format of `kv export`, and returns its text.
std::string write_keys(const fs::path& directory, const std::vector<std::string>& keys,
                       const std::string& value = "v") {
  std::string lines;
  for (const auto& key : keys) lines += json{{"key", key}, {"value", value}}.dump() + "\n";
  std::ofstream(directory / "keys") << lines;
  return lines;
}

TEST_F(AccessVerb, AnAccountImportsAndExportsItsOwnKeys) {
  ASSERT_EQ(shell("lockctl cert client team").code, 0);
  administer("allow team to write kv:own/a/ kv:own/c/ kv:own/single");
  write_keys(place_, {"own/b/1", "own/single2"});
  ASSERT_EQ(as("alice", "kv import keys").code, 0);
  const auto lines = write_keys(place_, {"own/a/1", "own/c/1", "own/single"});
  EXPECT_THAT(as("team", "kv import --new keys").err, HasSubstr("keys imported: 3 of 3"));
  EXPECT_THAT(as("team", "kv import --new keys").err, HasSubstr("keys imported: 0 of 3"));
  for (const std::string prefix : {"", "own/"}) {
    const auto exported = as("team", "kv export " + prefix);
    EXPECT_EQ(exported.out, lines);
    EXPECT_THAT(exported.err, HasSubstr("only those that you may see"));
  }
  EXPECT_EQ(as("team", "kv export own/c/1").out, write_keys(place_, {"own/c/1"}));
  EXPECT_EQ(as("team", "kv export own/b/").code, 125);
}

TEST_F(AccessVerb, AnImportIsRefusedBeforeItsFirstWrite) {
  ASSERT_EQ(shell("lockctl cert client loader").code, 0);
  administer("allow loader to write kv:load/");
  std::vector<std::string> keys;
  keys.reserve(301);
  for (int i = 100; i < 400; ++i) keys.push_back("load/" + std::to_string(i));
  const auto expect_refusal = [&](const std::string& why) {
    write_keys(place_, keys);
    const auto end = as("loader", "kv import keys");
    EXPECT_EQ(end.code, 125);
    EXPECT_THAT(end.err, HasSubstr(why));
    EXPECT_EQ(as("loader", "kv ls load/").out, "") << why;
  };
  keys.emplace_back("other");
  expect_refusal("loader does not have the write permission on kv:other");
  keys.pop_back();
  administer("quota kv:load/ records=299");
  expect_refusal("keys: at most 299");
  administer("quota kv:load/ records=300 bytes=2699");
  expect_refusal("bytes of keys: at most 2699");
  administer("quota kv:load/ records=300 bytes=2700");
  ASSERT_EQ(as("alice", "limits records=299").code, 0);
  expect_refusal("records=299");
  ASSERT_EQ(as("alice", "limits records=1000000").code, 0);
  // The second import replaces the keys, so it fits into the full quota.
  for (int i = 0; i < 2; ++i) EXPECT_EQ(as("loader", "kv import keys").code, 0);
  write_keys(place_, {"load/large"}, std::string(509 * 1024, 'v'));
  EXPECT_THAT(as("loader", "kv import keys").err, HasSubstr("keys:1: "));
}

TEST_F(AccessVerb, ShowsTheCallersAccountAndRights) {
  administer("allow ci to lock mine/");
  const auto own = json::parse(as("ci", "--output json access").out);
  EXPECT_EQ(own["account"], "ci");
  EXPECT_FALSE(own["whole"]);
  EXPECT_THAT(as("ci", "access").out, HasSubstr("you are ci\n"));
  EXPECT_EQ(as("ci", "access test ci lock mine/a").code, 0);
  EXPECT_EQ(as("ci", "access test ci break mine/a").code, 1);
  EXPECT_EQ(as("ci", "access test alice lock mine/a").code, 125);
  EXPECT_THAT(as("alice", "access test ci lock mine/a").out, HasSubstr("ci may lock mine/a: ci may"));
}

TEST_F(AccessVerb, MakesAKeyThatActsForItsAccountUntilItIsRevoked) {
  administer("allow robot to lock robot/");
  const auto made = json::parse(as("alice", "--output json access key robot --lasts 1d --note test").out);
  const world::Environment with_key = {{"LOCKD_CA", "ca.crt"}, {"LOCKD_ACCESS_KEY", made["key"]}};
  EXPECT_EQ(shell("lockctl run robot/a -- true", with_key).code, 0);
  EXPECT_THAT(shell("lockctl run deploy -- true", with_key).err,
              HasSubstr("robot does not have the lock permission"));
  administer("revoke " + made["number"].dump());
  EXPECT_THAT(shell("lockctl run robot/a -- true", with_key).err, HasSubstr("unknown, revoked or expired"));
  const auto pool = shell("lockctl acquire --any 'robot/*'", with_key);
  EXPECT_EQ(pool.code, 125);
  EXPECT_THAT(pool.err, HasSubstr("unknown, revoked or expired"));
}

TEST_F(AccessVerb, AcceptsAliasesOfItsSubcommandsAndFlags) {
  administer("grant alias to lock alias/");
  administer("check alias lock alias/a");
  administer("key alias --days 2");
  administer("key alias --ttl 48h");
  const auto keys = json::parse(as("alice", "--output json access ls").out)["keys"];
  EXPECT_EQ(std::ranges::count_if(keys,
                                  [](const json& key) {
                                    return key["account"] == "alias" &&
                                           std::abs(key["left_ms"].get<double>() - 2 * 86400e3) < 600e3;
                                  }),
            2)
      << keys;
}

TEST_F(AccessVerb, NamesTheVariableOfAnUnreadableCredential) {
  for (const std::string variable : {"LOCKD_CERT", "LOCKD_KEY", "LOCKD_CA", "LOCKD_ACCESS_KEY_FILE"}) {
    world::Environment variables = {
        {"LOCKD_CERT", "ci.crt"}, {"LOCKD_KEY", "ci.key"}, {"LOCKD_CA", "ca.crt"}};
    variables[variable] = "./missing";
    EXPECT_THAT(shell("lockctl access", variables).err, HasSubstr("./missing (from " + variable + ")"));
  }
  EXPECT_THAT(shell("lockctl --ca ./missing access", {{"LOCKD_CA", "ca.crt"}}).err,
              HasSubstr("cannot read ./missing: "));
}

TEST_F(AccessVerb, KnowsTheUserOfASocket) {
  const world::Environment by_socket = {{"LOCKD_ENDPOINTS", "unix:" + (place_ / "socket").string()}};
  const auto who = json::parse(shell("lockctl --output json access", by_socket).out);
  EXPECT_THAT(who["account"], testing::StartsWith("unix:"));
  // The local root user can never be locked out.
  EXPECT_EQ(who["whole"], ::geteuid() == 0);
}

TEST_F(AccessVerb, ReportsWhichCertificateIsRefused) {
  ASSERT_EQ(shell("lockctl cert ca --dir other && lockctl cert client ci --dir other").code, 0);
  const auto end =
      shell("lockctl --timeout 1m status a",
            {{"LOCKD_CERT", "other/ci.crt"}, {"LOCKD_KEY", "other/ci.key"}, {"LOCKD_CA", "ca.crt"}});
  EXPECT_EQ(end.code, 125);
  EXPECT_THAT(end.err, HasSubstr("the remote end rejected the local certificate: unknown CA"));
}

TEST_F(AccessVerb, ReportsARevokedCertificate) {
  ASSERT_EQ(shell("lockctl cert client gone && lockctl cert revoke gone.crt").code, 0);
  ASSERT_TRUE(server_->says("reloaded the certificates")) << server_->output();
  const auto end = as("gone", "--timeout 1m status a");
  EXPECT_EQ(end.code, 125);
  EXPECT_THAT(end.err, HasSubstr("the remote end rejected the local certificate: it has been revoked"));
}

TEST_F(AccessVerb, AServerDoesNotBecomeAMemberWithTheCertificateOfAnotherHost) {
  const auto other = testing_net::own_loopback_address(1);
  const auto lockd = "lockd --data elsewhere --listen " + other + ":7901 --ca ca.crt --cert " + host_ +
                     ".crt --key " + host_ + ".key ";
  for (const auto& how : {"--join " + host_ + ":7901", "--members " + other + ":7901," + other + ":7902"}) {
    const auto end = shell(lockd + how);
    EXPECT_EQ(end.code, 78) << how;
    EXPECT_THAT(end.err, HasSubstr("the certificate is not valid for " + other));
  }
}

TEST_F(AccessVerb, ALoneServerRefusesACertificateForAnotherHost) {
  const auto other = testing_net::own_loopback_address(1);
  const auto own = (place_ / host_).string();
  lockd_test::Program lone({"--data", (place_ / "lone").string(), "--bootstrap", other + ":7901", "--id", "1",
                            "--cert", own + ".crt", "--key", own + ".key", "--ca",
                            (place_ / "ca.crt").string()});
  EXPECT_TRUE(lone.says("the certificate is not valid for " + other)) << lone.output();
  EXPECT_EQ(lone.exit_code(), 78);
}

TEST_F(AccessVerb, EnforcesAQuota) {
  administer("allow ci to lock few/");
  administer("quota few/ locks=1");
  ASSERT_EQ(as("ci", "acquire few/a").code, 0);
  EXPECT_THAT(as("ci", "acquire few/b").err, HasSubstr("quota exceeded for few/* (locks in use: at most 1)"));
  const auto quotas = json::parse(as("ci", "--output json access").out)["quotas"];
  EXPECT_EQ(quotas[0]["used"]["locks"], 1);
  administer("quota few/");
  EXPECT_EQ(as("ci", "acquire few/b").code, 0);
}

TEST_F(AccessVerb, RefusesTheTokenOfAnotherAccount) {
  administer("allow ci to lock shared/");
  administer("allow eve to lock,write,break shared/");
  const auto token = as("ci", "acquire shared/a").out;
  const auto stolen = as("eve", "release shared/a --token " + token);
  EXPECT_NE(stolen.code, 0);
  EXPECT_THAT(stolen.err, HasSubstr("belongs to another account"));
  EXPECT_EQ(as("ci", "release shared/a --token " + token).code, 0);
}

TEST_F(AccessVerb, DoesNotReportAMissingRightOrAUsedUpQuotaAsWrongUsage) {
  administer("allow ci to lock red/");
  administer("quota red/ locks=1");
  EXPECT_EQ(as("ci", "acquire red/one").code, 0);
  EXPECT_EQ(as("ci", "acquire red/two").code, 125);
  EXPECT_EQ(as("ci", "run red/two -- true").code, 125);
  EXPECT_EQ(as("ci", "acquire blue").code, 125);
}

TEST_F(AccessVerb, PrintsErrorsAsJsonWithTheirCode) {
  const auto error_of = [](const std::string& arguments) {
    const auto end = as("eve", "--output json " + arguments);
    EXPECT_EQ(end.out, "");
    return json::parse(end.err);
  };
  const auto refused = error_of("status secret");
  EXPECT_EQ(refused["code"], "lacks_right");
  EXPECT_EQ(refused["kind"], "forbidden");
  EXPECT_THAT(refused["message"].get<std::string>(),
              HasSubstr("eve does not have the see permission on secret"));
  EXPECT_EQ(error_of("status --no-such-flag")["code"], "usage");
  EXPECT_EQ(error_of("run")["code"], "usage");
  EXPECT_EQ(error_of("--history /no/such/folder/file status a")["code"], "system");
}

TEST_F(AccessVerb, IsAuditedWithRefusals) {
  administer("allow ci to lock audited");
  EXPECT_EQ(as("eve", "run audited -- true").code, 125);
  EXPECT_EQ(as("ci", "run audited -- true").code, 0);
  EXPECT_EQ(as("ci", "run forbidden -- true").code, 125);
  const auto trail = as("alice", "--output json audit --all").out;
  EXPECT_THAT(trail, HasSubstr(R"("account":"ci")"));
  EXPECT_THAT(trail, HasSubstr("allow ci lock audited"));
  EXPECT_EQ(as("ci", "audit --all").code, 125);
  EXPECT_THAT(trail, HasSubstr(R"("refusal":"lacks_right")"));
}

TEST_F(AccessVerb, ASocketIsEnoughForAClusterOfOne) {
  const auto socket = (place_ / "alone").string();
  lockd_test::Program alone({"--data", (place_ / "data-alone").string(), "--bootstrap", host_ + ":7902",
                             "--id", "1", "--listen", "none", "--socket", socket});
  ASSERT_TRUE(alone.says("leader of term")) << alone.output();
  EXPECT_EQ(shell("lockctl run a -- true", {{"LOCKD_ENDPOINTS", "unix:" + socket}}).code, 0);
  EXPECT_EQ(shell("lockctl --timeout 1s --ca none status a", {{"LOCKD_ENDPOINTS", host_ + ":7902"}}).code,
            124);
}

TEST_F(AccessVerb, ReportsInvalidArguments) {
  const auto expect = [](const std::string& arguments, const std::string& line) {
    const auto end = as("alice", "access " + arguments);
    EXPECT_EQ(end.code, 2) << arguments;
    EXPECT_THAT(end.err, HasSubstr(line));
    EXPECT_EQ(std::ranges::count(end.err, '\n'), 1) << end.err;
  };
  expect("allow ci", "missing permission for ci");
  expect("allow ci to fly x", "unknown permission 'fly'");
  expect("allow '@' to see", "'@': an account name must have 1 to 128 bytes");
  expect("allow ci to see a//b", "must not contain '//'");
  expect("key everybody", "is not an account");
  expect("quota few/ foo=2", "invalid limit 'foo=2'");
  expect("revoke x", "'x' is not a number");
}

TEST_F(AccessVerb, ATenantGetsAndSeesOnlyItsOwnMembersAndJobs) {
  administer("allow alice to lock,write lab/");
  for (const std::string name : {"lab/rigs", "lab/b", "lab/own"}) administer("allow ci to see,lock " + name);
  administer("allow eve to see,lock lab/a");
  ASSERT_EQ(as("alice", "pool add lab/rigs lab/a lab/b").code, 0);
  EXPECT_EQ(as("ci", "run --pool lab/rigs -- printenv LOCKD_LOCK").out, "lab/b\n");
  EXPECT_THAT(as("ci", "run --pool 2/lab/rigs -- true").err, HasSubstr("(found 1)"));
  EXPECT_THAT(as("ci", "pool ls lab/rigs").out, testing::AllOf(HasSubstr("lab/b"), Not(HasSubstr("lab/a"))));
  EXPECT_THAT(as("ci", "pool drain lab/rigs lab/b --reason x").err, HasSubstr("the write permission"));
  ASSERT_EQ(as("alice", "pool drain lab/rigs lab/a lab/b --reason x").code, 0);
  EXPECT_THAT(as("ci", "run -n --pool lab/rigs -- true").err,
              HasSubstr("acquired: lab/b is drained (x); see"));
  EXPECT_THAT(as("eve", "run --pool lab/rigs -- true").err, HasSubstr("the lock permission on lab/rigs"));
  for (const char* command : {"pool ls", "status lab/a", "-o json status lab/a", "audit lab/a"})
    EXPECT_THAT(as("eve", command).out, testing::AllOf(HasSubstr("drained"), Not(HasSubstr("rigs"))))
        << command;

  ASSERT_EQ(as("alice", "once --every year lab/other -- true").code, 0);
  ASSERT_EQ(as("ci", "once --every year lab/own -- true").code, 0);
  EXPECT_THAT(as("ci", "jobs").out, testing::AllOf(HasSubstr("lab/own"), Not(HasSubstr("lab/other"))));
  EXPECT_THAT(as("ci", "jobs lab/other").err, HasSubstr("the see permission"));
  EXPECT_THAT(as("ci", "jobs lab/own --remove").err, HasSubstr("the write permission"));
}

TEST_F(AccessVerb, CountsMembersAndJobsAgainstTheQuotaOfRecords) {
  administer("allow alice to lock,write small/");
  administer("quota small/ records=2");
  EXPECT_THAT(as("alice", "pool add small/rigs small/a small/b small/c").err, HasSubstr("quota"));
  EXPECT_EQ(as("alice", "pool add small/rigs small/a").code, 0);
  EXPECT_EQ(as("alice", "once --every year small/job -- true").code, 0);
  EXPECT_THAT(as("alice", "access").out,
              testing::ContainsRegex("JOBS\n.*small/[^\n]* 2 of 2 [^\n]* 1 of 2\n"));
}

}  // namespace
}  // namespace access_verb_test
