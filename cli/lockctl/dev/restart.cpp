// lockctl dev restart: a rolling restart of the local cluster.
#include <algorithm>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/catch_up_check.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevRestartHelp = R"(
A rolling restart restarts one server at a time, the leader last, and waits for each to catch up.

Examples:
  # Restart all servers
  lockctl dev restart

  # Restart server 2
  lockctl dev restart 2)";

using namespace std::chrono_literals;

base::Status await_caught_up(const DevCluster& cluster, const DevServer& server, std::uint64_t commit) {
  const auto end = net::now() + kServerTimeout;
  while (net::now() < end) {
    const auto servers = health_of_own(cluster, 500ms);
    const auto its = std::ranges::find(servers, server.endpoint, &ServerHealth::endpoint);
    if (its != servers.end() && its->health && is_caught_up(*its->health, commit) && leader_of(servers))
      return base::Done{};
    if (!server.running())
      return base::Error{title_of(server) + " exited: " + last_log_line(cluster, server)};
    std::this_thread::sleep_for(20ms);
  }
  return base::Error{title_of(server) + " is running but has not caught up; see " + cluster.log_of(server)};
}

base::Status restart(const std::string& lockd, DevCluster& cluster, DevServer& server, std::uint64_t commit) {
  if (auto stopped = stop_servers({server}); !stopped) return stopped;
  if (auto started = start_server(lockd, cluster, server); !started) return started;
  return await_caught_up(cluster, server, commit);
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
  std::uint64_t node = 0;  // 0 means all, one after the other
};

int execute(const Global& global, const DevRestart& wanted) {
  auto found = lock_dev_cluster(wanted.folder);
  if (!found) return fail(found.failure(), cli::kNo);
  auto& cluster = found->cluster;
  const auto lockd = find_lockd();
  if (!lockd) return fail(lockd.failure(), cli::kFailed);
  if (wanted.node != 0) {
    if (const auto known = find_server(cluster, wanted.node); !known)
      return fail(known.failure(), cli::kUsage);
  }
  if (const auto alone = check_no_foreign_server(cluster); !alone) return fail(alone.failure(), cli::kFailed);
  if (const auto running = endpoints_in_service(cluster); !running && wanted.node == 0)
    return fail(running.failure(), cli::kFailed);
  const std::size_t count = wanted.node != 0 ? 1 : cluster.servers.size();
  // A server that was removed would never catch up.
  auto done = wanted.node != 0 ? std::vector<std::uint64_t>() : skip_removed_servers(global, cluster);
  while (done.size() < count) {
    const auto health = health_of_own(cluster, 2s);
    const auto* leader = leader_of(health);
    auto server = wanted.node != 0 ? find_server(cluster, wanted.node).value()
                                   : next_of(cluster, done, leader ? leader->node : 0);
    if (wanted.node == 0 && !leader)
      return fail("cannot do a rolling restart: the cluster has no leader; see `lockctl dev status`",
                  cli::kFailed);
    const auto back = restart(lockd.value(), cluster, *server, leader ? leader->commit : 0);
    if (!back) return fail(back.failure(), cli::kFailed);
    print_notice(global.quiet, title_of(*server) + " restarted and caught up");
    done.push_back(server->node);
  }
  return cli::kYes;
}

struct DevRestartFlags : DirFlags {
  std::string node;

  void declare(Flags& flags) {
    flags.optional_operand("SERVER", node, "Server id, or all (default: all)");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    const bool all = node.empty() || node == "all";
    return action_for(global, DevRestart{folder, all ? 0 : read_server_id(node).value});
  }
};

}  // namespace

Verb dev_restart_verb() {
  return {.name = "restart",
          .about = "Restart one server, or do a rolling restart of all",
          .help = kDevRestartHelp,
          .declare = declare<DevRestartFlags>};
}

}  // namespace lockctl
