#include "tests/net/http/fixture.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <chrono>
#include <cstdio>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

namespace http_test {

namespace {

constexpr int kTimeoutMs = 20'000;

}  // namespace

std::string lower(std::string text) {
  std::ranges::transform(text, text.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return text;
}

Wire::Wire(int port) : fd_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  ::inet_pton(AF_INET, testing_net::own_loopback_address().c_str(), &address.sin_addr);
  EXPECT_EQ(::connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0) << port;
}

Wire::~Wire() {
  ::close(fd_);
}

void Wire::send(const std::string& bytes) const {
  std::size_t sent = 0;
  while (sent < bytes.size()) {
    const auto n = ::send(fd_, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
    if (n <= 0) return;
    sent += static_cast<std::size_t>(n);
  }
}

bool Wire::read_more() {
  pollfd ready{.fd = fd_, .events = POLLIN, .revents = 0};
  if (::poll(&ready, 1, kTimeoutMs) <= 0) {
    ADD_FAILURE() << "timed out after receiving: " << input_;
    return false;
  }
  char bytes[16384];
  const auto got = ::read(fd_, bytes, sizeof bytes);
  if (got <= 0) return false;
  input_.append(bytes, static_cast<std::size_t>(got));
  return true;
}

std::string Wire::take(std::size_t bytes) {
  while (input_.size() < bytes && read_more()) {
  }
  auto taken = input_.substr(0, bytes);
  input_.erase(0, bytes);
  return taken;
}

std::string Wire::read_until(const std::string& text) {
  auto at = input_.find(text);
  while (at == std::string::npos && read_more()) at = input_.find(text);
  return take(at == std::string::npos ? input_.size() : at + text.size());
}

Response Wire::response(bool has_body) {
  Response response;
  const auto head = read_until("\r\n\r\n");
  if (!head.starts_with("HTTP/1.1 ")) return response;
  response.status = static_cast<unsigned>(std::stoi(head.substr(9, 3)));
  for (std::size_t at = head.find("\r\n") + 2; at + 2 < head.size();) {
    const auto end = head.find("\r\n", at);
    const auto line = head.substr(at, end - at);
    at = end + 2;
    if (const auto colon = line.find(": "); colon != std::string::npos)
      response.headers[lower(line.substr(0, colon))] = line.substr(colon + 2);
  }
  const auto length = response.headers.find("content-length");
  if (has_body && length != response.headers.end()) response.body = take(std::stoul(length->second));
  return response;
}

std::string run(const std::string& command) {
  std::string out;
  std::array<char, 4096> buffer{};
  FILE* pipe = ::popen(command.c_str(), "r");
  for (std::size_t n; (n = std::fread(buffer.data(), 1, buffer.size(), pipe)) > 0;)
    out.append(buffer.data(), n);
  ::pclose(pipe);
  return out;
}

std::string request(const std::string& method, const std::string& target, const std::string& body,
                    const Headers& headers) {
  std::string text = method + " " + target + " HTTP/1.1\r\n";
  if (!headers.contains("Host")) text += "Host: " + testing_net::own_loopback_address() + "\r\n";
  for (const auto& [name, value] : headers) text += name + ": " + value + "\r\n";
  if (!body.empty()) text += "Content-Length: " + std::to_string(body.size()) + "\r\n";
  return text + "\r\n" + body;
}

Servers::Servers(int count, int started, std::vector<std::string> flags)
    : count_(count), flags_(std::move(flags)) {
  // A cluster is founded only when all its servers run. A partial one must not have elected a leader.
  const std::vector<std::string> no_election{"--election-min", "1m", "--election-max", "2m"};
  for (int i = 0; i < count; ++i) start_with(i, started < count ? no_election : flags_);
  for (int i = 0; i < count; ++i) EXPECT_TRUE(logs(i, "serving on"));
  if (started < count) {
    kill_all();
    for (int i = 0; i < started; ++i) start(i);
  }
  const bool is_plain = flags_.empty();
  if (started < count || !is_plain) return;
  leader();
  for (int i = 0; i < count; ++i) EXPECT_TRUE(reaches_newest_level(i));
}

std::string Servers::endpoints() const {
  return count_ == 1 ? at(0) : at(0) + "," + list(count_ - 1);
}

void Servers::start(int server) {
  start_with(server, flags_);
  EXPECT_TRUE(logs(server, "serving on"));
}

void Servers::start_with(int server, const std::vector<std::string>& flags) {
  const auto host = testing_net::own_loopback_address() + ":";
  std::vector<std::string> all = {"--members", endpoints(),
                                  "--http",    host + std::to_string(http_port(server)),
                                  "--redis",   host + std::to_string(redis_port(server))};
  all.insert(all.end(), flags.begin(), flags.end());
  lockd_test::Servers::start(server, all);
}

int Servers::leader() {
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(kTimeoutMs);
  while (std::chrono::steady_clock::now() < end) {
    for (int i = 0; i < count_; ++i) {
      if (!has(i)) continue;
      const auto ready = call("GET", "/ready", "", {}, i);
      if (ready.status == 200 && ready.json().value("role", "") == "leader") return i;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  ADD_FAILURE() << "no leader was elected";
  return 0;
}

Response Servers::call(const std::string& method, const std::string& target, const std::string& body,
                       const Headers& headers, int server) const {
  Wire wire(http_port(server));
  wire.send(request(method, target, body, headers));
  return wire.response(method != "HEAD");
}

Servers& server() {
  static Servers one;
  return one;
}

std::string fresh_name() {
  static int last = 0;
  return "test/" + std::to_string(++last);
}

void run_job(const std::string& name, int code) {
  const auto path = "/v1/once/" + name;
  const auto token = server().call("POST", path, R"({"every": "year"})").json().at("token");
  server().call("PUT", path, nlohmann::json({{"token", token}, {"code", code}}).dump());
}

}  // namespace http_test
