// The cluster authorizes an HTTP client by its certificate or access key, at every server.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/level.hpp"
#include "net/client/client_driver.hpp"
#include "net/tls/access_key.hpp"
#include "net/tls/credential_source.hpp"
#include "tests/net/http/browser.hpp"
#include "tests/net/http/fixture.hpp"
#include "tests/net/test_ca.hpp"

namespace http_test {
namespace {

using testing::HasSubstr;

const std::string kKey = "lockd_for-the-tests-alone";

class Callers : public testing::Test {
 protected:
  void SetUp() override {
    if (run("command -v curl").empty()) GTEST_SKIP() << "curl is not installed";
    start(3);
  }
  void start(int count) {
    std::string pattern = (std::filesystem::temp_directory_path() / "lockd-callers-XXXXXX").string();
    ASSERT_NE(::mkdtemp(pattern.data()), nullptr);
    folder_ = pattern;
    write("server", {.name = "a server",
                     .alternatives = "IP:" + testing_net::own_loopback_address(),
                     .usage = "serverAuth"});
    for (const char* name : {"alice", "bob"})
      write(name, {.name = name, .alternatives = "", .usage = "clientAuth"});
    servers_.emplace(count, count,
                     std::vector<std::string>{"--cert", file("server.crt"), "--key", file("server.key"),
                                              "--ca", file("server.ca")});
    for (int i = 0; i < count; ++i) {
      while (call(i, "-o /dev/null -w '%{http_code}'", "/ready") != "200") {
      }
    }
  }
  void TearDown() override {
    servers_.reset();
    if (!folder_.empty()) std::filesystem::remove_all(folder_);
  }

  std::string file(const std::string& name) const { return (folder_ / name).string(); }
  void write(const std::string& name, const testing_net::CertificateSpec& wish) {
    testing_net::write_files(file(name), authority_.issue(wish), authority_.certificate());
  }
  std::string as(const std::string& name) const {
    return "--cert " + file(name + ".crt") + " --key " + file(name + ".key");
  }
  std::string call(int at, const std::string& flags, const std::string& path) const {
    return run("curl -s --cacert " + file("server.ca") + " " + flags + " https://" +
               testing_net::own_loopback_address() + ":" + std::to_string(servers_->http_port(at)) + path);
  }
  nlohmann::json take(int at, const std::string& flags, const std::string& name) const {
    return nlohmann::json::parse(call(at, "-X POST " + flags, "/v1/locks/" + name), nullptr, false);
  }
  // Runs as alice, which is allowed while there is no rule.
  void change(const std::vector<lock::PolicyChange>& changes) const {
    boost::asio::io_context io(1);
    client::Config config;
    config.endpoints = {testing_net::own_loopback_address() + ":" +
                        std::to_string(servers_->http_port() - 10)};
    auto source = net::CredentialSource::open({file("alice.crt"), file("alice.key"), file("alice.ca")},
                                              net::Credentials::Role::client);
    ASSERT_TRUE(source.ok()) << source.error();
    net::ClientDriver driver(io, config, {.credentials = source.value()});
    driver.begin(lock::Admin(lock::ChangePolicy{changes}), std::chrono::seconds(20),
                 [&](const client::Finished& finished) {
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   EXPECT_TRUE(reply && base::holds_alternative<lock::PolicyChanged>(*reply));
                   io.stop();
                 });
    io.run();
  }

