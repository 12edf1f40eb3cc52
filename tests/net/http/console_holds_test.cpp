// Holds and breaks in the web console.
#include <csignal>
#include <thread>

#include "tests/net/http/console_fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;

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
  EXPECT_EQ(arguments_of(command),
            "break\n" + kMarkupName + "\n--token=" + token + "\n--reason=manual\n--now\n");

  choose("Free now…");
  EXPECT_TRUE(browser.shows("#free-title", "Free " + kMarkupName + " now?"));
  // No option can turn the request into a second break, which would find no hold.
  EXPECT_EQ(each("dialog[open] input", "type"), json({"text"}));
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
  EXPECT_EQ(arguments_of(command), "release\n" + kMarkupName + "\n--token=" + token + "\n");
}

TEST_F(Console, SaysWhatRenewsEachKindOfHoldAndWhatABreakDoesToIt) {
  start(1, {});
  lockd_test::Program script(
      {"-c", lockctl("acquire --while-pid $$ script") + " && echo held && exec sleep 600"}, {}, "/bin/sh");
  lockd_test::Program command({"-c", "exec " + lockctl("run session -- sh -c 'echo held; exec sleep 600'")},
                              {}, "/bin/sh");
  run(lockctl("acquire -t 10m lease"));
  run(lockctl("acquire endless"));
  run(lockctl("acquire --owner ci -t 10m nested"));
  lockd_test::Program step(
      {"-c", "exec " + lockctl("run --owner ci nested -- sh -c 'echo held; exec sleep 600'")}, {}, "/bin/sh");
  ASSERT_TRUE(step.says("held"));
  ASSERT_TRUE(script.says("held") && command.says("held"));
  auto& browser = open("");
  for (const auto& [name, renewal, effect] :
       {std::tuple("script", "while its script runs", "lockctl stops the script"),
        std::tuple("session", "keeps its session alive", "stops its command. The lock passes on"),
        std::tuple("lease", "only on its holder's request", "the break stops no work"),
        std::tuple("nested", "each of its entries", "stops each command"),
        std::tuple("endless", "never", "stays blocked until the holder releases it")}) {
    browser.visit(std::string("#/locks/") + name);
    EXPECT_TRUE(browser.shows("[data-key=Holders]", renewal));
    choose("Break…");
    EXPECT_TRUE(browser.shows("dialog[open]", effect));
    browser.press("Escape");
  }
  // The renewer must not outlive the cluster.
  script.signal(SIGTERM);
  command.signal(SIGTERM);
  step.signal(SIGTERM);
  for (const std::string name : {"script", "session"}) send("POST", "/v1/locks/" + name, {{"wait", "15s"}});
}

TEST_F(Console, SaysThatAnotherOperatorHasBrokenTheHold) {
  start(1, {});
  const auto token = send("POST", "/v1/locks/garden", {{"lease", "10m"}})["token"];
  auto& browser = open("");
  browser.visit("#/locks/garden");
  choose("Break…");
  send("DELETE", "/v1/locks/garden", {{"token", token}, {"reason", "first"}});
  for (const auto* key : {"second", "Enter"}) browser.press(key);
  EXPECT_TRUE(browser.shows("dialog[open] [role=alert]", "This hold has already ended"));
}

}  // namespace
}  // namespace http_test
