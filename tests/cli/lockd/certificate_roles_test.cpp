// No certificate is both a restricted client and a member.
#include <algorithm>
#include <array>
#include <gmock/gmock.h>
#include <sysexits.h>

#include "core/base/level.hpp"
#include "net/peers/join.hpp"
#include "net/tls/credential_source.hpp"
#include "tests/cli/certified_cluster.hpp"

namespace certified {
namespace {

class CertificateRoles : public CertifiedCluster {
 protected:
  CertificateRoles() { issue("ci", with_both_usages("ci")); }

  testing::AssertionResult add_first_rule() const {
    return alice_runs({"access", "allow", "alice", "to", "administer"});
  }
  // A follower admits everybody until it has applied the first rule.
  void await_rule_on(int server) const {
    ASSERT_TRUE(alice_runs({"kv", "put", "after-the-rule", "yes"}));
    ASSERT_TRUE(world::eventually([&] {
      return as("alice", {"kv", "get", "after-the-rule", "--stale", "--endpoints", at(server)}).code == 0;
    }));
  }
  lockd_test::Program& join(const std::string& certificate) {
    return start(2, flags_of(certificate) + Arguments{"--join", at(1)});
  }
  void expect_join_is_refused(const std::string& certificate) {
    ASSERT_TRUE(join(certificate).says("does not have the administer permission")) << program(2).output();
    EXPECT_EQ(program(2).exit_code(), EX_CONFIG);
  }
  void expect_join_leads_to_a_vote(const std::string& certificate) {
    join(certificate);
    ASSERT_TRUE(logs(2, "serving on"));
    EXPECT_TRUE(world::eventually([&] {
      return testing::Value(as("alice", {"members"}).out, testing::ContainsRegex(at(2) + " +voter"));
    }));
  }

  void start_founder(int server, const std::string& certificate, const Arguments& more = {}) {
    const auto founders = at(1) + "," + at(2) + "," + at(3);
    start(server, flags_of(certificate) + Arguments{"--members", founders} + more);
  }
  void start_three(const std::string& certificate = "server") {
    // No server campaigns, so the logs stay empty.
    for (const int server : {1, 2, 3})
      start_founder(server, certificate, {"--election-min", "1m", "--election-max", "2m"});
    for (const int server : {1, 2, 3}) ASSERT_TRUE(logs(server, "serving on"));
    kill_all();
    std::filesystem::copy(file("data3"), file("unused3"));
    for (const int server : {1, 2, 3}) start_founder(server, certificate);
    for (const int server : {1, 2, 3}) ASSERT_TRUE(reaches_newest_level(server));
  }
  // It has the id and address of server 3, but an empty log.
  void replace_third_by_ci() {
    kill(3);
    std::filesystem::remove_all(file("data3"));
    std::filesystem::rename(file("unused3"), file("data3"));
    start_founder(3, "ci");
  }

