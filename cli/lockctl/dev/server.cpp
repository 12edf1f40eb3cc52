#include "cli/lockctl/dev/server.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <poll.h>
#include <random>
#include <string_view>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/join.hpp"
#include "cli/common/process.hpp"
#include "cli/common/spawn.hpp"
#include "core/base/parse_integer.hpp"
#include "net/os/find_program.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

bool bind_to(int fd, std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return ::bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
}

bool allow_reuse(int fd) {
  const int on = 1;
  return ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0;
}

// Returns the errno for which a server could not listen on the port, or 0. Like lockd, this ignores the
// closed connections of an earlier server.
int listen_error(std::uint16_t port) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int error = fd >= 0 && allow_reuse(fd) && bind_to(fd, port) && ::listen(fd, 1) == 0 ? 0 : errno;
  if (fd >= 0) ::close(fd);
  return error;
}

// The socket stays open. A server can bind the port beside it, because it sets SO_REUSEADDR first. Another
// reservation cannot.
bool reserve(std::uint16_t port) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd >= 0 && bind_to(fd, port) && allow_reuse(fd)) return true;
  if (fd >= 0) ::close(fd);
  return false;
}

// Its settings come by flags alone, but for its loops: the servers share the cores of one machine.
std::vector<std::string> variables_of_lockd() {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    if (variable.starts_with("LOCKD_") && !variable.starts_with("LOCKD_LOOPS="))
      names.emplace_back(variable.substr(0, variable.find('=')));
  }
  if (std::getenv("LOCKD_LOOPS") == nullptr) names.emplace_back("LOCKD_LOOPS=1");
  return names;
}

// In a session of its own, so that it outlives this process; what it says goes to its log.
void be_a_server(const std::string& log) {
  ::setsid();
  ::signal(SIGINT, SIG_DFL);
  const int out = ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  const int null = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  ::dup2(null, 0);
  ::dup2(out, 1);
  ::dup2(out, 2);
  ::close_range(3, ~0u, CLOSE_RANGE_CLOEXEC);
}

// A server that has lost its folder is told of no cluster: it must not begin anew under its old number.
std::vector<std::string> command_line(const std::string& lockd, const DevCluster& cluster,
                                      const DevServer& server) {
  std::vector<std::string> words{lockd, "--data", cluster.data_of(server), "--listen", server.endpoint};
  if (!server.http.empty()) words.insert(words.end(), {"--http", server.http});
  if (!server.redis.empty()) words.insert(words.end(), {"--redis", server.redis});
  if (server.joined) {
    // Only a new server needs the list, and `dev add` starts one only beside running servers.
    auto others = cluster.running_endpoints();
    std::erase(others, server.endpoint);
    if (!others.empty()) words.insert(words.end(), {"--join", cli::join(others, ",")});
  } else if (!cluster.begun) {
    words.insert(words.end(),
                 {"--bootstrap", cli::join(cluster.endpoints(), ","), "--cluster", cluster.name});
  }
  return words;
}

void await_end(const DevServer& server, int timeout_ms) {
  const int fd = static_cast<int>(::syscall(SYS_pidfd_open, server.pid, 0));
  if (fd < 0) return;
  pollfd gone{fd, POLLIN, 0};
  if (server.running()) ::poll(&gone, 1, timeout_ms);
  ::close(fd);
}

cli::Signalled send_to(const DevServer& server, int signal) {
  if (server.is_unmanaged) return cli::Signalled::not_permitted;
  return cli::send_signal({.pid = server.pid, .started = server.started}, signal);
}

base::Error signal_refusal(const DevServer& server) {
  return {
      title_of(server) + (server.is_unmanaged
                              ? " was started by hand or in another container; stop or signal it from there"
                              : " (pid " + std::to_string(server.pid) +
                                    ") belongs to another user; run this as the user that started it"),
      base::ErrorCode::system};
}

}  // namespace

std::string title_of(const DevServer& server) {
  return "server " + std::to_string(server.node);
}

base::Result<std::vector<DevServer>::iterator> find_server(DevCluster& cluster, std::uint64_t node) {
  const auto found = std::ranges::find(cluster.servers, node, &DevServer::node);
  if (found != cluster.servers.end()) return found;
  return base::Error{"unknown server " + std::to_string(node) + "; see `lockctl dev status`"};
}

base::Result<std::string> find_lockd() {
  if (const auto found = net::find_program("lockd")) return *found;
  return base::Error{"cannot find lockd; install it next to lockctl or on PATH"};
}

base::Result<std::vector<std::uint16_t>> free_ports(std::size_t count) {
  std::random_device random;
  std::uniform_int_distribution<int> any(20'000, 31'999);
  std::vector<std::uint16_t> ports;
  for (int tries = 0; tries < 1000 && ports.size() < count; ++tries) {
    const auto port = static_cast<std::uint16_t>(any(random));
    if (reserve(port)) ports.push_back(port);
  }
  if (ports.size() < count) return base::Error{"not enough free ports on 127.0.0.1 between 20000 and 31999"};
  return ports;
}

