// The web console in a browser. caller_test.cpp tests it with access rules.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>
#include <thread>

#include "net/client/client_driver.hpp"
#include "tests/net/http/browser.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;
using testing::Each;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

// A valid name, which is special in HTML, in a URL and in a shell.
const std::string kMarkupName = "<img/src>'$(id)\"&?#%+";
const std::string kEscapedName = "%3Cimg%2Fsrc%3E%27%24%28id%29%22%26%3F%23%25%2B";
const std::string kMarkupText = "<img src=//elsewhere.invalid/x>";

TEST(ConsolePage, LoadsAndRunsOnlyItsOwnContent) {
  const auto page = server().call("GET", "/");
  EXPECT_EQ(page.status, 200u);
  EXPECT_EQ(page.headers.at("content-type"), "text/html; charset=utf-8");
  EXPECT_EQ(page.headers.at("x-content-type-options"), "nosniff");
  EXPECT_EQ(page.headers.at("referrer-policy"), "no-referrer");
  const auto policy = page.headers.at("content-security-policy");
  EXPECT_THAT(policy, HasSubstr("default-src 'none'; "));
  EXPECT_THAT(policy, HasSubstr("frame-ancestors 'none'"));
  EXPECT_THAT(policy, Not(HasSubstr("unsafe")));
  for (const auto* markup : {"innerHTML", "insertAdjacentHTML", "document.write", "https://"})
    EXPECT_THAT(page.body, Not(HasSubstr(markup)));
}

class Console : public testing::Test {
 protected:
  void SetUp() override {
    if (Browser::program().empty()) GTEST_SKIP() << "the browser is not installed";
  }
  // Every test also checks that the page loads nothing from elsewhere and throws no exception.
  void TearDown() override {
    if (!browser_) return;
    browser_->evaluate("0");
    EXPECT_THAT(browser_->requested_urls(), Each(testing::AnyOf(StartsWith(url_), "data:,")));
    EXPECT_THAT(browser_->errors(), IsEmpty());
  }

  void start(int count, std::vector<std::string> flags) {
    flags.insert(flags.end(), {"--http-public-url", "http://ops.example/lockd"});
    servers_ = std::make_unique<Servers>(count, count, flags);
    leader_ = servers_->leader();
  }
  Browser& open(const std::string& fragment) {
    url_ = "http://" + testing_net::own_loopback_address() + ":" +
           std::to_string(servers_->http_port(leader_)) + "/lockd";
    browser_ = std::make_unique<Browser>(url_ + fragment);
    return *browser_;
  }
  json send(const std::string& method, const std::string& path, const json& body = json::object()) {
    const auto response = servers_->call(method, path, body.dump());
    EXPECT_EQ(response.status, 200u) << path << ": " << response.body;
    return response.json();
  }
  void administer(lock::Admin request) {
    boost::asio::io_context io(1);
    client::Config config;
    config.endpoints = {servers_->endpoints().substr(0, servers_->endpoints().find(','))};
    net::ClientDriver driver(io, config);
    driver.begin(std::move(request), std::chrono::seconds(20), [&](const client::Finished& finished) {
      const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
      EXPECT_TRUE(reply && !base::holds_alternative<lock::Refused>(*reply));
      io.stop();
    });
    io.run();
  }
  json each(const std::string& selector, const std::string& property = "textContent") {
    return browser_->evaluate("[...document.querySelectorAll('" + selector + "')].map((e) => e." + property +
                              ")");
  }
  // Presses Tab until the element with this text has the focus, and then Enter.
  void choose(const std::string& text) {
    for (int presses = 0; browser_->evaluate("document.activeElement.textContent") != text; ++presses) {
      ASSERT_LT(presses, 80) << "the keyboard does not reach " << text;
      browser_->press("Tab");
    }
    browser_->press("Enter");
  }

  // The requests of the page reach the server, but `reply` decides what the page receives for a PUT. It is a
  // JavaScript function that gets a function which sends the request.
  void intercept_writes(const std::string& reply) {
    browser_->evaluate(
        "window.realFetch ||= fetch; window.fetch = (url, options) => options.method === 'PUT' ? (" + reply +
        ")(() => realFetch(url, options)) : realFetch(url, options)");
  }
  void edit_key(const std::string& key, const std::string& addition) {
    browser_->visit("#/keys/" + key);
    choose("Edit…");
    browser_->press(addition);
  }
  void run_once(const std::string& name, const std::string& every, int code) {
    const auto token = send("POST", "/v1/once/" + name, {{"every", every}})["token"];
    send("PUT", "/v1/once/" + name, {{"token", token}, {"code", code}});
  }

