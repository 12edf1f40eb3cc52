// What all pages of the web console share. caller_test.cpp tests it with access rules.
#include <set>

#include "tests/net/http/console_fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;
using testing::Each;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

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

TEST_F(Console, ShowsAndChangesNamesThatABrowserRemovesFromAPath) {
  start(1, {});
  send("PUT", "/v1/keys/..", {{"value", "dots"}});
  run_once("..", "year", 0);
  send("POST", "/v1/locks/.", {{"lease", "10m"}});
  auto& browser = open("");
  edit_key("..", " edited");
  choose("Save value");
  EXPECT_TRUE(browser.shows("#body pre", "dots edited"));
  browser.visit("#/jobs/..");
  choose("Pause…");
  choose("Pause job");
  EXPECT_TRUE(browser.shows("#body", "Paused by"));
  browser.visit("#/locks/.");
  choose("Break…");
  for (const auto* key : {"stuck", "Enter"}) browser.press(key);
  EXPECT_TRUE(browser.shows(".summary", "Blocked"));
}

TEST_F(Console, PointsToMatchesInOtherListsAndDatesAnExpiry) {
  start(1, {});
  send("PUT", "/v1/records/report", {{"state", "done"}, {"keep", "119m"}});
  send("PUT", "/v1/keys/report", {{"value", "1"}, {"ttl", "119m"}});
  run_once("reporter", "year", 0);
  auto& browser = open("#/locks?contains=report");
  ASSERT_TRUE(browser.shows("#body", "Matches in other lists"));
  EXPECT_EQ(each("#body dd a", "hash"), json({"#/locks/report", "#/jobs/reporter"}));
  // A match in the list does not hide the others, and is not repeated among them.
  send("POST", "/v1/locks/report-lock", {{"lease", "10m"}});
  browser.visit("#/locks?contains=report");
  EXPECT_EQ(each("#body td a, #body dd a", "hash"),
            json({"#/locks/report", "#/jobs/reporter", "#/locks/report-lock"}));
  browser.visit("#/jobs?contains=report");
  EXPECT_EQ(each("#body dd a", "hash"), json({"#/locks/report-lock", "#/locks/report"}));
  for (const auto* page : {"#/locks?state=recorded", "#/keys"}) {
    browser.visit(page);
    EXPECT_THAT(each("[data-key=Expires]").at(0).get<std::string>(),
                testing::ContainsRegex("^20[0-9-]{8} [0-9:]{8}in 1\u00a0h 5[0-9]\u00a0min$"));
  }
}

TEST_F(Console, HasTabsThatAThumbCanHitAndThatStayApartWithLargeText) {
  start(1, {});
  auto& browser = open("");
  resize(360);
  browser.visit("#/locks");
  for (const auto* side : {"offsetWidth", "offsetHeight"})
    EXPECT_THAT(each("nav a, .tabs a", side), testing::AllOf(testing::SizeIs(11), Each(testing::Ge(44))));

  browser.evaluate("document.querySelectorAll('nav, .tabs a').forEach((e) => e.style.fontSize = '26px')");
  EXPECT_THAT(each("html", "scrollWidth - e.clientWidth"), Each(0));
  const auto gaps =
      browser.evaluate(R"([...document.querySelectorAll('nav a + a, .tabs a + a')].flatMap((tab) => {
    const [left, right] = [tab.previousSibling, tab].map((one) => {
      const range = new Range();
      range.selectNodeContents(one);
      return range.getBoundingClientRect();
    });
    return left.top === right.top ? [right.left - left.right] : [];
  }))");
  EXPECT_THAT(gaps, testing::AllOf(Not(testing::IsEmpty()), Each(testing::Ge(13))));
}

}  // namespace
}  // namespace http_test
