#include "tests/net/http/browser.hpp"

#include <chrono>
#include <cstdlib>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>
#include <unistd.h>

namespace http_test {

using nlohmann::json;

namespace {

bool wants_firefox() {
  const char* name = std::getenv("TEST_BROWSER");
  return name != nullptr && std::string(name) == "firefox";
}

}  // namespace

std::string Browser::program() {
  const char* path = std::getenv("PATH");
  const auto names = wants_firefox() ? std::vector{"firefox-esr", "firefox"}
                                     : std::vector{"chromium", "chromium-browser", "google-chrome"};
  for (const auto* name : names) {
    std::istringstream folders(path ? path : "");
    for (std::string folder; std::getline(folders, folder, ':');) {
      auto file = folder.append("/").append(name);
      if (::access(file.c_str(), X_OK) == 0) return file;
    }
  }
  return "";
}

Browser::Browser(const std::string& url)
    : engine_(wants_firefox() ? start_firefox(program(), events_) : start_chromium(program(), events_)) {
  call("Page.navigate", {{"url", url}});
}

json Browser::call(const std::string& method, const json& parameters) {
  return engine_->call(method, parameters);
}

json Browser::evaluate(const std::string& expression) {
  const json parameters = {{"expression", expression}, {"returnByValue", true}};
  return call("Runtime.evaluate", parameters).value("/result/value"_json_pointer, json());
}

bool Browser::becomes_true(const std::string& expression) {
  const auto end = std::chrono::steady_clock::now() + kBrowserTimeout;
  while (std::chrono::steady_clock::now() < end) {
    if (evaluate(expression) == true) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

testing::AssertionResult Browser::shows(const std::string& selector, const std::string& text) {
  const auto shown = "document.querySelector(" + json(selector).dump() + ")?.textContent";
  if (becomes_true(shown + "?.includes(" + json(text).dump() + ")")) return testing::AssertionSuccess();
  return testing::AssertionFailure() << selector << " shows " << evaluate(shown);
}

void Browser::visit(const std::string& fragment) {
  EXPECT_TRUE(becomes_true("!!document.querySelector('#body')"));
  evaluate("history.pushState(null, '', " + json(fragment).dump() +
           "); dispatchEvent(new Event('hashchange'))");
  EXPECT_TRUE(becomes_true("!document.querySelector('#body[aria-busy]')")) << fragment;
}

void Browser::press(const std::string& key) {
  const std::map<std::string, int> codes = {{"Tab", 9}, {"Enter", 13}, {"Escape", 27}};
  const auto send = [&](const std::string& name, const std::string& text, int code) {
    for (const auto* type : {"keyDown", "keyUp"})
      call("Input.dispatchKeyEvent",
           {{"type", type}, {"key", name}, {"text", text}, {"windowsVirtualKeyCode", code}});
  };
  if (codes.contains(key)) return send(key, key == "Enter" ? "\r" : "", codes.at(key));
  for (const char c : key) send({c}, {c}, 0);
}

}  // namespace http_test