  testing_net::TestCa authority_{"the tests"};
  std::filesystem::path folder_;
  std::optional<Servers> servers_;
};

TEST_F(Callers, AreAuthorizedByTheirOwnIdentityAtEveryServer) {
  change({lock::Allow{"alice", "*", {lock::Right::administer}},
          lock::Allow{"ci", "deploy/*", {lock::Right::lock}},
          lock::AddKey{"ci", net::digest_of_access_key(kKey), {}, "tests"}});
  const auto by_key = "-H 'Authorization: Bearer " + kKey + "'";
  for (int at = 0; at < 3; ++at) {
    const auto name = std::to_string(at);
    EXPECT_TRUE(take(at, as("alice"), "a" + name).contains("token")) << at;
    EXPECT_EQ(nlohmann::json::parse(call(at, as("alice"), "/v1/locks/a" + name))["holder"]["account"],
              "alice");
    EXPECT_EQ(take(at, as("bob"), "b" + name).value("code", ""), "forbidden") << at;
    EXPECT_EQ(take(at, "", "c" + name).value("code", ""), "unknown_caller") << at;
    EXPECT_TRUE(take(at, by_key, "deploy/" + name).contains("token")) << at;
    EXPECT_TRUE(take(at, "-u any:" + kKey, "deploy/basic" + name).contains("token")) << at;
    EXPECT_EQ(take(at, by_key, "d" + name).value("code", ""), "forbidden") << at;
    EXPECT_EQ(take(at, "-H 'Authorization: Bearer guessed'", "deploy/x").value("code", ""), "unknown_caller");
    EXPECT_EQ(take(at, "-H 'Authorization: Digest x'", "deploy/x").value("code", ""), "unknown_caller");
    EXPECT_EQ(call(at, "-o /dev/null -w '%{http_code}'", "/metrics"), "401");
    EXPECT_EQ(call(at, "-o /dev/null -w '%{http_code}'", "/health"), "200");
  }
}

TEST_F(Callers, ForceAnOpenTofuLockOpenIfTheyMayBreakItOrOwnIt) {
  change(
      {lock::Allow{"alice", "*", {lock::Right::administer}}, lock::Allow{"bob", "*", {lock::Right::lock}}});
  const auto send = [&](const char* account, const std::string& method, const std::string& operation) {
    const nlohmann::json info = {{"ID", "1"}, {"Operation", operation}, {"Who", ""}};
    return call(0, as(account) + " -o /dev/null -w '%{http_code}' -X " + method + " -d '" + info.dump() + "'",
                "/v1/terraform/site");
  };
  for (const char* account : {"alice", "bob"}) {
    EXPECT_EQ(send("bob", "LOCK", "apply"), "200");
    EXPECT_EQ(send(account, "UNLOCK", ""), "200") << account;
  }
  EXPECT_EQ(send("alice", "LOCK", "apply"), "200");
  EXPECT_EQ(send("bob", "UNLOCK", ""), "403");
}

class ConsoleCallers : public Callers {
 protected:
  void SetUp() override {
    if (Browser::program().empty() || run("command -v curl").empty())
      GTEST_SKIP() << "the browser or curl is not installed";
  }
  void start_at_newest_level(int count) {
    start(count);
    ASSERT_TRUE(servers_->program().says("feature level is now " + std::to_string(base::kLevelNewest.value)));
  }