  std::unique_ptr<Servers> servers_;
  int leader_ = 0;
  std::string url_;
  std::unique_ptr<Browser> browser_;
};

TEST_F(Console, ShowsMarkupAsTextInEveryViewInLightDarkAndNarrow) {
  start(1, {"--display-name", kMarkupText});
  const auto& name = kEscapedName;
  const auto long_name = std::string(200, 'w');
  const auto token = send("POST", "/v1/once/" + name, {{"every", "year"}})["token"];
  send("PUT", "/v1/once/" + name, {{"token", token}, {"code", 3}, {"output", kMarkupText}});
  send("POST", "/v1/locks/" + name, {{"lease", "10m"}, {"note", kMarkupText}});
  send("POST", "/v1/locks/" + long_name, {{"lease", "10m"}});
  send("PUT", "/v1/keys/" + name, {{"value", kMarkupText + long_name}});
  const json members = {kMarkupName + "1", long_name};
  send("PATCH", "/v1/pools/" + name + "p", {{"action", "add"}, {"members", members}, {"labels", {"gpu=t4"}}});
  send("PATCH", "/v1/pools/" + name + "p",
       {{"action", "drain"}, {"members", members}, {"note", kMarkupText}});

  auto& browser = open("");
  EXPECT_TRUE(browser.shows("#cluster", kMarkupText));
  EXPECT_TRUE(browser.shows("#health", "Healthy"));
  const std::pair<std::string, std::string> pages[] = {
      {"#/", "Failed · exit 3"},
      {"#/locks", kMarkupText},
      {"#/locks/" + name, kMarkupText},
      {"#/jobs", kMarkupName},
      {"#/jobs/" + name, kMarkupText},
      {"#/pools", kMarkupName},
      {"#/pools/" + name + "p", "Drained" + kMarkupText + "gpu=t4"},
      {"#/keys", kMarkupText},
      {"#/keys/" + name, kMarkupText},
      {"#/servers", "Server 1"},
      {"#/servers/1", "Commands per second"},
      {"#/groups/0", "Available"},
      {"#/audit", kMarkupName},
      {"#/audit/" + name, kMarkupText},
      {"#/<img>/%", "no such page"}};
  std::set<json> backgrounds;
  for (const auto& [scheme, width] : {std::pair("light", 1280), std::pair("dark", 360)}) {
    browser.call("Emulation.setEmulatedMedia",
                 {{"features", json::array({{{"name", "prefers-color-scheme"}, {"value", scheme}}})}});
    browser.call("Emulation.setDeviceMetricsOverride",
                 {{"width", width}, {"height", 800}, {"deviceScaleFactor", 1}, {"mobile", false}});
    for (const auto& [page, text] : pages) {
      browser.visit(page);
      ASSERT_TRUE(browser.shows("#body", text)) << page;
      EXPECT_EQ(each("img"), json::array()) << page;
      EXPECT_THAT(each("html, section", "scrollWidth - e.clientWidth"), Each(0)) << page << " at " << width;
    }
    backgrounds.insert(browser.evaluate("getComputedStyle(document.body).backgroundColor"));
  }
  EXPECT_EQ(backgrounds.size(), 2u);

  browser.visit("#/audit");
  EXPECT_THAT(each("time").get<std::vector<std::string>>(),
              Each(testing::MatchesRegex("20[0-9-]{8} [0-9:]{8}")));
  browser.visit("#/");
  EXPECT_THAT(each("path", "getAttribute('d')").at(1).get<std::string>(), StartsWith("M"));
}

