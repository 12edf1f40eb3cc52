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

int listen_on(std::uint16_t port) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (fd >= 0 && ::bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0) return fd;
  if (fd >= 0) ::close(fd);
  return -1;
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
    auto others = cluster.endpoints();
    std::erase(others, server.endpoint);
    words.insert(words.end(), {"--join", cli::join(others, ",")});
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

void signal_server(const DevServer& server, int signal) {
  if (const auto process = cli::find_process(server.pid); process && process->started == server.started) {
    cli::send_signal(*process, signal);
  }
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
  std::vector<int> taken;
  for (int tries = 0; tries < 1000 && ports.size() < count; ++tries) {
    const auto port = static_cast<std::uint16_t>(any(random));
    const int fd = listen_on(port);
    if (fd < 0) continue;
    ports.push_back(port);
    taken.push_back(fd);
  }
  for (const int fd : taken) ::close(fd);
  if (ports.size() < count) return base::Error{"not enough free ports on 127.0.0.1 between 20000 and 31999"};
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
  return base::Done{};
}

bool await_end_of(const DevServer& server, base::Duration within) {
  await_end(server, static_cast<int>(std::chrono::duration_cast<std::chrono::milliseconds>(within).count()));
  return !server.running();
}

void stop_servers(const std::vector<DevServer>& servers) {
  for (const int signal : {SIGTERM, SIGKILL}) {
    for (const auto& server : servers) {
      if (!server.running()) continue;
      signal_server(server, signal);
      signal_server(server, SIGCONT);
    }
    for (const auto& server : servers) await_end(server, 5000);
  }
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