  const std::string refusal_ = "server 3: its certificate names the client account 'ci'";
};

TEST_F(CertificateRoles, AClientWithBothUsagesJoinsOnlyWithTheAdministerPermission) {
  ASSERT_TRUE(start_alone());
  ASSERT_TRUE(add_first_rule());
  expect_join_is_refused("ci");
  ASSERT_TRUE(alice_runs({"access", "allow", "ci", "to", "administer"}));
  expect_join_leads_to_a_vote("ci");
}

TEST_F(CertificateRoles, AServerCertificateJoinsUnlessTheRulesUseItsNameAsAnAccount) {
  ASSERT_TRUE(start_alone());
  ASSERT_TRUE(add_first_rule());
  ASSERT_TRUE(alice_runs({"access", "allow", host_, "to", "see", "public/"}));
  expect_join_is_refused("server");
  ASSERT_TRUE(alice_runs({"access", "disallow", host_, "to", "see", "public/"}));
  ASSERT_TRUE(alice_runs({"access", "join", "ops", host_}));
  expect_join_is_refused("server");
  ASSERT_TRUE(alice_runs({"access", "leave", "ops", host_}));
  expect_join_leads_to_a_vote("server");
}

TEST_F(CertificateRoles, AServerCertificateAddsNoMemberAtAnotherHost) {
  ASSERT_TRUE(start_alone());
  ASSERT_TRUE(add_first_rule());
  issue("other", {.name = "other", .alternatives = "DNS:other", .usage = "serverAuth,clientAuth"});
  // lockd refuses to start with this certificate, so the test sends the request itself.
  const auto source = net::CredentialSource::open({file("other.crt"), file("other.key"), file("other.ca")},
                                                  net::Credentials::Role::server);
  const net::Log log("test", net::Verbosity::details, [](const net::LogLine&) {});
  const auto answer = net::ask_to_join(log, {at(1)}, {.credentials = source.value()},
                                       {.address = at(2), .incarnation = 1}, std::chrono::seconds(20));
  const auto* refused = base::get_if<net::JoinRefused>(&answer);
  ASSERT_TRUE(refused);
  EXPECT_THAT(refused->why, testing::HasSubstr("does not have the administer permission"));
}

TEST_F(CertificateRoles, AServerCertificateJoinsOnlyAtAListedHost) {
  ASSERT_TRUE(start_alone());
  ASSERT_TRUE(add_first_rule());
  const auto host = testing_net::own_loopback_address(1), other = host + ":7702";
  issue("other", {.name = host, .alternatives = "IP:" + host, .usage = "serverAuth,clientAuth"});
  const auto joiner =
      Arguments{"--data", file("data2"), "--listen", other, "--join", at(1)} + flags_of("other");
  EXPECT_TRUE(launch(2, joiner).says("add its address to --members")) << program(2).output();
  EXPECT_EQ(program(2).exit_code(), EX_CONFIG);
  start(1, flags_of("server") + Arguments{"--members", at(1) + "," + other});
  launch(2, joiner);
  EXPECT_TRUE(logs(2, "joined as server"));
}

TEST_F(CertificateRoles, AServerCertificateOfAnUnlistedHostIsNoPeer) {
  start_three();
  ASSERT_TRUE(add_first_rule());
  const auto elsewhere = testing_net::own_loopback_address(1);
  issue("other", {.name = elsewhere, .alternatives = "IP:" + elsewhere, .usage = "serverAuth,clientAuth"});
  await_rule_on(1);
  launch(3, Arguments{"--data", file("data3"), "--listen", elsewhere + ":7703"} + flags_of("other"));
  EXPECT_TRUE(logs(1, "its certificate names the client account '" + elsewhere));
}

TEST_F(CertificateRoles, AClientInAMembersPlaceIsRefusedAndIsSentNothing) {
  start_three();
  ASSERT_TRUE(add_first_rule());
  for (const int server : {1, 2}) await_rule_on(server);
  replace_third_by_ci();
  for (const int server : {1, 2}) ASSERT_TRUE(logs(server, refusal_));
  const auto metrics = [&] { return as("alice", {"metrics", "--server", at(3)}).out; };
  ASSERT_TRUE(world::eventually(
      [&] { return testing::Value(metrics(), testing::ContainsRegex("lockd_connections_peers[^ ]* 2")); }));
  ASSERT_TRUE(alice_runs({"kv", "put", "password", "swordfish"}));
  EXPECT_THAT(metrics(), testing::ContainsRegex("lockd_peer_received_frames_total[^ ]* 0"));
}

TEST_F(CertificateRoles, ARestartedServerRefusesAClientBeforeItHasAppliedItsRules) {
  start_three();
  kill(3);
  ASSERT_TRUE(add_first_rule());
  kill_all();
  start_founder(1, "server");
  replace_third_by_ci();
  EXPECT_TRUE(logs(1, refusal_));
}

TEST_F(CertificateRoles, TheFirstRuleEndsAClientsPeerConnection) {
  start_three();
  replace_third_by_ci();
  ASSERT_TRUE(logs(3, "connected to server 1"));
  ASSERT_TRUE(add_first_rule());
  EXPECT_TRUE(logs(1, refusal_));
}

TEST_F(CertificateRoles, AClientCannotAnnounceThatAMemberHasMoved) {
  start_three();
  ASSERT_TRUE(add_first_rule());
  const auto elsewhere = testing_net::own_loopback_address(1);
  issue("ci", {.name = "ci", .alternatives = "IP:" + elsewhere, .usage = "serverAuth,clientAuth"});
  launch(3, Arguments{"--data", file("data3"), "--listen", elsewhere + ":7703"} + flags_of("ci"));
  EXPECT_TRUE(logs(1, refusal_));
}

// Such a cluster starts at the newest level, so no raise gives its founders their incarnations.
TEST_F(CertificateRoles, FoundersWithAnAdministratorCanAllMoveAtOnce) {
  for (const int server : {1, 2, 3}) start_founder(server, "server", {"--administrator", "alice"});
  for (const int server : {1, 2, 3}) ASSERT_TRUE(logs(server, "serving on"));
  for (const int server : {1, 2, 3}) await_rule_on(server);
  kill_all();
  const auto host = testing_net::own_loopback_address(1);
  issue("moved", {.name = host, .alternatives = "IP:" + host, .usage = "serverAuth,clientAuth"});
  const auto moved = [&](int server) { return host + ":770" + std::to_string(server); };
  const auto list = moved(1) + "," + moved(2) + "," + moved(3);
  for (const int server : {1, 2, 3}) {
    const auto data = file("data" + std::to_string(server));
    launch(server,
           Arguments{"--data", data, "--listen", moved(server), "--members", list} + flags_of("moved"));
  }
  std::string members;
  const auto are_all_recorded = [&] {
    members = as("alice", {"members", "--endpoints", list}).out;
    return std::ranges::all_of(std::array{1, 2, 3}, [&](int server) {
      return testing::Value(members, testing::ContainsRegex(moved(server) + " +(voter|leader)"));
    });
  };
  EXPECT_TRUE(world::eventually(are_all_recorded, std::chrono::seconds(60))) << members;
}

TEST_F(CertificateRoles, MembersWhoseCertificatesNameAnAccountStayMembers) {
  issue("lock", with_both_usages("lock server"));
  start_three("lock");
  ASSERT_TRUE(add_first_rule());
  ASSERT_TRUE(alice_runs({"kv", "put", "before", "restart"}));
  kill_all();
  for (const int server : {1, 2, 3}) start_founder(server, "lock");
  EXPECT_TRUE(alice_runs({"kv", "put", "after", "restart"}));
}

}  // namespace
}  // namespace certified