TEST_F(Console, FindsAndBreaksAHoldByKeyboardAndShowsTheCommandThatFreesIt) {
  start(1, {});
  const auto path = "/v1/locks/" + kEscapedName;
  const auto token = send("POST", path, {{"lease", "10m"}})["token"].dump();
  for (int i = 10; i < 65; ++i) send("POST", "/v1/locks/garden" + std::to_string(i), {{"lease", "10m"}});

  auto& browser = open("");
  EXPECT_TRUE(browser.shows("#cluster", "Cluster " + send("GET", "/health").value("cluster_hex", "?")));
  choose("Locks");
  ASSERT_TRUE(browser.shows("#body", "Next page"));
  EXPECT_EQ(each("tbody tr").size(), 50u);
  choose("Next page ›");
  ASSERT_TRUE(browser.shows("#body", "garden64"));
  EXPECT_EQ(each("tbody tr").size(), 6u);
  EXPECT_TRUE(browser.shows(".total", "56 locks"));
  browser.press("/");
  browser.press("IMG");
  ASSERT_TRUE(browser.shows("#body", kMarkupName));
  EXPECT_EQ(browser.evaluate("location.hash"), "#/locks?contains=IMG");
  std::jthread waiter([&] { send("POST", path, {{"wait", "1m"}, {"note", "the next"}}); });
  choose(kMarkupName);
  ASSERT_TRUE(browser.shows("[data-key='Wait queue']", "the next"));
  EXPECT_TRUE(browser.shows("[data-key=Holders] [data-key=Token]", token));

  choose("Break…");
  EXPECT_TRUE(browser.shows("#break-title", "Break the hold on " + kMarkupName + "?"));
  // Without a reason nothing is sent.
  browser.press("Enter");
  EXPECT_EQ(browser.evaluate("document.querySelector('#reason').matches(':invalid')"), true);
  browser.press("on fire");
  browser.press("Enter");
  ASSERT_TRUE(browser.shows("#body", "Blocked. "));
  EXPECT_TRUE(browser.shows("[data-key='Recent events']", "on fire"));
  const auto command = each(".notice code").at(0).get<std::string>();
  EXPECT_EQ(run("lockctl() { printf '%s\\n' \"$@\"; }; " + command),
            "break\n" + kMarkupName + "\n--token=" + token + "\n--reason=manual\n--now\n");

  choose("Free now…");
  EXPECT_TRUE(browser.shows("#break-title", "Free " + kMarkupName + " now?"));
  browser.press("dead");
  browser.press("Enter");
  EXPECT_TRUE(browser.shows("[data-key=Holders]", "the next"));
}

TEST_F(Console, SaysHowToFreeAHoldWithoutExpiry) {
  start(1, {});
  const auto token = send("POST", "/v1/locks/" + kEscapedName)["token"].dump();
  auto& browser = open("#/locks/" + kEscapedName);
  ASSERT_TRUE(browser.shows(".notice", "No expiry. The hold with token " + token));
  EXPECT_TRUE(browser.shows(".notice", "--while-pid $$"));
  const auto command = each(".notice code").at(0).get<std::string>();
  EXPECT_EQ(run("lockctl() { printf '%s\\n' \"$@\"; }; " + command),
            "release\n" + kMarkupName + "\n--token=" + token + "\n");
}

TEST_F(Console, ShowsOutputWithoutItsColorCodes) {
  start(1, {});
  const auto token = send("POST", "/v1/once/tests", {{"every", "year"}})["token"];
  const std::string colored = "\x1b[1;31mred\x1b(B\x1b[m \x1b]0;title\atext";
  send("PUT", "/v1/once/tests", {{"token", token}, {"code", 1}, {"output", colored}, {"stderr", colored}});
  ASSERT_TRUE(open("#/jobs/tests").shows("#body", "Last failure"));
  EXPECT_EQ(each("pre"), json({"red text", "red text"}));
}

TEST_F(Console, ShowsFailedRunsInRedAndMissedPeriods) {
  start(1, {});
  const auto token = send("POST", "/v1/once/tick", {{"every", "1s"}})["token"];
  send("PUT", "/v1/once/tick", {{"token", token}, {"code", 1}});
  auto& browser = open("#/jobs?state=failing");
  ASSERT_TRUE(browser.shows("#body", "Late by"));
  const auto states = each("td i", "dataset.state");
  EXPECT_EQ(states.front(), "failed");
  EXPECT_EQ(states.back(), "missed");
  EXPECT_EQ(browser.evaluate("getComputedStyle(document.querySelector('td i')).backgroundColor"),
            "rgb(217, 45, 39)");

  // Period 1 is rerun from before the history, 12 is missed and rerun, and 13 stays missed.
  EXPECT_EQ(
      browser.evaluate(R"(timelineOf({runs: [[10], [11], [14], [1, true], [12, true]].map(([at, rerun]) =>
                ({period_begins_ms: at, period_ends_ms: at + 1, rerun}))}, false)
                .map(({begins, run}) => run ? begins : -begins))"),
      json({1, 10, 11, 12, -13, 14}));
}

