// A cluster whose servers speak HTTP, and somebody who asks them without a library of ours.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace http_test {

using Headers = std::map<std::string, std::string>;

struct Answer {
  unsigned status = 0;  // 0: there was none
  Headers headers;      // by their names in lower case
  std::string body;

  nlohmann::json json() const { return nlohmann::json::parse(body, nullptr, false); }
  std::string code() const { return json().value("code", ""); }
};

// A blocking connection.
class Wire {
 public:
  explicit Wire(int port);
  ~Wire();
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;

  void send(const std::string& bytes) const;
  // Until it has `text`, or the other end has closed; what has come since the last one.
  std::string read_until(const std::string& text);
  // The next whole answer; of a HEAD without its body.
  Answer answer(bool has_body = true);
  std::string rest() { return read_until(std::string(1, '\0')); }

 private:
  std::string take(std::size_t bytes);
  bool read_more();

  int fd_;
  std::string input_;
};

class Servers {
 public:
  // Of them `started`. Without flags of their own it waits until they have a leader.
  explicit Servers(int count = 1, int started = 9, std::vector<std::string> flags = {});
  ~Servers();

  int http_port(int server = 0) const { return port(server) + 10; }
  int redis_port(int server = 0) const { return port(server) + 5; }
  std::string endpoints() const;
  lockd_test::Program& program(int server = 0) { return *programs_.at(static_cast<std::size_t>(server)); }
  void kill(int server) { programs_.at(static_cast<std::size_t>(server)).reset(); }
  void start(int server);
  // The server that leads, once one does.
  int leader();

  Answer ask(const std::string& method, const std::string& target, const std::string& body = "",
             const Headers& headers = {}, int server = 0) const;

 private:
  int port(int server) const { return first_port_ + server; }

  int first_port_;
  int count_;
  std::vector<std::string> flags_;
  std::filesystem::path folder_;
  std::vector<std::unique_ptr<lockd_test::Program>> programs_;
};

std::string lower(std::string text);

// What a command of the shell prints.
std::string run(const std::string& command);

std::string request(const std::string& method, const std::string& target, const std::string& body = "",
                    const Headers& headers = {});

// One server for all tests of this program that need no more.
Servers& server();
// A name that no other test uses.
std::string fresh_name();

}  // namespace http_test
