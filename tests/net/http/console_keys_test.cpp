// Edits of keys in the web console.
#include "tests/net/http/console_fixture.hpp"

namespace http_test {
namespace {

using nlohmann::json;

TEST_F(Console, KeepsTheTextOfAClosedDialogUntilItIsSavedOrDiscarded) {
  start(1, {});
  for (const std::string key : {"a", "b"}) send("PUT", "/v1/keys/" + key, {{"value", key}});
  auto& browser = open("");
  for (const auto* key : {"a", "b"}) {
    edit_key(key, " typed");
    browser.press("Escape");
  }
  edit_key("b", "");
  EXPECT_EQ(each("#edit-value", "value"), json({"b typed"}));
  choose("Discard");
  edit_key("b", "");
  EXPECT_EQ(each("#edit-value", "value"), json({"b"}));
  browser.press("Escape");

  // The draft is based on the value that the user has seen.
  send("PUT", "/v1/keys/a", {{"value", "theirs"}});
  edit_key("a", "");
  choose("Save value");
  ASSERT_TRUE(browser.shows("#edit-dialog [role=alert] pre", "theirs"));
  choose("Save value");
  ASSERT_TRUE(browser.shows("#body pre", "a typed"));
  edit_key("a", "");
  EXPECT_EQ(each("dialog[open] [role=alert]"), json({""}));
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

}  // namespace
}  // namespace http_test