TEST_F(Console, ListsTheOtherNamesWhileAGroupIsDown) {
  start(3, {});
  auto& browser = open("#/servers");
  ASSERT_TRUE(browser.shows("#body", "Feature level7"));
  send("PATCH", "/v1/pools/rigs", {{"action", "add"}, {"members", {"rig1"}}});
  for (const std::string name : {"garden", "zoo"}) send("POST", "/v1/locks/" + name, {{"lease", "10m"}});
  const int follower = (leader_ + 1) % 3;
  const base::GroupId group(1);
  administer(lock::ChangeMap{lock::SetPlacementPolicy{true, 1}});
  administer(lock::AddGroup{});
  administer(
      lock::ChangeMap{lock::PlaceReplicas{group, {base::NodeId(static_cast<std::uint64_t>(follower) + 1)}}});
  administer(lock::MoveNames{lock::beginning_with("z"), group});
  const auto only_server = std::to_string(follower + 1);
  ASSERT_TRUE(
      browser.becomes_true("document.querySelector(`[data-key='Raft groups'] [data-key='1'] "
                           "[data-key=Servers]`).textContent == " +
                           only_server));
  servers_->kill(follower);
  EXPECT_TRUE(browser.shows("#health", "1 of 2 groups unavailable"));
  browser.visit("#/locks");
  EXPECT_TRUE(browser.shows("#body", "This list is incomplete: group 1 is unavailable"));
  EXPECT_EQ(each("td .name"), json::array({"garden"}));
  browser.visit("#/pools/rigs");
  EXPECT_TRUE(browser.shows("#body", "rig1"));
}

TEST_F(Console, ExplainsLostServers) {
  start(3, {});
  send("POST", "/v1/locks/garden", {{"lease", "10m"}});
  auto& browser = open("#/locks");
  EXPECT_TRUE(browser.shows("#body", "garden"));
  servers_->kill((leader_ + 1) % 3);
  EXPECT_TRUE(browser.shows("#health", "1 of 3 servers not responding"));
  // The server cannot tell whether the other two are dead or serve clients without it.
  servers_->kill((leader_ + 2) % 3);
  EXPECT_TRUE(browser.shows("#health", "This server is cut off"));
  browser.visit("#/jobs");
  EXPECT_TRUE(browser.shows("#body", "The other servers still grant locks if they are a majority"));
  servers_->kill(leader_);
  EXPECT_TRUE(browser.shows("#health", "No connection since"));
}

TEST_F(Console, BeginsWithAFailedJobOnAPhoneAndPausesIt) {
  start(1, {});
  const auto token = send("POST", "/v1/once/" + kEscapedName, {{"every", "year"}})["token"];
  send("PUT", "/v1/once/" + kEscapedName, {{"token", token}, {"code", 3}});
  auto& browser = open("");
  browser.call("Emulation.setDeviceMetricsOverride",
               {{"width", 360}, {"height", 640}, {"deviceScaleFactor", 1}, {"mobile", false}});
  ASSERT_TRUE(browser.shows("#body section", "Failed · exit 3"));
  EXPECT_LT(each("#body .badge", "getBoundingClientRect().bottom").at(0), 640);

  browser.visit("#/jobs/" + kEscapedName);
  choose("Pause…");
  EXPECT_THAT(each("html, dialog[open]", "scrollWidth - e.clientWidth"), Each(0));
  for (const auto* key : {"a move", "Tab", "soon", "Enter"}) browser.press(key);
  EXPECT_TRUE(browser.shows("#pause-dialog [role=alert]", "'for'"));
  browser.evaluate("document.querySelector('#pause-length').value = '2h'");
  choose("Pause job");
  EXPECT_TRUE(browser.shows("#body", ": a move."));
  EXPECT_TRUE(send("GET", "/v1/jobs/" + kEscapedName)["pause"]["until_ms"].is_number());
  choose("Resume…");
  choose("Resume job");
  EXPECT_TRUE(browser.shows("#body", "Pause…"));
  EXPECT_EQ(send("GET", "/v1/jobs/" + kEscapedName)["pause"], json());
}

