// lockctl dev kill, pause, resume: sends signals to servers of the local cluster.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <functional>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/dev/server_list.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevKillHelp = R"(
`lockctl dev up` starts all killed servers again, and `lockctl dev restart N` starts one. `leader`
and `follower` wait for an election, for at most --timeout, while a majority is running. If a listed
server is unknown or down, none gets the signal.

Examples:
  # Crash the leader with SIGKILL to test failover
  lockctl dev kill leader

  # Crash two servers at once
  lockctl dev kill 1,2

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

constexpr const char* kServerListHelp = "Server ids, leader, follower or all, with commas";

using namespace std::chrono_literals;

struct DevKill {
  std::string folder;
  ServerList targets;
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

// Signal 0 tests each server first, so that a list with a mistake has no effect.
base::Status signal_servers(const std::vector<DevServer>& servers, int signal) {
  for (const int number : {0, signal}) {
    for (const auto& server : servers) {
      if (auto sent = signal_server(server, number); !sent) return sent;
    }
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
  const auto [servers, code] = kill.targets.select(cluster.value(), global.timeout);
  if (code != cli::kYes) return code;
  if (servers.empty()) return fail("no server is running; start them with `lockctl dev up`", cli::kNo);
  if (const auto sent = signal_servers(servers, *signal); !sent) return fail(sent.failure(), cli::kNo);
  for (const auto& server : servers) {
    if (const auto done = await_effect(server, *signal); !done) return fail(done.failure(), cli::kFailed);
    print_notice(global.quiet, "sent " + kill.signal + " to " + title_of(server) + " (pid " +
                                   std::to_string(server.pid) + ", " + server.endpoint + ")" +
                                   undo_hint(*signal, server.node));
  }
  return cli::kYes;
}

struct DevResume {
  std::string folder;
  ServerList targets;  // without a role
};

int execute(const Global& global, const DevResume& wanted) {
  const auto cluster = existing_dev_cluster(wanted.folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  auto [servers, code] = wanted.targets.select(cluster.value(), global.timeout);
  if (code != cli::kYes) return code;
  if (wanted.targets.has_all()) std::erase_if(servers, std::not_fn(is_paused));
  std::vector<std::string> notices;
  for (const auto& server : servers)
    notices.push_back(title_of(server) + (is_paused(server) ? " resumed" : " was not paused"));
  if (const auto sent = signal_servers(servers, SIGCONT); !sent) return fail(sent.failure(), cli::kNo);
  if (servers.empty()) print_notice(global.quiet, "no server is paused");
  for (const auto& notice : notices) print_notice(global.quiet, notice);
  return cli::kYes;
}

struct DevKillFlags : DirFlags {
  std::vector<std::string> targets;
  std::string signal = "KILL";

  void declare(Flags& flags) {
    flags.operand("SERVER", targets, kServerListHelp);
    flags.value("-s,--signal", signal, "SIGNAL", "Signal name or number (default: KILL)");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, DevKill{folder, ServerList(targets), signal});
  }
};

struct DevPauseFlags : DirFlags {
  std::vector<std::string> targets;

  void declare(Flags& flags) {
    flags.operand("SERVER", targets, kServerListHelp);
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, DevKill{folder, ServerList(targets), "STOP"});
  }
};

struct DevResumeFlags : DirFlags {
  std::vector<std::string> targets;

  void declare(Flags& flags) {
    flags.operand("SERVER", targets, "Server ids with commas, or all");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    const ServerList list(targets);
    if (list.has_role())
      throw UsageError("a paused server has no role; use `all` or ids from `lockctl dev status`");
    return action_for(global, DevResume{folder, list});
  }
};

}  // namespace

Verb dev_kill_verb() {
  return {.name = "kill",
          .about = "Kill servers, or send them another signal",
          .help = kDevKillHelp,
          .declare = declare<DevKillFlags>};
}

Verb dev_pause_verb() {
  return {.name = "pause",
          .about = "Pause servers with SIGSTOP",
          .help = kDevPauseHelp,
          .declare = declare<DevPauseFlags>};
}

Verb dev_resume_verb() {
  return {.name = "resume",
          .about = "Resume paused servers",
          .help = kDevResumeHelp,
          .declare = declare<DevResumeFlags>};
}

}  // namespace lockctl
