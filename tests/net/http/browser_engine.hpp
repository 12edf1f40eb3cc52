// The part of a Browser that differs between Chromium and Firefox.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <sys/types.h>
#include <vector>

namespace http_test {

inline constexpr std::chrono::seconds kBrowserTimeout{30};

// A browser's process group and its profile. The destructor removes both.
class BrowserProcess {
 public:
  BrowserProcess();
  ~BrowserProcess();
  BrowserProcess(const BrowserProcess&) = delete;
  BrowserProcess& operator=(const BrowserProcess&) = delete;

  const std::filesystem::path& profile() const { return profile_; }
  // `descriptors` has the files that the browser inherits, by the number that each has there.
  void start(std::vector<std::string> command_line, std::map<int, int> descriptors = {});

 private:
  std::filesystem::path profile_;
  pid_t pid_ = -1;
};

// Appends the next bytes of a file to `input`. Returns false at its end or after a timeout.
bool read_from_browser(int descriptor, std::string& input);

struct BrowserEvents {
  std::vector<std::string> requested_urls;
  std::vector<std::string> errors;
};

class BrowserEngine {
 public:
  virtual ~BrowserEngine() = default;
  // Runs a command of the DevTools protocol in the only tab, and returns its result.
  virtual nlohmann::json call(const std::string& method, const nlohmann::json& parameters) = 0;
};

// These add to `events` during each call.
std::unique_ptr<BrowserEngine> start_chromium(const std::string& program, BrowserEvents& events);
std::unique_ptr<BrowserEngine> start_firefox(const std::string& program, BrowserEvents& events);

}  // namespace http_test
