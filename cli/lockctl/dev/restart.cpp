// lockctl dev restart: a rolling restart of the local cluster.
#include <algorithm>
#include <map>
#include <thread>
#include <utility>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/dev/program_flags.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/dev/server_list.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevRestartHelp = R"(
A rolling restart restarts one server at a time, the leader last, and waits for each to catch up.
A server that is down is started. Without a majority, or behind a partition, it only has to run.

--lockd and the flags after `--` replace those of the cluster. Each server gets them at its next
start. A `--` without flags removes them.

Examples:
  # Restart all servers
  lockctl dev restart

  # Restart servers 1 and 2, or start them after `lockctl dev kill 1,2`
  lockctl dev restart 1,2

  # Restart all servers with another setting
  lockctl dev restart -- --heartbeat 20ms)";

using namespace std::chrono_literals;

bool can_catch_up(const DevCluster& cluster, const DevServer& server) {
  return can_elect_leader(cluster) && std::ranges::none_of(cluster.servers, [&](const DevServer& other) {
           return cluster.is_cut(server, other);
         });
}

// Returns how the server has come back.
base::Result<std::string> await_return(const DevCluster& cluster, const DevServer& server) {
  const auto end = net::now() + kServerTimeout;
  while (net::now() < end) {
    const auto servers = health_of_own(cluster, 500ms);
    const auto its = std::ranges::find(servers, server.endpoint, &ServerHealth::endpoint);
    if (its != servers.end() && its->health) {
      if (its->health->caught_up == true && leader_of(servers)) return std::string(" and caught up");
      if (!can_catch_up(cluster, server))
        return std::string("; it may not catch up while servers are down, paused or cut off");
    }
    if (!server.running())
      return base::Error{title_of(server) + " exited: " + last_log_line(cluster, server)};
    std::this_thread::sleep_for(20ms);
  }
  return base::Error{title_of(server) + " is running but has not caught up; see " + cluster.log_of(server)};
}

base::Result<std::string> restart(const std::string& lockd, DevCluster& cluster, DevServer& server) {
  if (auto stopped = stop_servers({server}); !stopped) return stopped.failure();
  if (auto started = start_server(lockd, cluster, server); !started) return started.failure();
  return await_return(cluster, server);
}

// The leader is restarted last, so that leadership moves only once.
std::vector<DevServer>::iterator next_of(DevCluster& cluster, const std::vector<std::uint64_t>& done,
                                         std::uint64_t leader) {
  const auto open = [&](const DevServer& server) {
    return std::ranges::find(done, server.node) == done.end();
  };
  const auto follower = std::ranges::find_if(
      cluster.servers, [&](const DevServer& server) { return open(server) && server.node != leader; });
  return follower != cluster.servers.end() ? follower : std::ranges::find_if(cluster.servers, open);
}

struct DevRestart {
  std::string folder;
  ServerList targets;
  ProgramChange program;
};

base::Status restart_one(const Global& global, const std::string& lockd, DevCluster& cluster,
                         std::uint64_t node) {
  auto& server = *find_server(cluster, node).value();
  const auto back = restart(lockd, cluster, server);
  if (!back) return back.failure();
  print_notice(global.quiet, title_of(server) + " restarted" + back.value());
  return base::Done{};
}

// Servers that are down or paused come first and the leader last, so that a majority runs if it can.
base::Status restart_listed(const Global& global, const std::string& lockd, DevCluster& cluster,
                            const std::vector<DevServer>& servers) {
  const auto health = servers.size() > 1 ? health_of_own(cluster, 2s) : std::vector<ServerHealth>();
  const auto* leader = connected_leader(cluster, health);
  std::multimap<int, std::uint64_t> nodes;
  for (const auto& server : servers) {
    const bool leads = leader != nullptr && leader->node == server.node;
    nodes.emplace(!server.running() || is_paused(server) ? 0 : leads ? 2 : 1, server.node);
  }
  for (const auto& [rank, node] : nodes) {
    if (auto restarted = restart_one(global, lockd, cluster, node); !restarted) return restarted;
  }
  return base::Done{};
}

base::Status restart_all(const Global& global, const std::string& lockd, DevCluster& cluster) {
  if (const auto running = endpoints_in_service(cluster); !running) return running.failure();
  // A server that was removed would never catch up.
  auto done =
      can_elect_leader(cluster) ? skip_removed_servers(global, cluster) : std::vector<std::uint64_t>();
  while (done.size() < cluster.servers.size()) {
    const auto leader = await_leader(cluster, global.timeout);
    if (!leader) return base::Error{"cannot do a rolling restart: " + leader.error()};
    done.push_back(next_of(cluster, done, leader->node)->node);
    if (auto restarted = restart_one(global, lockd, cluster, done.back()); !restarted) return restarted;
  }
  return base::Done{};
}

int execute(const Global& global, const DevRestart& wanted) {
  auto found = open_locked_dev_cluster(global, wanted.folder);
  if (!found) return fail(found.failure(), cli::kNo);
  auto& cluster = found->cluster;
  const auto former = std::exchange(cluster.settings.program, wanted.program.applied_to(cluster));
  const auto lockd = find_lockd(cluster.settings.program);
  if (!lockd) return fail(lockd.failure(), cli::kFailed);
  const auto [servers, code] = wanted.targets.select(cluster, global.timeout);
  if (code != cli::kYes) return code;
  if (const auto alone = check_no_foreign_server(cluster); !alone) return fail(alone.failure(), cli::kFailed);
  const auto restarted = wanted.targets.has_all() ? restart_all(global, lockd.value(), cluster)
                                                  : restart_listed(global, lockd.value(), cluster, servers);
  if (restarted) return cli::kYes;
  if (std::exchange(cluster.settings.program, former) == former)
    return fail(restarted.failure(), cli::kFailed);
  const auto saved = save_dev_cluster(cluster);
  return fail(
      restarted.error() + "; " +
          (saved ? "the cluster keeps its earlier settings, and `lockctl dev up` starts a server that is down"
                 : saved.error()),
      cli::kFailed);
}

struct DevRestartFlags : DirFlags {
  std::vector<std::string> targets;
  ProgramFlags program;

  void declare(Flags& flags) {
    flags.optional_operand("SERVER", targets,
                           "Server ids, leader, follower or all, with commas (default: all)");
    program.declare(flags);
    flags.server_flags(program.server_flags);
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    const ServerList list(targets.empty() ? std::vector<std::string>{"all"} : targets);
    auto change = program.read();
    return action_for(global, DevRestart{folder, list, std::move(change)});
  }
};

}  // namespace

Verb dev_restart_verb() {
  return {.name = "restart",
          .about = "Do a rolling restart of some or all servers",
          .help = kDevRestartHelp,
          .declare = declare<DevRestartFlags>};
}

}  // namespace lockctl
