// The status page in Chromium.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <thread>

#include "tests/net/http/browser.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Page, LoadsAndRunsOnlyItsOwnContent) {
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

TEST(Page, ShowsHoldersAndWaitersAndBreaksAHold) {
  if (Browser::program().empty()) GTEST_SKIP() << "Chromium is not installed";
  Servers servers(1, 1, {"--http-public-url", "http://ops.example/lockd"});
  servers.leader();
  const std::string name = "<img/onerror>";
  const std::string path = "/v1/locks/%3Cimg%2Fonerror%3E";
  const auto held = servers.call("POST", path, R"({"lease": "10m", "note": "<img src=x onerror=alert(1)>"})");
  ASSERT_EQ(held.status, 200u) << held.body;
  ASSERT_EQ(servers.call("POST", "/v1/locks/garden", R"({"lease": "10m"})").status, 200u);
  Response next;
  std::jthread waiter([&] { next = servers.call("POST", path, R"({"wait": "1m", "note": "the next"})"); });

  Browser browser("http://" + testing_net::own_loopback_address() + ":" +
                  std::to_string(servers.http_port()) + "/lockd");
  const std::string first = "document.querySelector('#locks > li')";
  EXPECT_TRUE(browser.becomes_true(first + "?.textContent.includes('1 waiter')"));
  EXPECT_TRUE(browser.becomes_true(first + "?.textContent.includes(': the next')"));
  EXPECT_EQ(browser.evaluate(first + ".querySelector('.name').textContent"), name);
  EXPECT_THAT(browser.evaluate(first + ".textContent").get<std::string>(),
              HasSubstr("<img src=x onerror=alert(1)>"));
  EXPECT_EQ(browser.evaluate("document.querySelectorAll('img').length"), 0);
  EXPECT_TRUE(browser.becomes_true("document.querySelector('#state').textContent == 'The server is up'"));
  EXPECT_TRUE(browser.becomes_true("document.querySelectorAll('#events > li').length >= 2"));

  EXPECT_EQ(
      browser.evaluate("performance.getEntriesByType('resource').every((r) => r.name.includes('/lockd/'))"),
      true);

  const auto search = [&](const std::string& text) {
    browser.evaluate("document.querySelector('#search').value = '" + text + "'");
    browser.evaluate("document.querySelector('#search').dispatchEvent(new Event('input'))");
    return browser.evaluate("[...document.querySelectorAll('#locks .name')].map((name) => name.textContent)");
  };
  EXPECT_EQ(search("ARDE"), nlohmann::json::array({"garden"}));
  EXPECT_EQ(search("nowhere"), nlohmann::json::array());
  EXPECT_EQ(search("onerror"), nlohmann::json::array({name}));

  browser.evaluate(first + ".querySelector('button').click()");
  EXPECT_EQ(browser.evaluate("document.querySelector('#break-title').textContent"),
            "Break the hold on " + name + "?");
  // Without a reason nothing is sent.
  browser.evaluate("document.querySelector('#break-dialog .act').click()");
  EXPECT_EQ(browser.evaluate("document.querySelector('#reason').matches(':invalid')"), true);
  browser.evaluate("document.querySelector('#reason').value = 'the van is on fire'");
  browser.evaluate("document.querySelector('#at-once').checked = true");
  browser.evaluate("document.querySelector('#break-dialog .act').click()");
  waiter.join();
  EXPECT_EQ(next.status, 200u) << next.body;
  EXPECT_TRUE(browser.becomes_true("!document.querySelector('#break-dialog').open"));
  EXPECT_TRUE(browser.becomes_true(first + ".textContent.includes('the next')"));
  EXPECT_TRUE(browser.becomes_true("document.querySelector('#events').textContent.includes('broken')"));
}

}  // namespace
}  // namespace http_test
