// Headless Chromium, driven by its DevTools protocol over a pair of pipes.
#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <sys/types.h>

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

 private:
  nlohmann::json call(const std::string& method, const nlohmann::json& parameters);
  std::string read_message();

  std::filesystem::path folder_;
  pid_t pid_ = -1;
  int commands_ = -1;
  int replies_ = -1;
  std::string input_;
  std::string session_;
  int calls_ = 0;
};

}  // namespace http_test