TEST_F(Console, ShowsBothValuesOfAChangedKeyAndKeepsItsExpiry) {
  start(1, {});
  const auto path = "/v1/keys/" + kEscapedName;
  send("PUT", path, {{"value", "first"}, {"ttl", "1h"}});
  auto& browser = open("#/keys/" + kEscapedName);
  ASSERT_TRUE(browser.shows("#body pre", "first"));
  choose("Edit…");
  browser.press(" and mine");
  send("PUT", path, {{"value", kMarkupText}, {"ttl", "3h"}});
  ASSERT_TRUE(browser.shows("#body pre", kMarkupText));
  choose("Save value");
  ASSERT_TRUE(browser.shows("#edit-dialog [role=alert] pre", kMarkupText));
  EXPECT_EQ(each("#edit-value", "value"), json({"first and mine"}));
  EXPECT_EQ(send("GET", path)["value"], kMarkupText);
  choose("Save value");
  EXPECT_TRUE(browser.shows("#body pre", "first and mine"));
  EXPECT_GT(send("GET", path)["left_ms"], 2 * 3'600'000);

  choose("Edit…");
  send("DELETE", path);
  choose("Save value");
  ASSERT_TRUE(browser.shows("#edit-dialog [role=alert]", "The key no longer exists"));
  choose("Save value");
  EXPECT_TRUE(browser.shows("#body dl", "Expiresnever"));

  for (const auto& [method, target] :
       {std::pair("PUT", path + "?value=x"), std::pair("PUT", std::string("/v1/pauses/j")),
        std::pair("DELETE", std::string("/v1/pauses/j"))}) {
    const auto forged = servers_->call(method, target, "", {{"Origin", "http://elsewhere.invalid"}});
    EXPECT_EQ(forged.code(), "foreign_page") << target;
  }
}

TEST_F(Console, SaysThatAValueWithoutAReplyMayHaveBeenSaved) {
  start(1, {});
  send("PUT", "/v1/keys/a", {{"value", "1"}});
  auto& browser = open("");
  for (const std::string loss : {"Promise.reject(new TypeError())", "new Response('', {status: 502})"}) {
    edit_key("a", "x");
    intercept_writes("(send) => send().then(() => " + loss + ")");
    choose("Save value");
    ASSERT_TRUE(browser.shows("#edit-dialog [role=alert]", "The value may have been saved")) << loss;
    EXPECT_EQ(each("#edit-value", "value").at(0), send("GET", "/v1/keys/a")["value"]);
    // The second attempt conflicts with the first one.
    intercept_writes("(send) => send()");
    choose("Save value");
    ASSERT_TRUE(browser.becomes_true("!document.querySelector('dialog[open]')"));
  }
  EXPECT_EQ(send("GET", "/v1/keys/a")["value"], "1xx");
}

TEST_F(Console, ReportsALateReplyOutsideTheNextDialog) {
  start(1, {});
  for (const std::string key : {"a", "b", "c"}) send("PUT", "/v1/keys/" + key, {{"value", key}});
  auto& browser = open("");
  browser.visit("#/keys");
  browser.evaluate("window.held = []");
  intercept_writes("(send) => new Promise((go, fail) => held.push({go, fail})).then(send)");
  for (const auto* key : {"a", "b"}) {
    edit_key(key, " typed");
    choose("Save value");
    browser.press("Escape");
    ASSERT_TRUE(browser.shows("#outcomes > :last-child", "may have been saved"));
  }
  edit_key("c", " next");
  browser.evaluate("held[0].go(); held[1].fail(new TypeError())");
  EXPECT_TRUE(browser.shows("#outcomes .good", "Edit aDone"));
  EXPECT_TRUE(browser.shows("#outcomes .bad pre", "b typed"));
  EXPECT_EQ(each("dialog[open] [role=alert]"), json({""}));
  EXPECT_EQ(each("dialog[open] textarea", "value"), json({"c next"}));
}

TEST_F(Console, ChangesOnlyAPauseThatItHasShown) {
  start(1, {});
  run_once("job", "year", 0);
  auto& browser = open("");
  for (const auto& [opener, button] :
       {std::pair("Pause…", "Pause job"), std::pair("Resume…", "Resume job")}) {
    browser.visit("#/jobs/job");
    choose(opener);
    const auto theirs =
        send("PUT", "/v1/pauses/job", {{"reason", "of a colleague"}, {"for", "1h"}})["until_ms"];
    choose(button);
    ASSERT_TRUE(browser.shows("dialog[open] [role=alert]", "of a colleague"));
    EXPECT_EQ(send("GET", "/v1/jobs/job")["pause"]["until_ms"], theirs);
    choose(button);
    ASSERT_TRUE(browser.becomes_true("!document.querySelector('dialog[open]')"));
  }
  EXPECT_EQ(send("GET", "/v1/jobs/job")["pause"], json());
}

