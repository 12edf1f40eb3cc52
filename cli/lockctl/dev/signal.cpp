// lockctl dev kill, pause, resume: sends signals to a server of the local cluster.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/parse_integer.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevKillHelp = R"(
`lockctl dev up` starts all killed servers again, and `lockctl dev restart N` starts one. `leader`
and `follower` wait for an election, for at most --timeout, while a majority is running.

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
  std::string target;  // for select_server()
  std::string signal = "KILL";
};

std::string undo_hint(int signal, std::uint64_t node) {
  if (signal == SIGSTOP) return "; resume it with `lockctl dev resume " + std::to_string(node) + "`";
  return signal == SIGKILL || signal == SIGTERM ? "; start it again with `lockctl dev up`" : "";
}

// Waits for the effect of a signal, so that the next command does not take a dying server for a running one.
base::Status await_effect(const DevServer& server, int signal) {
  const auto late = [&](const std::string& what) {
    return base::Error{title_of(server) + " (pid " + std::to_string(server.pid) + ") has not " + what +
                       " yet; see `lockctl dev status`"};
  };
  if (signal == SIGKILL || ((signal == SIGTERM || signal == SIGINT) && !is_paused(server))) {
    if (!await_end_of(server, kServerTimeout)) return late("exited");
  }
  // A thread that is in fsync stops only after that call returns.
  const auto until = std::chrono::steady_clock::now() + kServerTimeout;
  while (signal == SIGSTOP && server.running() && !is_paused(server)) {
    if (std::chrono::steady_clock::now() > until) return late("paused");
    std::this_thread::sleep_for(1ms);
  }
  return base::Done{};
}

int execute(const Global& global, const DevKill& kill) {
  const auto cluster = open_dev_cluster(global, kill.folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  const auto signal = parse_signal(kill.signal);
  if (!signal)
    return fail("--signal: unknown signal '" + kill.signal + "'; use a name such as KILL, TERM, STOP or CONT",
                cli::kUsage);
  const auto selected = select_server(cluster.value(), kill.target, global.timeout);
  if (!selected) return fail(selected.failure(), is_role(kill.target) ? cli::kNo : cli::kUsage);
  const auto* server = selected.value();
  const auto node = server->node;
  if (const auto sent = signal_server(*server, *signal); !sent) return fail(sent.failure(), cli::kNo);
  if (const auto done = await_effect(*server, *signal); !done) return fail(done.failure(), cli::kFailed);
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
  const bool was_paused = is_paused(server);
  if (const auto sent = signal_server(server, SIGCONT); !sent) return fail(sent.failure(), cli::kNo);
  print_notice(global.quiet, title_of(server) + (was_paused ? " resumed" : " was not paused"));
  return cli::kYes;
}

int resume_all(const Global& global, const DevCluster& cluster) {
  if (std::ranges::none_of(cluster.servers, is_paused)) print_notice(global.quiet, "no server is paused");
  int code = cli::kYes;
  for (const auto& server : cluster.servers) {
    if (is_paused(server)) code = std::max(code, resume(global, server));
  }
  return code;
}

int execute(const Global& global, const DevResume& wanted) {
  const auto cluster = existing_dev_cluster(wanted.folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  if (wanted.target == "all") return resume_all(global, cluster.value());
  const auto node = base::parse_integer<std::uint64_t>(wanted.target);
  for (const auto& server : cluster->servers) {
    if (server.node == node) return resume(global, server);
  }
  return fail("unknown server '" + wanted.target + "'; use `all` or an id from `lockctl dev status`",
              cli::kUsage);
}

struct DevKillFlags : DirFlags {
  std::string target, signal = "KILL";

  void declare(Flags& flags) {
    flags.operand("SERVER", target, "Server id, leader or follower");
    flags.value("-s,--signal", signal, "SIGNAL", "Signal name or number (default: KILL)");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const { return action_for(global, DevKill{folder, target, signal}); }
};

struct DevPauseFlags : DirFlags {
  std::string target;

  void declare(Flags& flags) {
    flags.operand("SERVER", target, "Server id, leader or follower");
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
