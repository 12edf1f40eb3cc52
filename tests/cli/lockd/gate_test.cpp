// Every port treats a caller alike. The clients are lockctl, curl and redis-cli.
#include <gmock/gmock.h>
#include <regex>

#include "tests/cli/certified_cluster.hpp"

namespace certified {
namespace {

using testing::HasSubstr;
using testing::Not;

enum class Port { native, socket, http, redis };
constexpr std::pair<Port, const char*> kPorts[] = {
    {Port::native, "native"}, {Port::socket, "socket"}, {Port::http, "HTTP"}, {Port::redis, "Redis"}};

// `team` has the rights on team/, `other` has those on other/, `none` has no rule, and "" is anonymous.
class EveryPort : public CertifiedCluster {
 protected:
  void SetUp() override {
    ASSERT_TRUE(start_alone({"--http", at(2), "--redis", at(3), "--socket", file("s")}));
    ASSERT_TRUE(alice_runs({"access", "allow", "alice", "to", "administer"}));
    for (const std::string account : {"team", "other", "none"}) {
      issue(account, {.name = account, .alternatives = "", .usage = "clientAuth"});
      keys_[account] = line_of(as("alice", {"access", "key", account}));
      if (account == "none") continue;
      ASSERT_TRUE(alice_runs({"access", "allow", account, "to", "lock,write,break", account + "/",
                              "kv:" + account + "/", "kv:__message__/" + account + "/"}));
    }
    keys_["alice"] = line_of(as("alice", {"access", "key", "alice"}));
  }

  static std::string line_of(const world::Outcome& outcome) {
    return outcome.out.substr(0, outcome.out.find('\n'));
  }
  std::string tls_of(const std::string& account, bool by_key, const char* ca_flag) const {
    const auto ca = std::string(ca_flag) + " " + file("alice.ca");
    if (account.empty() || by_key) return ca;
    return ca + " --cert " + file(account + ".crt") + " --key " + file(account + ".key");
  }
  // Returns a shell command. For HTTP, `request` is a method, a path and perhaps a body.
  std::string client(Port port, const std::string& account, const std::string& request,
                     bool by_key = false) const {
    const auto key = by_key || port == Port::socket ? keys_.at(account) : "";
    if (port == Port::redis)
      return (by_key ? "REDISCLI_AUTH=" + key : "") + " redis-cli --no-raw --tls -h " + host_ + " -p " +
             std::to_string(Servers::port(3)) + " " + tls_of(account, by_key, "--cacert") + " " + request;
    if (port == Port::http)
      return "curl -sN --noproxy '*' -w ' status %{http_code}' " + tls_of(account, by_key, "--cacert") +
             (by_key ? " -H 'Authorization: Bearer " + key + "'" : "") + " -X " +
             std::regex_replace(request, std::regex(" /(\\S*)"), " 'https://" + at(2) + "/$1'",
                                std::regex_constants::format_first_only);
    const auto place =
        port == Port::socket ? "--endpoints unix:" + file("s") : tls_of(account, by_key, "--ca");
    return (key.empty() ? "" : "LOCKD_ACCESS_KEY=" + key + " ") + world::lockctl() + " " + place + " " +
           request;
  }
  // Returns all output, and ` status N` except for Redis.
  std::string ask(Port port, const std::string& account, const std::string& request,
                  bool by_key = false) const {
    const auto outcome = run({"/bin/sh", "-c", client(port, account, request, by_key)});
    const bool is_lockctl = port == Port::native || port == Port::socket;
    return outcome.out + outcome.err + (is_lockctl ? " status " + std::to_string(outcome.code) : "");
  }

