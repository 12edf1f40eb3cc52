// A cluster that serves HTTP, and a client that uses none of the project's libraries.
#pragma once

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"
#include "tests/net/loopback.hpp"

namespace http_test {

using Headers = std::map<std::string, std::string>;

struct Response {
  unsigned status = 0;  // 0 if no response arrived
  Headers headers;      // by lower-case name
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
  // Returns the unread input up to and including `text`, or all of it if the server closes first.
  std::string read_until(const std::string& text);
  // Reads the next response. That of a HEAD request has no body.
  Response response(bool has_body = true);
  std::string rest() { return read_until(std::string(1, '\0')); }

 private:
  std::string take(std::size_t bytes);
  bool read_more();

  int fd_;
  std::string input_;
};

// Numbers its servers from 0, and gives each a port for HTTP and one for Redis.
class Servers : private lockd_test::Servers {
 public:
  // Founds a cluster of `count` servers, and runs `started` of them. If all run and there are no flags, it
  // waits for a leader and the newest feature level.
  explicit Servers(int count = 1, int started = 9, std::vector<std::string> flags = {});

  int http_port(int server = 0) const { return port(server) + 10; }
  int redis_port(int server = 0) const { return port(server) + 5; }
  std::string endpoints() const;
  lockd_test::Program& program(int server = 0) { return lockd_test::Servers::program(server); }
  using lockd_test::Servers::kill;
  void start(int server);
  std::filesystem::path data(int server) const { return lockd_test::Servers::data(server); }
  // Waits for a leader and returns its index.
  int leader();

  Response call(const std::string& method, const std::string& target, const std::string& body = "",
                const Headers& headers = {}, int server = 0) const;

 private:
  void start_with(int server, const std::vector<std::string>& flags);

  int count_;
  std::vector<std::string> flags_;
};

std::string lower(std::string text);

// Returns the output of a shell command.
std::string run(const std::string& command);

std::string request(const std::string& method, const std::string& target, const std::string& body = "",
                    const Headers& headers = {});

// Returns the server that all single-server tests of this program share.
Servers& server();
// Returns a name that no other test uses.
std::string fresh_name();
// Runs a yearly job at that server, with this exit code.
void run_job(const std::string& name, int code);

}  // namespace http_test
