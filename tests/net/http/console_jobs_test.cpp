// Jobs and their pauses in the web console.
#include "tests/net/http/console_fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;
using testing::Each;
using testing::HasSubstr;

TEST_F(Console, ShowsTheRerunCommandOfLockctlAndHowToKeepTheCauseOfAFailure) {
  start(1, {});
  run(
      lockctl("once kept --every year --zone Asia/Tokyo --max-hold 90s --keep-stderr -c 'echo why >&2; exit "
              "4' 2>&1"));
  run_once("plain", "year", 4);
  auto& browser = open("");
  browser.visit("#/jobs/kept");
  const auto shown = arguments_of(each("[data-key=Rerun] code").at(0));
  EXPECT_THAT(shown, HasSubstr("--max-hold\n1m 30s\n--keep-stderr\n"));
  EXPECT_THAT(arguments_of(run(lockctl("jobs kept | sed -n 's/^command *//p'"))), testing::EndsWith(shown));
  EXPECT_EQ(each(".flag"), json::array());
  browser.visit("#/jobs/plain");
  EXPECT_TRUE(browser.shows("[data-key='Last failure']", "the job does not use --keep-stderr"));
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

TEST_F(Console, BeginsWithAFailedJobOnAPhoneAndPausesIt) {
  start(1, {});
  const auto token = send("POST", "/v1/once/" + kEscapedName, {{"every", "year"}})["token"];
  send("PUT", "/v1/once/" + kEscapedName, {{"token", token}, {"code", 3}});
  auto& browser = open("");
  resize(360);
  ASSERT_TRUE(browser.shows("#body section", "Failed · exit 3"));
  EXPECT_LT(each("#body .badge", "getBoundingClientRect().bottom").at(0), 640);

  browser.visit("#/jobs/" + kEscapedName);
  choose("Pause…");
  EXPECT_THAT(each("html, dialog[open]", "scrollWidth - e.clientWidth"), Each(0));
  for (const auto* key : {"a move", "Tab", "0", "Enter"}) browser.press(key);
  EXPECT_EQ(each("dialog[open] input:invalid", "id"), json({"pause-length"}));
  EXPECT_EQ(each("dialog[open] option:checked"), json({"hours"}));
  browser.press("5");
  choose("Pause job");
  EXPECT_TRUE(browser.shows("#body", ": a move."));
  const auto until = send("GET", "/v1/jobs/" + kEscapedName)["pause"]["until_ms"].get<double>();
  EXPECT_NEAR(until - send("GET", "/v1/cluster")["time_ms"].get<double>(), 5 * 3'600'000, 600'000);
  choose("Resume…");
  choose("Resume job");
  EXPECT_TRUE(browser.shows("#body", "Pause…"));
  EXPECT_EQ(send("GET", "/v1/jobs/" + kEscapedName)["pause"], json());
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

}  // namespace
}  // namespace http_test