  std::map<std::string, std::string> keys_;
};

enum class Open { to_team, to_any_right, to_administrators, to_all };

// NAME is a lock that `team` holds with TOKEN. An empty request means that the port lacks the operation.
struct Row {
  Open open;
  std::string lockctl, http, redis = {};
};

const std::vector<Row>& operations() {
  using enum Open;
  static const std::vector<Row> kRows = {
      {to_team, "acquire NAME-2", "POST /v1/locks/NAME-2 -d {}", "SET NAME 1 NX PX 60000"},
      {to_team, "run NAME-2 -- true", ""},
      {to_team, "once NAME-2 -- true", "POST /v1/once/NAME-2"},
      {to_team, "renew NAME --token TOKEN", "PUT /v1/locks/NAME?token=TOKEN", "PEXPIRE NAME 60000"},
      {to_team, "release NAME --token TOKEN", "DELETE /v1/locks/NAME?token=TOKEN"},
      {to_team, "downgrade NAME --token TOKEN", ""},
      {to_team, "check NAME --token TOKEN", "GET /v1/locks/NAME?token=TOKEN"},
      {to_team, "break NAME --token TOKEN --reason test", "DELETE /v1/locks/NAME?token=TOKEN&reason=test"},
      {to_team, "status team/secret", "GET /v1/locks/NAME"},
      {to_team, "status team/record --set done", R"(PUT /v1/records/team/record -d '{"state":"done"}')"},
      {to_team, "status team/record --wait", "GET /v1/records/team/record"},
      {to_team, "status team/record --clear", "DELETE /v1/records/team/record"},
      {to_team, "audit team/secret", ""},
      {to_team, "", R"(LOCK /v1/terraform/NAME-2 -d '{"ID":"1"}')"},
      {to_team, "kv put team/key 1", "PUT /v1/keys/team/key?value=1", "SET team/key 1"},
      {to_team, "kv get team/secret", "GET /v1/keys/team/secret", "GET team/secret"},
      {to_team, "kv ls team/", "GET /v1/keys?prefix=team/", "KEYS 'team/*'"},
      {to_team, "kv rm team/key", "DELETE /v1/keys/team/key", "DEL team/key"},
      {to_team, "", "", R"lua(EVAL "return redis.call('get', KEYS[1])" 1 team/secret)lua"},
      {to_team, "", "", "PUBLISH team 1"},
      {to_any_right, "members", "GET /v1/members"},
      {to_any_right, "metrics", "GET /metrics"},
      {to_any_right, "limits", ""},
      {to_any_right, "groups", ""},
      {to_any_right, "", "", "EVAL 'return 42' 0"},
      {to_any_right, "", "", "SCRIPT LOAD 'return 42'"},
      {to_any_right, "", "", "SCRIPT FLUSH"},
      {to_administrators, "limits sessions=5000", "", "DBSIZE"},
      {to_administrators, "access allow third to see third/", ""},
      {to_administrators, "access key third", ""},
      {to_administrators, "access quota third/ locks=1", ""},
      {to_administrators, "members priority 1 2", ""},
      {to_administrators, "snapshot", ""},
      {to_administrators, "backup /dev/null", ""},
      {to_all, "ls", "GET /v1/locks"},
      {to_all, "access", ""},
      {to_all, "", "GET /health", "PING"},
  };
  return kRows;
}

bool is_allowed(Open open, const std::string& account) {
  return account == "alice" || open == Open::to_all ||
         (open != Open::to_administrators && account == "team") ||
         (open == Open::to_any_right && account == "other");
}

class Operations : public EveryPort, public testing::WithParamInterface<std::tuple<int, bool>> {
 protected:
  void expect_decision(Port port, const std::string& account, Open open, const std::string& request) const {
    const auto said = ask(port, account, request);
    SCOPED_TRACE("'" + account + "' sends " + request + " and gets " + said);
    const bool has_failed = port == Port::redis
                                ? said.find("(error)") != std::string::npos
                                : !said.ends_with(" status 0") && !said.ends_with(" status 200");
    EXPECT_EQ(has_failed, !is_allowed(open, account));
    EXPECT_EQ(said.find("permission denied") != std::string::npos, has_failed);
    const bool may_know =
        account == "team" || account == "alice" || request.find("secret") != std::string::npos;
    EXPECT_TRUE(may_know || said.find("secret") == std::string::npos);
  }
};

TEST_P(Operations, AreAllowedOnlyWithTheRight) {
  const auto [number, has_groups] = GetParam();
  const auto port = kPorts[number].first;
  ASSERT_EQ(as("team", {"acquire", "team/secret"}).code, 0);
  ASSERT_EQ(as("team", {"kv", "put", "team/secret", "1"}).code, 0);
  if (has_groups) {
    ASSERT_TRUE(alice_runs({"groups", "add"}));
    ASSERT_TRUE(alice_runs({"groups", "move", "team/secret", "1"}));
  }
  int held = 0;
  for (const auto& row : operations()) {
    auto request = port == Port::redis ? row.redis : port == Port::http ? row.http : row.lockctl;
    if (request.empty()) continue;
    const auto name = "team/secret/" + std::to_string(++held);
    if (request.find("TOKEN") != std::string::npos)
      request = std::regex_replace(request, std::regex("TOKEN"), line_of(as("team", {"acquire", name})));
    request = std::regex_replace(request, std::regex("NAME"), name);
    // A client of the Unix socket is never anonymous.
    if (port != Port::socket) expect_decision(port, "", row.open, request);
    for (const char* account : {"none", "other", "team"}) expect_decision(port, account, row.open, request);
    if (row.open == Open::to_administrators) expect_decision(port, "alice", row.open, request);
  }
  EXPECT_TRUE(logs(1, "refused a request from other at "));
}

INSTANTIATE_TEST_SUITE_P(Ports, Operations, testing::Combine(testing::Range(0, 4), testing::Bool()),
                         [](const auto& test) {
                           return kPorts[std::get<0>(test.param)].second +
                                  std::string(std::get<1>(test.param) ? "WithGroups" : "");
                         });

// Each of these is a client that stays connected, and the first text that it prints.
struct Watcher {
  Port port;
  const char *request, *greeting;
};
constexpr Watcher kWatchers[] = {{Port::native, "kv watch team/", "team/key"},
                                 {Port::http, "GET /v1/changes?name=team/", "reset"},
                                 {Port::redis, "SUBSCRIBE team", "subscribe"}};

class OpenConnections : public EveryPort {
 protected:
  void connect(bool by_key) {
    ASSERT_EQ(as("team", {"kv", "put", "team/key", "1"}).code, 0);
    for (const auto& [port, request, greeting] : kWatchers) {
      const auto output = file("watcher" + std::to_string(watchers_.size()));
      watchers_.push_back(std::make_unique<world::Running>(
          Arguments{"/bin/sh", "-c", "exec env " + client(port, "team", request, by_key) + " >" + output},
          world::Environment{{"LOCKD_ENDPOINTS", at(1)}}, directory()));
      await_text(output, greeting);
    }
  }

