// Headless Chromium, driven by its DevTools protocol over a pair of pipes.
#pragma once

#include <filesystem>
#include <gtest/gtest.h>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <sys/types.h>
#include <vector>

namespace http_test {

class Browser {
 public:
  // Returns an empty string if Chromium is not installed.
  static std::string program();

  explicit Browser(const std::string& url);
  ~Browser();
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
  // Sends a command of the DevTools protocol.
  nlohmann::json call(const std::string& method, const nlohmann::json& parameters);

  // These cover the time up to the last command.
  const std::vector<std::string>& requested_urls() const { return requested_urls_; }
  // Returns the uncaught exceptions and the violations of the page's security policy.
  const std::vector<std::string>& errors() const { return errors_; }

 private:
  void note_event(const nlohmann::json& event);
  std::string read_message();

  std::filesystem::path folder_;
  pid_t pid_ = -1;
  int commands_ = -1;
  int replies_ = -1;
  std::string input_;
  std::string session_;
  int calls_ = 0;
  std::vector<std::string> requested_urls_, errors_;
};

}  // namespace http_test
