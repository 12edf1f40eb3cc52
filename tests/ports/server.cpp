#include "tests/ports/server.hpp"

#include <chrono>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <thread>
#include <unistd.h>

#include "tests/ports/tls_client.hpp"

namespace ports_test {
namespace {

void lockctl(std::vector<std::string> arguments) {
  lockd_test::Program program(std::move(arguments), {{"LOCKCTL_CONFIG", "none"}},
                              LOCKD_BINARY_DIR "/lockctl");
  if (program.exit_code() != 0) throw std::runtime_error("lockctl has failed: " + program.output());
}

std::string read_file(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

void run(TlsClient& client, const std::vector<std::string>& command) {
  const auto reply = client.call_redis(redis_command(command));
  if (reply.starts_with('-')) throw std::runtime_error(command.front() + " has failed: " + reply);
}

void call(TlsClient& client, const std::string& request) {
  const auto response = client.call_http(request);
  if (!response.starts_with("HTTP/1.1 200")) throw std::runtime_error("a request has failed: " + response);
}

double reserved_bytes(TlsClient& client) {
  constexpr std::string_view kMetric = "\nlockd_client_reserved_bytes";
  const auto metrics = client.call_http(http_request("GET", "/metrics"));
  const auto at = metrics.find(kMetric);
  if (at == std::string::npos) throw std::runtime_error("a metric is missing: " + metrics);
  return std::stod(metrics.substr(metrics.find(' ', at)));
}

// Commands of a closed connection may still run. While they use 90% of the memory, the share of a second
// account is too small to copy a large collection. The memory in use can fall between two of those commands.
bool copy_unless_refused(TlsClient& redis) {
  for (const std::string key : {"s", "l", "h", "e", "z"}) {
    const auto reply = redis.call_redis(redis_command({"COPY", "red/first/" + key, "red/" + key, "REPLACE"}));
    if (reply.starts_with("-OOM")) return false;
    if (reply.starts_with('-')) throw std::runtime_error("COPY has failed: " + reply);
  }
  return true;
}

}  // namespace

// The ports lie below the range of ephemeral ones.
Server::Server()
    : directory_(std::filesystem::temp_directory_path() / ("exhaust." + std::to_string(::getpid()))),
      first_port_(26'000 + ::getpid() % 1'000 * 3) {
  std::filesystem::create_directory(directory_);
  std::filesystem::current_path(directory_);
  lockctl({"cert", "ca"});
  lockctl({"cert", "server", "127.0.0.1"});
  for (const char* account : {"admin", "red", "blue"}) lockctl({"cert", "client", account});
  const auto address = [&](Port which) { return "127.0.0.1:" + std::to_string(port(which)); };
  const auto native = address(Port::native);
  const auto command = "ulimit -c 0 -d 1048576; echo $$ >pid; echo started; exec " LOCKD_BINARY_DIR
                       "/lockd --data data --listen " +
                       native + " --members " + native + " --http " + address(Port::http) + " --redis " +
                       address(Port::redis) +
                       " --cert 127.0.0.1.crt --key 127.0.0.1.key --ca ca.crt >log 2>&1";
  program_.emplace(std::vector<std::string>{"-c", command}, std::map<std::string, std::string>{},
                   "/bin/bash");
  program_->says("started");
  process_ = "/proc/" + std::to_string(std::stoi(read_file("pid")));
  const auto allow = [&](std::vector<std::string> rule) {
    rule.insert(rule.begin(), {"--endpoints", native, "--ca", "ca.crt", "--cert", "admin.crt", "--key",
                               "admin.key", "access", "allow"});
    lockctl(std::move(rule));
  };
  allow({"admin", "to", "administer"});
  for (const std::string team : {"red", "blue"})
    allow({team, "to", "lock,write,break", team + "/", "kv:" + team + "/", "kv:__message__/" + team + "/"});
}

Server::~Server() {
  program_.reset();
  std::filesystem::remove_all(directory_);
}

void Server::fill() const {
  TlsClient redis(port(Port::redis), "red");
  // JSON needs six bytes for each of these characters.
  const std::string large(kLargeBytes, '\1');
  for (std::size_t i = 0; i < kLargeKeys; ++i) run(redis, {"SET", "red/big/" + std::to_string(i), large});
  for (int i = 0; i < 2'000; ++i)
    run(redis, {"SET", "red/long/" + std::string(980, 'a') + std::to_string(i), ""});
  run(redis, {"SET", "red/first/s", large});
  std::vector<std::string> command(90'002);
  command[1] = "red/first/l";
  command[0] = "RPUSH";
  for (int i = 0; i < 5; ++i) run(redis, command);
  command.resize(2);
  for (int i = 0; i < 60'000; ++i) command.push_back(std::to_string(i / 2));
  for (const auto& [name, key] : {std::pair("HSET", "h"), {"SADD", "e"}, {"ZADD", "z"}}) {
    command[0] = name;
    command[1] = std::string("red/first/") + key;
    run(redis, command);
  }
  // The server closes an HTTP connection that waits for ten seconds before its first request.
  TlsClient http(port(Port::http), "red");
  std::string record = R"({"state": "done", "value": ")";
  for (int i = 0; i < 30'000; ++i) record += "\\u0001";
  record += R"("})";
  for (int i = 0; i < 700; ++i)
    call(http, http_request("PUT", "/v1/records/red/records/" + std::to_string(i), record));
  call(http, http_request("POST", "/v1/locks/red/held?lease=24h"));
  call(http, http_request("PATCH", "/v1/pools/red/pool", R"({"action": "add", "members": ["red/member"]})"));
}

void Server::restore_keys() const {
  using namespace std::chrono_literals;
  TlsClient http(port(Port::http), "admin"), redis(port(Port::redis), "admin");
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  while (reserved_bytes(http) > 128 << 20 || !copy_unless_refused(redis)) {
    if (std::chrono::steady_clock::now() > deadline)
      throw std::runtime_error("the server keeps the memory of closed connections");
    std::this_thread::sleep_for(20ms);
  }
}

std::size_t Server::take_peak_memory() const {
  constexpr std::string_view kField = "VmHWM:";
  const auto status = read_file(process_ + "/status");
  const auto at = status.find(kField);
  if (at == std::string::npos) throw std::runtime_error("the server has ended");
  std::ofstream(process_ + "/clear_refs") << "5";
  return std::stoul(status.substr(at + kField.size())) >> 10;
}

std::string Server::log() const {
  return read_file(directory_ / "log");
}

}  // namespace ports_test