  void await_text(const std::string& path, const std::string& text) const {
    const auto wait = "until grep -qs " + text + " " + path + "; do sleep 0.02; done";
    EXPECT_EQ(run({"timeout", "20", "/bin/sh", "-c", wait}).code, 0) << text;
  }

  std::vector<std::unique_ptr<world::Running>> watchers_;
};

TEST_F(OpenConnections, CloseWhenTheirAccessKeyIsRevoked) {
  connect(true);
  // The watchers end when their requests are refused. This client has no request that could be.
  const world::Running idle(
      {"/bin/sh", "-c",
       "exec env " + client(Port::redis, "team", "-r -1 -i 0.02 PING", true) + " >" + file("idle")},
      {}, directory());
  await_text(file("idle"), "PONG");
  ASSERT_TRUE(alice_runs({"access", "revoke", "1"}));
  EXPECT_TRUE(logs(1, "by Redis: its access key was revoked"));
  for (const auto& watcher : watchers_) EXPECT_LT(watcher->wait().code, 128);
}

TEST_F(OpenConnections, DeliverToASubscriberOnlyWhatItMaySee) {
  const auto as_alice = [&](const std::string& command) {
    ASSERT_EQ(run({"/bin/sh", "-c", "exec env " + client(Port::redis, "alice", command, false)}).code, 0);
  };
  ASSERT_TRUE(alice_runs({"access", "allow", "team", "to", "see", "kv:__message__/"}));
  world::Running subscriber(
      {"/bin/sh", "-c",
       "exec env " + client(Port::redis, "team", "PSUBSCRIBE '*'", false) + " >" + file("received")},
      {}, directory());
  await_text(file("received"), "psubscribe");
  as_alice("SET other/secret 1");
  as_alice("SET team/visible 1");
  await_text(file("received"), "team/visible");
  ASSERT_TRUE(alice_runs({"access", "disallow", "team", "to", "see", "kv:__message__/"}));
  as_alice("PUBLISH news secret");
  EXPECT_LT(subscriber.wait().code, 128);
  EXPECT_EQ(run({"grep", "-c", "secret", file("received")}).code, 1);
}

TEST_F(OpenConnections, CloseWhenTheirCaIsRemoved) {
  connect(false);
  const testing_net::TestCa replacement("replacement");
  testing_net::write_files(file("server"), replacement.issue(with_both_usages(host_)),
                           replacement.certificate());
  EXPECT_TRUE(logs(1, "closed connection from team at "));
  // lockctl would retry for ever.
  for (const std::size_t port : {1u, 2u}) EXPECT_LT(watchers_[port]->wait().code, 128);
}

TEST_F(OpenConnections, ShowTheirChannelsOnlyToAccountsThatMaySeeThem) {
  connect(false);
  EXPECT_THAT(ask(Port::redis, "team", "PUBSUB CHANNELS"), HasSubstr("team"));
  EXPECT_THAT(ask(Port::redis, "other", "PUBSUB CHANNELS"), HasSubstr("empty array"));
  EXPECT_THAT(ask(Port::redis, "other", "PUBSUB NUMSUB team"), HasSubstr("(integer) 0"));
}

TEST_F(EveryPort, RefusesAWrongAccessKey) {
  keys_["team"] += "x";
  EXPECT_THAT(ask(Port::redis, "team", "PING", true), HasSubstr("WRONGPASS"));
  for (const auto port : {Port::native, Port::socket})
    EXPECT_THAT(ask(port, "team", "status team/a", true), HasSubstr("authentication failed"));
  EXPECT_THAT(ask(Port::http, "team", "POST /v1/locks/team/a -d '[not JSON'", true), HasSubstr("status 401"));
}

TEST_F(EveryPort, ServesMetricsOverTheSocketWithoutAnAttemptAtThePort) {
  EXPECT_THAT(ask(Port::socket, "team", "metrics"), HasSubstr("\nlockd_connections_ended_total 0\n"));
}

TEST_F(EveryPort, LetsServersLearnEachOthersRedisAddressDespiteTheRules) {
  launch(2, Arguments{"--data", file("data2"), "--listen", at(4), "--redis", at(5), "--join", at(1)} +
                flags_of("server"));
  ASSERT_TRUE(logs(2, "the Redis master is " + at(3)));
  const auto sentinels = client(Port::redis, "", "SENTINEL SENTINELS mymaster");
  const auto wait = "until " + sentinels + " | grep -q " + at(5) + "; do sleep 0.02; done";
  EXPECT_EQ(run({"timeout", "20", "/bin/sh", "-c", wait}).code, 0);
}

TEST_F(EveryPort, ReportsAnUnusableCertificate) {
  issue("mail", {.name = "mail", .alternatives = "", .usage = "emailProtection"});
  for (const auto& [port, request, greeting] : kWatchers)
    EXPECT_THAT(ask(port, "mail", port == Port::redis ? "PING" : request),
                HasSubstr("its certificate is valid for"));
}

TEST_F(EveryPort, RefusesAClientThatOffersOnlyTls12) {
  if (!world::installed_or_skip("openssl")) return;
  for (const auto& port : {at(1), at(2), at(3)}) {
    SCOPED_TRACE(port);
    const auto connect = [&](const std::string& version) {
      return run({"openssl", "s_client", "-brief", version, "-connect", port, "-CAfile", file("alice.ca"),
                  "-cert", file("alice.crt"), "-key", file("alice.key")});
    };
    EXPECT_THAT(connect("-tls1_3").err, HasSubstr("Protocol version: TLSv1.3"));
    const auto refused = connect("-tls1_2");
    EXPECT_NE(refused.code, 0);
    EXPECT_THAT(refused.err, HasSubstr("alert protocol version"));
  }
}

TEST_F(EveryPort, LetsAnAccountFlushOnlyItsOwnScripts) {
  const auto digest = ask(Port::redis, "team", "SCRIPT LOAD 'return 7'").substr(1, 40);
  ask(Port::redis, "other", "SCRIPT FLUSH");
  EXPECT_THAT(ask(Port::redis, "team", "EVALSHA " + digest + " 0"), HasSubstr("(integer) 7"));
  ask(Port::redis, "alice", "SCRIPT FLUSH");
  EXPECT_THAT(ask(Port::redis, "team", "EVALSHA " + digest + " 0"), HasSubstr("NOSCRIPT"));
}

TEST_F(EveryPort, KeepsOtherNamesOutOfTheDescriptionOfAHolder) {
  ASSERT_TRUE(alice_runs({"acquire", "team/secret,other/shared"}));
  const auto said = ask(Port::native, "other", "status other/shared");
  EXPECT_THAT(said, HasSubstr("acquire"));
  EXPECT_THAT(said, Not(HasSubstr("secret")));
}

using RedisMonitor = CertifiedCluster;

TEST_F(RedisMonitor, LeavesTheReloadOfCertificatesToTheServerWhileItRedialsAMember) {
  const auto founder = flags_of("server") + Arguments{"--members", at(1) + "," + at(2)};
  for (const int server : {1, 2}) start(server, founder);
  for (const int server : {1, 2}) ASSERT_TRUE(logs(server, "serving on"));
  kill_all();
  start(1, founder + Arguments{"--redis", at(3)});
  ASSERT_TRUE(logs(1, "is unreachable"));
  issue("server", with_both_usages(host_));
  EXPECT_TRUE(logs(1, "reloaded the certificates"));
}

}  // namespace
}  // namespace certified