base::Result<std::vector<std::uint16_t>> choose_ports(std::optional<std::uint16_t> first, std::size_t count) {
  if (!first) return free_ports(count);
  std::vector<std::uint16_t> ports;
  for (std::size_t port = *first; port < *first + count; ++port) {
    ports.push_back(static_cast<std::uint16_t>(port));
    if (const int error = listen_error(ports.back())) {
      return base::Error{"cannot listen on 127.0.0.1:" + std::to_string(port) + ": " + std::strerror(error) +
                             "; choose another --port, or omit it",
                         base::ErrorCode::system};
    }
  }
  return ports;
}

base::Status start_server(const std::string& lockd, const DevCluster& cluster, DevServer& server) {
  const auto spawned = cli::spawn({.command = command_line(lockd, cluster, server),
                                   .environment = variables_of_lockd(),
                                   .in_child = [log = cluster.log_of(server)] { be_a_server(log); }});
  if (spawned.error != 0)
    return base::Error{std::string("cannot start lockd: ") + std::strerror(spawned.error),
                       base::ErrorCode::system};
  const auto process = cli::find_process(spawned.pid);
  server.pid = spawned.pid;
  server.started = process ? process->started : 0;
  auto saved = save_dev_cluster(cluster);
  // A server that is not recorded could not be stopped later.
  if (!saved) send_to(server, SIGKILL);
  return saved;
}

base::Status signal_server(const DevServer& server, int signal) {
  const auto sent = send_to(server, signal);
  if (sent == cli::Signalled::yes) return base::Done{};
  if (sent == cli::Signalled::not_permitted) return signal_refusal(server);
  return base::Error{title_of(server) + " is not running; start it with `lockctl dev up`"};
}

bool is_paused(const DevServer& server) {
  const auto process = server.running() ? cli::find_process(server.pid) : std::nullopt;
  return process && process->state == 'T';
}

bool await_end_of(const DevServer& server, base::Duration within) {
  await_end(server, static_cast<int>(std::chrono::duration_cast<std::chrono::milliseconds>(within).count()));
  return !server.running();
}

base::Status stop_servers(const std::vector<DevServer>& servers) {
  for (const auto& server : servers) {
    if (send_to(server, 0) == cli::Signalled::not_permitted) return signal_refusal(server);
  }
  for (const int signal : {SIGTERM, SIGKILL}) {
    for (const auto& server : servers) {
      send_to(server, signal);
      send_to(server, SIGCONT);
    }
    for (const auto& server : servers) await_end(server, 5000);
  }
  const auto left = std::ranges::find_if(servers, &DevServer::running);
  if (left == servers.end()) return base::Done{};
  return base::Error{title_of(*left) + " (pid " + std::to_string(left->pid) +
                     ") has not exited after SIGKILL; check its disk, and try again"};
}

std::vector<ServerHealth> health_of_own(const DevCluster& cluster, base::Duration within) {
  auto servers = health_of_cluster(cluster.running_endpoints(), within);
  std::erase_if(servers, [&](const ServerHealth& reply) {
    const auto server = std::ranges::find(cluster.servers, reply.endpoint, &DevServer::endpoint);
    return server != cluster.servers.end() && !server->running();
  });
  return servers;
}

base::Result<std::vector<std::string>> endpoints_in_service(const DevCluster& cluster) {
  auto endpoints = cluster.running_endpoints();
  if (!endpoints.empty()) return endpoints;
  return base::Error{"the local cluster in " + cluster.folder +
                     " is stopped; start it with `lockctl dev up`"};
}

base::Status remove_files(const DevCluster& cluster, const DevServer& server) {
  // The name comes from a file, and must not lead out of the cluster's directory.
  if (!server.name.starts_with("node") || server.name.find('/') != std::string::npos) return base::Done{};
  for (const auto& path : {cluster.data_of(server), cluster.log_of(server)}) {
    std::error_code error;
    fs::remove_all(path, error);
    if (error) return base::Error{"cannot remove " + path + ": " + error.message()};
  }
  return base::Done{};
}

std::string last_log_line(const DevCluster& cluster, const DevServer& server) {
  std::ifstream log(cluster.log_of(server));
  std::string line, last = "its log is empty";
  while (std::getline(log, line)) {
    if (!line.empty()) last = line;
  }
  return last;
}

std::optional<int> parse_signal(const std::string& text) {
  if (const auto number = base::parse_integer<int>(text))
    return *number >= 1 && *number < NSIG ? number : std::nullopt;
  const auto name = text.starts_with("SIG") ? text.substr(3) : text;
  for (int signal = 1; signal < NSIG; ++signal) {
    const char* known = ::sigabbrev_np(signal);
    if (known && name == known) return signal;
  }
  return std::nullopt;
}

}  // namespace lockctl
