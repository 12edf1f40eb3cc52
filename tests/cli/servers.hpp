// Owns real lockd processes. Each has a number, which gives it a port and a data directory.
#pragma once

#include <gtest/gtest.h>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/cli/lockd_program.hpp"
#include "tests/isolation.hpp"

namespace lockd_test {

using Arguments = std::vector<std::string>;

inline Arguments operator+(Arguments first, const Arguments& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

class Servers {
 public:
  static constexpr const char* kLockd = LOCKD_BINARY_DIR "/lockd";

  // Takes a directory and twenty ports that nothing else in this process has used.
  Servers();

  const std::string& directory() const { return directory_.path(); }
  std::string data(int server) const { return directory() + "/data" + std::to_string(server); }
  int port(int server) const { return first_port_ + server; }
  std::string at(int server) const;
  // Returns the addresses of servers 1 to `count`.
  std::string list(int count = 3) const;
  Arguments place_of(int server) const { return {"--data", data(server), "--listen", at(server)}; }

  // Replaces the server of that number with a process that has exactly these arguments.
  Program& launch(int server, const Arguments& arguments,
                  const std::map<std::string, std::string>& environment = {},
                  const std::string& lockd = kLockd);
  // Likewise, at the server's own place.
  Program& start(int server, const Arguments& flags, const std::string& lockd = kLockd);
  // Starts it as one of three members.
  Program& start(int server) { return start(server, {"--members", list()}); }
  // Founds a cluster of servers 1 to `count`, whose tokens start from 1. Waits for the newest level.
  void found(int count);

  Program& program(int server) { return *programs_.at(server); }
  bool has(int server) const { return programs_.contains(server); }
  // Waits for the text in the server's output.
  testing::AssertionResult logs(int server, const std::string& text);
  testing::AssertionResult reaches_newest_level(int server);

  void kill(int server) { programs_.erase(server); }
  void kill_all() { programs_.clear(); }
  void lose_volume(int server);

 private:
  testing_isolation::TemporaryDirectory directory_;
  int first_port_;
  std::map<int, std::unique_ptr<Program>> programs_;
};

}  // namespace lockd_test
