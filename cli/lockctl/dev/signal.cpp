// lockctl dev kill, pause, resume: sends signals to a server of the local cluster.
#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/common/process.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevKillHelp = R"(
`lockctl dev up` starts killed servers again.

Examples:
  # Crash the leader with SIGKILL to test failover
  lockctl dev kill leader

  # Shut server 2 down gracefully
  lockctl dev kill 2 --signal TERM)";

constexpr const char* kDevPauseHelp = R"(
To the rest of the cluster, a paused server looks like a suspended or partitioned machine.

Examples:
  # Pause the leader, then resume it
  lockctl dev pause leader
  lockctl dev resume all)";

constexpr const char* kDevResumeHelp = R"(
Examples:
  # Resume all paused servers
  lockctl dev resume all)";

using namespace std::chrono_literals;

struct DevKill {
  std::string folder;
  std::string target;  // a server id, or "leader"
  std::string signal = "KILL";
};

std::string undo_hint(int signal, std::uint64_t node) {
  if (signal == SIGSTOP) return "; resume it with `lockctl dev resume " + std::to_string(node) + "`";
  return signal == SIGKILL || signal == SIGTERM ? "; start it again with `lockctl dev up`" : "";
}

// Returns nullopt if the server is not running.
std::optional<char> state_of(const DevServer& server) {
  const auto process = server.running() ? cli::find_process(server.pid) : std::nullopt;
  return process ? std::optional(process->state) : std::nullopt;
}

// A thread that is in fsync stops only after that call returns.
void await_stop(const DevServer& server) {
  const auto until = std::chrono::steady_clock::now() + 2s;
  while (state_of(server).value_or('T') != 'T' && std::chrono::steady_clock::now() < until)
    std::this_thread::sleep_for(1ms);
}

int execute(const Global& global, const DevKill& kill) {
  const auto cluster = existing_dev_cluster(kill.folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  const auto signal = parse_signal(kill.signal);
  if (!signal)
    return fail("--signal: unknown signal '" + kill.signal + "'; use a name such as KILL, TERM, STOP or CONT",
                cli::kUsage);
  std::uint64_t node = 0;
  if (kill.target == "leader") {
    const auto health = health_of_cluster(cluster->endpoints(), 2s);
    const auto* leader = leader_of(health);
    if (!leader) return fail("the cluster has no leader; see `lockctl dev status`", cli::kNo);
    node = leader->node;
  } else {
    std::from_chars(kill.target.data(), kill.target.data() + kill.target.size(), node);
  }
  const auto server = std::ranges::find(cluster->servers, node, &DevServer::node);
  if (server == cluster->servers.end()) {
    return fail("unknown server '" + kill.target + "'; use `leader` or an id from `lockctl dev status`",
                cli::kUsage);
  }
  const auto process = cli::find_process(server->pid);
  if (!server->running() || cli::send_signal(*process, *signal) != cli::Signalled::yes) {
    return fail("server " + std::to_string(node) + " is not running", cli::kNo);
  }
  if (*signal == SIGSTOP) await_stop(*server);
  // Otherwise `lockctl dev up` could take the dying server for a running one.
  if (*signal == SIGKILL) await_end_of(*server, kServerTimeout);
  print_notice(global.quiet, "sent " + kill.signal + " to server " + std::to_string(node) + " (pid " +
                                 std::to_string(server->pid) + ", " + server->endpoint + ")" +
                                 undo_hint(*signal, node));
  return cli::kYes;
}

struct DevResume {
  std::string folder;
  std::string target;  // a server id, or "all"
};

int resume(const Global& global, const DevServer& server) {
  const auto title = "server " + std::to_string(server.node);
  const auto state = state_of(server);
  if (!state) return fail(title + " is not running; start it with `lockctl dev up`", cli::kNo);
  cli::send_signal(*cli::find_process(server.pid), SIGCONT);
  print_notice(global.quiet, title + (*state == 'T' ? " resumed" : " was not paused"));
  return cli::kYes;
}

int resume_all(const Global& global, const DevCluster& cluster) {
  std::size_t paused = 0;
  for (const auto& server : cluster.servers) {
    if (state_of(server) != 'T') continue;
    ++paused;
    resume(global, server);
  }
  if (paused == 0) print_notice(global.quiet, "no server is paused");
  return cli::kYes;
}

int execute(const Global& global, const DevResume& wanted) {
  const auto cluster = existing_dev_cluster(wanted.folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  if (wanted.target == "all") return resume_all(global, cluster.value());
  std::uint64_t node = 0;
  std::from_chars(wanted.target.data(), wanted.target.data() + wanted.target.size(), node);
  for (const auto& server : cluster->servers) {
    if (server.node == node && node != 0) return resume(global, server);
  }
  return fail("unknown server '" + wanted.target + "'; use `all` or an id from `lockctl dev status`",
              cli::kUsage);
}

struct DevKillFlags : DirFlags {
  std::string target, signal = "KILL";

  void declare(Flags& flags) {
    flags.operand("SERVER", target, "Server id, or leader");
    flags.value("-s,--signal", signal, "SIGNAL", "Signal name or number (default: KILL)");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const { return action_for(global, DevKill{folder, target, signal}); }
};

struct DevPauseFlags : DirFlags {
  std::string target;

  void declare(Flags& flags) {
    flags.operand("SERVER", target, "Server id, or leader");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const { return action_for(global, DevKill{folder, target, "STOP"}); }
};

struct DevResumeFlags : DirFlags {
  std::string target;

  void declare(Flags& flags) {
    flags.operand("SERVER", target, "Server id, or all");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const { return action_for(global, DevResume{folder, target}); }
};

}  // namespace

Verb dev_kill_verb() {
  return {.name = "kill",
          .about = "Kill a server, or send it another signal",
          .help = kDevKillHelp,
          .declare = declare<DevKillFlags>};
}

Verb dev_pause_verb() {
  return {.name = "pause",
          .about = "Pause a server with SIGSTOP",
          .help = kDevPauseHelp,
          .declare = declare<DevPauseFlags>};
}

Verb dev_resume_verb() {
  return {.name = "resume",
          .about = "Resume a paused server",
          .help = kDevResumeHelp,
          .declare = declare<DevResumeFlags>};
}

}  // namespace lockctl