  std::string console_at(int server) const {
    return "https://" + testing_net::own_loopback_address() + ":" +
           std::to_string(servers_->http_port(server)) + "/#/locks";
  }
  // Makes alice the administrator, and gives the account ci its access key and these permissions.
  void allow_ci(const std::string& names, lock::Rights rights) const {
    change({lock::Allow{"alice", "*", {lock::Right::administer}}, lock::Allow{"ci", names, rights},
            lock::AddKey{"ci", net::digest_of_access_key(kKey), {}, "tests"}});
  }
  static void click(Browser& browser, const std::string& selector) {
    EXPECT_TRUE(browser.becomes_true("(document.querySelector('" + selector + "').click(), true)"))
        << selector;
  }
  static void sign_in(Browser& browser, const std::string& key = kKey) {
    ASSERT_TRUE(browser.shows("#body", "Use the Access key button"));
    click(browser, "#key");
    browser.press(key);
    browser.press("Enter");
    ASSERT_TRUE(browser.shows("#caller", "Signed in as ci"));
  }
};

TEST_F(ConsoleCallers, SeeOnlyTheirOwnNamesInTheConsole) {
  start_at_newest_level(3);
  change({lock::Allow{"alice", "*", {lock::Right::administer}},
          lock::Allow{"ci", "own/*", {lock::Right::see}}, lock::Allow{"ci", "kv:own/*", {lock::Right::see}},
          lock::AddKey{"ci", net::digest_of_access_key(kKey), {}, "tests"}});
  for (const std::string tenant : {"own", "secret"}) {
    call(0, as("alice") + " -X POST", "/v1/locks/" + tenant + "/lock");
    call(0, as("alice") + " -X POST", "/v1/once/" + tenant + "/job?every=year");
    call(0, as("alice") + " -X PUT", "/v1/keys/" + tenant + "/key?value=1");
    const nlohmann::json addition = {{"action", "add"}, {"members", {tenant + "/rig"}}};
    call(0, as("alice") + " -X PATCH -d '" + addition.dump() + "'", "/v1/pools/" + tenant + "/pool");
  }
  for (const auto* path : {"/v1/audit", "/v1/groups", "/v1/metrics"})
    EXPECT_EQ(call(0, "-o /dev/null -w '%{http_code}'", path), "401") << path;
  EXPECT_THAT(call(0, "", "/v1/search"), HasSubstr("\"names\":[]"));
  EXPECT_THAT(call(0, "-u any:" + kKey, "/v1/audit"), HasSubstr("forbidden"));

  Browser browser(console_at(0));
  sign_in(browser);
  const std::pair<const char*, const char*> pages[] = {{"#/", "Commands per second"},
                                                       {"#/locks", "own/lock"},
                                                       {"#/jobs", "own/job"},
                                                       {"#/pools", "own/pool"},
                                                       {"#/keys", "own/key"},
                                                       {"#/servers", "Server 3"},
                                                       {"#/audit", "may see only some names"},
                                                       {"#/audit/own/lock", "granted"}};
  for (const auto& [page, text] : pages) {
    browser.visit(page);
    EXPECT_TRUE(browser.shows("#body", text)) << page;
    EXPECT_EQ(browser.evaluate("/secret|denied/.test(document.querySelector('main').outerHTML)"), false)
        << page;
  }
  for (const auto* page :
       {"#/locks/secret/lock", "#/jobs/secret/job", "#/keys/secret/key", "#/audit/secret/lock"}) {
    browser.visit(page);
    EXPECT_TRUE(browser.shows("#body", "Access denied")) << page;
    EXPECT_EQ(browser.evaluate("document.querySelectorAll('table, dl').length"), 0) << page;
  }
}

TEST_F(ConsoleCallers, GetTheConsolesButtonsOnlyForWhatTheyMayDo) {
  start_at_newest_level(1);
  change({lock::Allow{"alice", "*", {lock::Right::administer}}, lock::Allow{"ci", "*", {lock::Right::see}},
          lock::Allow{"ci", "own/*", {lock::Right::write, lock::Right::break_holds}},
          lock::Allow{"ci", "kv:own/*", {lock::Right::write}},
          lock::AddKey{"ci", net::digest_of_access_key(kKey), {}, "tests"}});
  Browser browser(console_at(0));
  sign_in(browser);
  for (const std::string tenant : {"own", "other"}) {
    call(0, as("alice") + " -X POST", "/v1/once/" + tenant + "/job?every=year");
    call(0, as("alice") + " -X PUT", "/v1/keys/" + tenant + "/key?value=1");
    for (const auto& page : {"#/keys/" + tenant + "/key", "#/jobs/" + tenant + "/job"}) {
      browser.visit(page);
      ASSERT_TRUE(browser.becomes_true("document.querySelector('#body dl') !== null")) << page;
      EXPECT_EQ(
          browser.evaluate("document.querySelectorAll('[data-action=edit], [data-action=pause]').length"),
          tenant == "own" ? 1 : 0)
          << page;
    }
    const auto lock = "/v1/locks/" + tenant + "/lock";
    const auto token = take(0, as("alice"), tenant + "/lock?lease=10m")["token"].dump();
    for (const std::string action : {"break", "free"}) {
      browser.visit("#/locks/" + tenant + "/lock");
      ASSERT_TRUE(browser.shows(".summary", action == "break" ? "Held" : "Blocked"));
      EXPECT_EQ(browser.evaluate("!!document.querySelector('[data-action=" + action + "]')"),
                tenant == "own");
      call(0, as("alice") + " -X DELETE -d '{\"reason\": \"test\"}'", lock + "?token=" + token);
    }
  }
  // The cluster refuses the request of a page that is out of date.
  browser.evaluate("openDialog('#pause-dialog', 'Pause?', {name: 'other/job'})");
  browser.press("Enter");
  EXPECT_TRUE(browser.shows("#pause-dialog [role=alert]", "Access denied"));
}

TEST_F(ConsoleCallers, AreSignedOutOnEveryServer) {
  start_at_newest_level(2);
  allow_ci("*", {lock::Right::see});
  take(0, as("alice"), "secret?lease=10m");
  Browser browser(console_at(0));
  const auto is_signed_out_at = [&](int server) {
    return browser.becomes_true(
        "location.href === '" + console_at(server) +
        "' && document.querySelector('#body').textContent.includes('Access denied') && "
        "!/secret|Signed in/.test(document.body.innerText)");
  };
  sign_in(browser);
  ASSERT_TRUE(browser.shows("#body", "secret"));
  EXPECT_EQ(browser.evaluate("localStorage.length + sessionStorage.length"), 0);
  // Unlike document.cookie, this includes HttpOnly cookies.
  EXPECT_EQ(browser.call("Network.getCookies", nlohmann::json::object()).at("cookies"),
            nlohmann::json::array());

  browser.call("Page.navigate", {{"url", console_at(1)}});
  ASSERT_TRUE(is_signed_out_at(1));
  sign_in(browser);
  ASSERT_TRUE(browser.shows("#body", "secret"));
  click(browser, "#sign-out:not([hidden])");
  EXPECT_TRUE(is_signed_out_at(1));
  EXPECT_EQ(browser.evaluate("document.querySelector('#key-text').value"), "");
  browser.evaluate("history.back()");
  EXPECT_TRUE(is_signed_out_at(0));
}

TEST_F(ConsoleCallers, LearnThatTheirKeyWasRevoked) {
  start_at_newest_level(1);
  allow_ci("*", {lock::Right::see});
  Browser browser(console_at(0));
  sign_in(browser);
  change({lock::RevokeKey{1}});
  EXPECT_TRUE(browser.shows("#caller", "The access key is not valid"));
  EXPECT_TRUE(browser.shows("#body", "Use the Access key button"));
  EXPECT_TRUE(browser.shows("#health", "The cluster has a leader"));
}

TEST_F(ConsoleCallers, KeepTheirTextForTheirNextKeyUntilTheySignOut) {
  start_at_newest_level(1);
  allow_ci("*", {lock::Right::write});
  const auto next_key = kKey + "-next";
  change({lock::AddKey{"ci", net::digest_of_access_key(next_key), {}, "next"}});
  call(0, as("alice") + " -X PUT", "/v1/keys/motd?value=old");
  Browser browser(console_at(0));
  const auto edited_text = [&] {
    browser.visit("#/keys/motd");
    click(browser, "[data-action=edit]");
    return browser.evaluate("document.querySelector('#edit-value').value");
  };
  sign_in(browser);
  EXPECT_EQ(edited_text(), "old");
  browser.press(" typed");
  change({lock::RevokeKey{1}});
  click(browser, "#edit-dialog button:not([type])");
  ASSERT_TRUE(browser.shows("#edit-dialog [role=alert]", "Your text is kept"));
  browser.press("Escape");
  browser.visit("#/keys/motd");
  sign_in(browser, next_key);
  EXPECT_EQ(edited_text(), "old typed");
  click(browser, "#sign-out");
  sign_in(browser, next_key);
  EXPECT_EQ(edited_text(), "old");
}

TEST_F(ConsoleCallers, BreakAHoldOnlyWithThePermissionOnAllItsNames) {
  start_at_newest_level(1);
  allow_ci("teama/*", {lock::Right::break_holds});
  call(0, as("alice") + R"( -d '{"names": ["teama/x", "teamb/y"], "lease": "10m"}')", "/v1/locks");
  Browser browser(console_at(0));
  sign_in(browser);
  browser.visit("#/locks/teama/x");
  click(browser, "[data-action=break]");
  EXPECT_TRUE(browser.shows("#break-holder", "a name that you may not see"));
  EXPECT_TRUE(browser.shows("#break-effect", "Only its account can see"));
  for (const auto* key : {"stuck", "Enter"}) browser.press(key);
  ASSERT_TRUE(browser.shows("#break-dialog [role=alert]", "break permission on another name"));
  EXPECT_EQ(browser.evaluate("document.body.innerText.includes('teamb')"), false);
  browser.press("Escape");

  const auto expect_no_button = [&] {
    browser.visit("#/locks/teama/x");
    EXPECT_TRUE(browser.shows("#body", "You lack the break permission on teamb/y."));
    EXPECT_EQ(browser.evaluate("document.querySelector('[data-action=break], [data-action=free]') === null"),
              true);
  };
  change({lock::Allow{"ci", "teamb/*", {lock::Right::see}}});
  expect_no_button();

  change({lock::Allow{"ci", "teamb/*", {lock::Right::break_holds}}});
  browser.visit("#/locks/teama/x");
  click(browser, "[data-action=break]");
  EXPECT_TRUE(browser.shows("#break-holder", "This also ends its hold on teamb/y."));
  for (const auto* key : {"stuck", "Enter"}) browser.press(key);
  ASSERT_TRUE(browser.becomes_true("!document.querySelector('dialog[open]')"));
  click(browser, "[data-action=free]");
  EXPECT_TRUE(browser.shows("#free-holder", "This also frees teamb/y."));
  change({lock::Disallow{"ci", "teamb/*", {lock::Right::break_holds}},
          lock::Allow{"ci", "teamb/*", {lock::Right::see}}});
  expect_no_button();
}

TEST_F(ConsoleCallers, AreNamedAsTheAuthorsOfABreakAndOfAPause) {
  start_at_newest_level(1);
  allow_ci("*", {lock::Right::write, lock::Right::break_holds});
  const auto token = take(0, as("alice"), "x?lease=10m")["token"].dump();
  call(0, as("alice") + " -X POST", "/v1/once/job?every=year");
  call(0, "-u any:" + kKey + R"( -X DELETE -d '{"reason": "stuck"}')", "/v1/locks/x?token=" + token);
  call(0, "-u any:" + kKey + " -X PUT", "/v1/pauses/job");
  Browser browser(console_at(0));
  sign_in(browser);
  browser.visit("#/audit/x");
  EXPECT_TRUE(browser.shows("[data-key=Event]", "broken"));
  EXPECT_EQ(browser.evaluate("document.querySelector(`[data-key='Done by']`).textContent"), "ci");
  EXPECT_THAT(browser.evaluate("document.querySelector('[data-key=Holder]').textContent").dump(),
              testing::EndsWith(" by HTTP\""));
  browser.visit("#/jobs/job");
  EXPECT_TRUE(browser.shows("#body", "Paused by ci ("));
}

TEST_F(Callers, WithoutTlsGetAnErrorThatNamesHttps) {
  const auto response = servers_->call("GET", "/health");
  EXPECT_EQ(response.status, 400u);
  EXPECT_EQ(response.code(), "plain_http");
  EXPECT_THAT(response.body, HasSubstr("https://"));
}

TEST(PlainCallers, ThatSendAnAccessKeyAreRefused) {
  const auto response = server().call("GET", "/metrics", "", {{"Authorization", "Bearer " + kKey}});
  EXPECT_EQ(response.status, 403u);
  EXPECT_EQ(response.code(), "unknown_caller");
  EXPECT_THAT(response.body, HasSubstr("its access key"));
}

TEST(WebPages, AreRefusedUnlessTheyHaveTheSameOrigin) {
  const auto here = testing_net::own_loopback_address() + ":" + std::to_string(server().http_port());
  const auto call = [&](const Headers& headers) {
    return server().call("GET", "/health", "", headers).status;
  };
  EXPECT_EQ(call({{"Host", here}, {"Origin", "http://" + here}}), 200u);
  EXPECT_EQ(call({{"Host", here}, {"Origin", "http://elsewhere.example"}}), 403u);
  EXPECT_EQ(call({{"Host", here}, {"Origin", "null"}}), 403u);
  // A foreign name resolves to this machine (DNS rebinding).
  EXPECT_EQ(call({{"Host", "elsewhere.example:7201"}, {"Origin", "http://elsewhere.example:7201"}}), 403u);
  EXPECT_EQ(call({{"Host", "localhost:7201"}}), 200u);
}

}  // namespace
}  // namespace http_test
