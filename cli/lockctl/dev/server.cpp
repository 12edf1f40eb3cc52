#include "cli/lockctl/dev/server.hpp"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <unistd.h>

#include "cli/common/join.hpp"
#include "cli/common/process.hpp"
#include "cli/common/spawn.hpp"
#include "cli/lockctl/dev/addresses.hpp"
#include "cli/lockctl/dev/relay/relay_process.hpp"
#include "cli/lockctl/process/background.hpp"
#include "core/base/parse_integer.hpp"
#include "net/os/clock.hpp"
#include "net/os/find_program.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

constexpr base::Duration kStopTimeout = std::chrono::seconds(5);

// Its settings come by flags, except for those that an older program may lack. The servers share the cores of
// one machine.
std::vector<std::string> variables_of_lockd(const DevCluster& cluster) {
  std::vector<std::string> names;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable = *entry;
    if (variable.starts_with("LOCKD_") && !variable.starts_with("LOCKD_LOOPS="))
      names.emplace_back(variable.substr(0, variable.find('=')));
  }
  if (std::getenv("LOCKD_LOOPS") == nullptr) names.emplace_back("LOCKD_LOOPS=1");
  // Examples and tests are easier to read with small tokens.
  names.emplace_back("LOCKD_CLOCK_TOKENS=0");
  // A server would announce its own port, which is behind the relay.
  std::vector<std::string> consoles;
  for (const auto& server : cluster.servers) {
    if (cluster.settings.has_relay && !server.http.empty())
      consoles.push_back(http_url(cluster, server.http));
  }
  if (!consoles.empty()) names.push_back("LOCKD_CONSOLES=" + cli::join(consoles, ","));
  return names;
}

// A server that has lost its data directory gets no list: it would join under an id that is not its number.
std::vector<std::string> command_line(const std::string& lockd, const DevCluster& cluster,
                                      const DevServer& server) {
  std::vector<std::string> words{lockd, "--data", cluster.data_of(server), "--listen",
                                 server.direct.endpoint};
  if (!server.http.empty()) words.insert(words.end(), {"--http", server.direct.http});
  if (!server.redis.empty()) words.insert(words.end(), {"--redis", server.direct.redis});
  if (cluster.settings.has_relay) {
    words.insert(words.end(), {"--advertise", server.endpoint});
    if (!server.redis.empty()) words.insert(words.end(), {"--redis-advertise", server.redis});
  }
  if (cluster.settings.has_tls) {
    words.insert(words.end(), {"--cert", cluster.tls_file("server.crt"), "--key",
                               cluster.tls_file("server.key"), "--ca", cluster.tls_file("ca.crt")});
  }
  if (server.joined) {
    // Only a new server needs the list, and `dev add` starts one only beside running servers.
    auto others = cluster.running_endpoints();
    std::erase(others, server.endpoint);
    if (!others.empty()) words.insert(words.end(), {"--join", cli::join(others, ",")});
  } else {
    words.insert(words.end(), {"--cluster", cluster.name});
    if (!cluster.begun) words.insert(words.end(), {"--members", cli::join(cluster.endpoints(), ",")});
  }
  std::ranges::copy(cluster.settings.program.flags, std::back_inserter(words));
  return words;
}

// A relative path in the user's flags means the same at every start.
void enter_directory_of_flags(const DevCluster& cluster) {
  if (cluster.settings.program.flags.empty()) return;
  std::error_code missing;
  fs::current_path(fs::path(cluster.folder).parent_path() / cluster.settings.program.directory, missing);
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

struct StopStep {
  int signal;
  base::Duration wait;
};

base::Status stop_in_steps(const std::vector<DevServer>& servers, std::initializer_list<StopStep> steps) {
  for (const auto& server : servers) {
    if (send_to(server, 0) == cli::Signalled::not_permitted) return signal_refusal(server);
  }
  for (const auto& [signal, wait] : steps) {
    for (const auto& server : servers) {
      send_to(server, signal);
      send_to(server, SIGCONT);
    }
    const auto end = net::now() + wait;
    for (const auto& server : servers) await_end_of(server, end - net::now());
  }
  const auto left = std::ranges::find_if(servers, &DevServer::running);
  if (left == servers.end()) return base::Done{};
  return base::Error{title_of(*left) + " (pid " + std::to_string(left->pid) +
                     ") has not exited after SIGKILL; check its disk, and try again"};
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

base::Result<std::string> find_lockd(const DevProgram& program) {
  if (!program.path.empty()) {
    std::error_code missing;
    if (fs::is_regular_file(program.path, missing) && ::access(program.path.c_str(), X_OK) == 0)
      return program.path;
    return base::Error{program.path + " is not an executable file; give the path of a lockd with --lockd"};
  }
  if (const auto found = net::find_program("lockd")) return fs::absolute(*found).string();
  return base::Error{"cannot find lockd; install it next to lockctl or on PATH"};
}

base::Status start_server(const std::string& lockd, const DevCluster& cluster, DevServer& server) {
  base::Status published = base::Done{};
  // The relay must know the process before its first connection.
  const auto publish = [&](pid_t child) {
    const auto process = cli::find_process(child);
    server.pid = child;
    server.started = process ? process->started : 0;
    published = publish_dev_cluster(cluster);
    // A server that is not recorded could not be stopped later.
    if (!published) ::kill(child, SIGKILL);
  };
  const auto prepare = [&] {
    move_to_background(cluster.log_of(server));
    enter_directory_of_flags(cluster);
  };
  const auto spawned =
      cli::spawn({command_line(lockd, cluster, server), variables_of_lockd(cluster), publish, prepare});
  if (spawned.error == 0) return published;
  return base::Error{std::string("cannot start lockd: ") + std::strerror(spawned.error),
                     base::ErrorCode::system};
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
  await_exit({.pid = server.pid, .started = server.started}, within);
  return !server.running();
}

base::Status stop_servers(const std::vector<DevServer>& servers) {
  return stop_in_steps(servers, {{SIGTERM, kStopTimeout}, {SIGKILL, kStopTimeout}});
}

// The followers exit at the first signal. The leader would wait for one of them to take over, and a second
// signal ends that wait.
base::Status stop_all_servers(const DevCluster& cluster) {
  constexpr base::Duration kFollowersExit = std::chrono::milliseconds(20);
  return stop_in_steps(cluster.servers,
                       {{SIGTERM, kFollowersExit}, {SIGINT, kStopTimeout}, {SIGKILL, kStopTimeout}});
}

base::Status stop_cluster(const DevCluster& cluster) {
  const auto stopped = stop_all_servers(cluster);
  return stopped ? stop_relay(cluster) : stopped;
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

// cluster.json goes last, so that the command can be repeated after a failure.
base::Status remove_cluster(const DevCluster& cluster) {
  for (const auto& server : cluster.servers) {
    if (auto removed = remove_files(cluster, server); !removed) return removed;
  }
  std::error_code error;
  fs::remove_all(cluster.folder, error);
  if (error) return base::Error{"cannot remove " + cluster.folder + ": " + error.message()};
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