TEST_F(Console, BeginsWithTheLeaderAndWithFailedJobsBeforeLateOnes) {
  start(1, {});
  for (int i = 0; i < 6; ++i) run_once("late" + std::to_string(i), "1s", 0);
  run_once("yearly", "year", 1);
  run_once("zzz", "1s", 1);
  auto& browser = open("");
  ASSERT_TRUE(browser.shows("#body", "2 failed, 6 late"));
  EXPECT_EQ(each("[data-key=Job] a"), json({"yearly", "zzz", "late0", "late1", "late2"}));
  EXPECT_TRUE(browser.shows("#leader", "Leader: Server 1 at " + servers_->endpoints()));
}

TEST_F(Console, PointsToMatchesInOtherListsAndDatesAnExpiry) {
  start(1, {});
  send("PUT", "/v1/records/report", {{"state", "done"}, {"keep", "119m"}});
  send("PUT", "/v1/keys/report", {{"value", "1"}, {"ttl", "119m"}});
  run_once("reporter", "year", 0);
  auto& browser = open("#/locks?contains=report");
  ASSERT_TRUE(browser.shows("#body", "Matches in other lists"));
  EXPECT_EQ(each("#body dd a", "hash"), json({"#/locks/report", "#/jobs/reporter"}));
  for (const auto* page : {"#/locks?state=recorded", "#/keys"}) {
    browser.visit(page);
    EXPECT_THAT(each("[data-key=Expires]").at(0).get<std::string>(),
                testing::ContainsRegex("^20[0-9-]{8} [0-9:]{8}in 1\u00a0h 5[0-9]\u00a0min$"));
  }
}

TEST_F(Console, HasTabsThatAThumbCanHit) {
  start(1, {});
  auto& browser = open("");
  browser.call("Emulation.setDeviceMetricsOverride",
               {{"width", 360}, {"height", 640}, {"deviceScaleFactor", 1}, {"mobile", false}});
  ASSERT_TRUE(browser.becomes_true("innerWidth === 360"));
  browser.visit("#/locks");
  for (const auto* side : {"offsetWidth", "offsetHeight"})
    EXPECT_THAT(each("nav a, .tabs a", side), testing::AllOf(testing::SizeIs(11), Each(testing::Ge(44))));
}

TEST_F(Console, OffersTheConsolesOfTheCurrentMembers) {
  servers_ = std::make_unique<Servers>(3);
  leader_ = servers_->leader();
  const int stays = (leader_ + 1) % 3, leaves = (leader_ + 2) % 3;
  const auto url_of = [&](int server) {
    return "http://" + testing_net::own_loopback_address() + ":" +
           std::to_string(servers_->http_port(server));
  };
  url_ = url_of(leader_);
  browser_ = std::make_unique<Browser>(url_ + "/#/jobs");
  ASSERT_TRUE(browser_->becomes_true("cluster.consoles.length === 3"));
  run(LOCKD_BINARY_DIR "/lockctl -q --endpoints " + servers_->endpoints() + " members remove " +
      std::to_string(leaves + 1));
  ASSERT_TRUE(browser_->becomes_true("cluster.consoles.length === 2"));
  servers_->kill(stays);
  ASSERT_TRUE(browser_->shows("#elsewhere", "another server"));
  EXPECT_EQ(each("#elsewhere a", "href"), json::array({url_of(stays) + "/#/jobs"}));
}

TEST_F(Console, OffersTheOtherConsolesWhenItsServerDies) {
  start(1, {"--consoles", "http://one.invalid:7180,http://two.invalid/lockd/"});
  auto& browser = open("#/jobs");
  ASSERT_TRUE(browser.shows("#health", "Healthy"));
  EXPECT_EQ(each("#elsewhere a"), json::array());
  browser.visit("#/servers");
  EXPECT_EQ(each("#body h2"), json::array({"Servers"}));
  servers_->kill(leader_);
  ASSERT_TRUE(browser.shows("#elsewhere", "another server"));
  EXPECT_EQ(each("#elsewhere a", "href"),
            json::array({"http://one.invalid:7180/#/servers", "http://two.invalid/lockd/#/servers"}));
}

}  // namespace
}  // namespace http_test
