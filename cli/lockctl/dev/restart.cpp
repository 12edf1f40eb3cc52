// lockctl dev restart: a rolling restart of the local cluster.
#include <algorithm>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/catch_up_check.hpp"
#include "cli/lockctl/cluster/client.hpp"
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
    const auto servers = health_of_cluster({server.endpoint}, 500ms);
    const auto& health = servers.front().health;
    if (health && is_caught_up(*health, commit) && leader_of(servers)) return base::Done{};
    if (!server.running())
      return base::Error{title_of(server) + " exited: " + last_log_line(cluster, server)};
    std::this_thread::sleep_for(20ms);
  }
  return base::Error{title_of(server) + " is running but has not caught up; see " + cluster.log_of(server)};
}

base::Status restart(const std::string& lockd, DevCluster& cluster, DevServer& server, std::uint64_t commit) {
  stop_servers({server});
  const auto started = start_server(lockd, cluster, server);
  const auto saved = save_dev_cluster(cluster);
  if (!started) return started;
  return saved ? await_caught_up(cluster, server, commit) : saved;
}

// Returns the servers that were removed from the cluster, which would never catch up.
std::vector<std::uint64_t> removed_servers(const Global& global, const DevCluster& cluster) {
  ClusterClient client(cluster.endpoints(), kSessionTtl, "dev restart");
  const auto outcome = client.ask(lock::Admin(lock::GetMembers{}), kServerTimeout).outcome;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  const auto* members = reply ? base::get_if<lock::Members>(reply) : nullptr;
  std::vector<std::uint64_t> out;
  if (!members) return out;
  for (const auto& server : cluster.servers) {
    if (std::ranges::find(members->members, server.endpoint, &lock::MemberView::address) !=
        members->members.end())
      continue;
    print_notice(global.quiet,
                 title_of(server) +
                     " is no longer a member and was skipped; delete it with `lockctl dev remove " +
                     std::to_string(server.node) + "`");
    out.push_back(server.node);
  }
  return out;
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
  const std::size_t count = wanted.node != 0 ? 1 : cluster.servers.size();
  auto done = wanted.node != 0 ? std::vector<std::uint64_t>() : removed_servers(global, cluster);
  while (done.size() < count) {
    const auto health = health_of_cluster(cluster.endpoints(), 2s);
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
