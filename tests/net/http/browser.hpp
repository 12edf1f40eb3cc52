// A headless browser: Chromium, or Firefox if the environment has TEST_BROWSER=firefox.
#pragma once

#include <gtest/gtest.h>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "tests/net/http/browser_engine.hpp"

namespace http_test {

class Browser {
 public:
  // Returns an empty string if the browser is not installed.
  static std::string program();

  explicit Browser(const std::string& url);
  Browser(const Browser&) = delete;
  Browser& operator=(const Browser&) = delete;

  // Returns the value of a JavaScript expression in the page, or null if it throws.
  nlohmann::json evaluate(const std::string& expression);
  // Returns whether the expression becomes true before a timeout.
  bool becomes_true(const std::string& expression);
  // Returns whether the text of the first element that matches comes to contain `text` before a timeout.
  testing::AssertionResult shows(const std::string& selector, const std::string& text);
  // Goes to a fragment such as "#/locks", and waits until the console has loaded that page.
  void visit(const std::string& fragment);
  // Presses Tab, Enter or Escape, or else types the text.
  void press(const std::string& key);
  // Sends a command of the DevTools protocol. firefox.cpp lists those that work in both browsers.
  nlohmann::json call(const std::string& method, const nlohmann::json& parameters);

  // These cover the time up to the last command.
  const std::vector<std::string>& requested_urls() const { return events_.requested_urls; }
  // Returns the uncaught exceptions and the violations of the page's security policy.
  const std::vector<std::string>& errors() const { return events_.errors; }

 private:
  BrowserEvents events_;
  std::unique_ptr<BrowserEngine> engine_;
};

}  // namespace http_test
