// lockctl dev add, remove: changes the members of the running local cluster.
#include <algorithm>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/dev/addresses.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/dev/relay/relay_process.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/group_map.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevAddHelp = R"(
The cluster keeps serving while the server joins. This waits until the new server is a voter or, if
the cluster already has nine voters, a learner. It gets the settings of the cluster, and free ports
for HTTP and Redis if the cluster serves those.

Examples:
  # Add a server
  lockctl dev add

JSON output:
  One object: node, endpoint, folder.)";

constexpr const char* kDevRemoveHelp = R"(
Examples:
  # Remove server 4 from the cluster, stop it, and delete its data and log
  lockctl dev remove 4)";

using namespace std::chrono_literals;

bool votes(const lock::MemberView& member) {
  return member.role == "voter" || member.role == "leader";
}

// Returns nullopt if the cluster does not reply in time.
std::optional<lock::Members> members_within(ClusterClient& client, base::Duration within) {
  const auto outcome = client.ask(lock::Admin(lock::GetMembers{}), within).outcome;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  const auto* members = reply ? base::get_if<lock::Members>(reply) : nullptr;
  return members ? std::optional(*members) : std::nullopt;
}

// Returns the member at `address` once it votes or, if the cluster has the maximum number of voters, has
// caught up.
std::optional<lock::MemberView> member_at(ClusterClient& client, const std::string& address) {
  const auto members = members_within(client, 1s);
  if (!members) return std::nullopt;
  const auto voters = static_cast<std::size_t>(std::ranges::count_if(members->members, votes));
  for (const auto& member : members->members) {
    if (member.address == address && (votes(member) || (voters >= lock::kVotersMax && member.match > 0)))
      return member;
  }
  return std::nullopt;
}

base::Result<lock::MemberView> await_member(const DevCluster& cluster, const DevServer& server,
                                            const std::vector<std::string>& others) {
  ClusterClient client(others, kSessionTtl, "dev add");
  const auto end = net::now() + kServerTimeout;
  while (net::now() < end) {
    if (auto member = member_at(client, server.endpoint)) return std::move(*member);
    if (!server.running()) return base::Error{"the new server exited: " + last_log_line(cluster, server)};
    std::this_thread::sleep_for(20ms);
  }
  return base::Error{"the new server is running but is not a voter yet; see " + cluster.log_of(server)};
}

base::Status delete_server(DevCluster& cluster, std::vector<DevServer>::iterator server) {
  if (auto removed = remove_files(cluster, *server); !removed) return removed;
  cluster.servers.erase(server);
  std::erase_if(cluster.faults, [&](const DevFault& fault) { return !cluster.has_link_for(fault); });
  return publish_dev_cluster(cluster);
}

struct DevAdd {
  std::string folder;
  std::optional<std::uint16_t> port;
};

int execute(const Global& global, const DevAdd& add) {
  auto found = open_locked_dev_cluster(global, add.folder);
  if (!found) return fail(found.failure(), cli::kNo);
  auto& cluster = found->cluster;
  const auto others = control_endpoints(cluster);
  if (!others) return fail(others.failure(), cli::kFailed);
  const auto lockd = find_lockd(cluster.settings.program);
  if (!lockd) return fail(lockd.failure(), cli::kFailed);
  if (const auto added = add_server(cluster, add.port); !added) return fail(added.failure(), cli::kFailed);
  auto& server = cluster.servers.back();
  if (const auto started = start_server(lockd.value(), cluster, server); !started)
    return fail(started.error(), cli::kFailed);
  const auto joined = await_member(cluster, server, others.value());
  if (!joined) {
    if (!server.running()) static_cast<void>(delete_server(cluster, std::prev(cluster.servers.end())));
    return fail(joined.error(), cli::kFailed);
  }
  server.node = joined->id.value;
  cluster.last_node = std::max(cluster.last_node, server.node);
  if (const auto saved = publish_dev_cluster(cluster); !saved) return fail(saved.error(), cli::kFailed);
  if (global.output == Output::json)
    print(json_object({{"node", server.node}, {"endpoint", server.endpoint}, {"folder", cluster.folder}}));
  print_notice(global.quiet, title_of(server) + " joined on " + server.endpoint +
                                 (votes(joined.value()) ? " as a voter" : " as a learner"));
  return cli::kYes;
}

struct DevRemove {
  std::string folder;
  std::uint64_t node = 0;
};

int execute(const Global& global, const DevRemove& remove) {
  auto found = open_locked_dev_cluster(global, remove.folder);
  if (!found) return fail(found.failure(), cli::kNo);
  auto& cluster = found->cluster;
  const auto server = find_server(cluster, remove.node);
  if (!server) return fail(server.failure(), cli::kUsage);
  if (cluster.servers.size() == 1)
    return fail(
        "cannot remove " + title_of(*server.value()) + ": it is the last server; use `lockctl dev down`",
        cli::kNo);
  const auto endpoints = control_endpoints(cluster);
  if (!endpoints) return fail(endpoints.failure(), cli::kNotInTime);
  ClusterClient client(endpoints.value(), kSessionTtl, "dev remove");
  const auto outcome =
      client.ask(lock::Admin(lock::ChangeMembers{{}, {base::NodeId(remove.node)}, {}}), kServerTimeout)
          .outcome;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  if (!reply) return fail(why_not_reached(endpoints.value(), kServerTimeout), cli::kNotInTime);
  if (const auto* refused = base::get_if<lock::Refused>(reply)) return fail(*refused, cli::kNo);
  // A server that learns of its removal exits by itself.
  await_end_of(*server.value(), 3s);
  if (const auto stopped = stop_servers({*server.value()}); !stopped)
    return fail(stopped.failure(), cli::kFailed);
  const auto notice = "removed " + title_of(*server.value()) + " and its data";
  if (const auto deleted = delete_server(cluster, server.value()); !deleted)
    return fail(deleted.failure(), cli::kFailed);
  print_notice(global.quiet, notice);
  return cli::kYes;
}

struct DevAddFlags : DirFlags {
  std::optional<std::uint32_t> port;

  void declare(Flags& flags) {
    flags.value("--port", port, "N", "Port of the new server (default: a free one)");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, DevAdd{folder, read_first_port(port, 1)});
  }
};

struct DevRemoveFlags : DirFlags {
  std::string node;

  void declare(Flags& flags) {
    flags.operand("SERVER", node, "Server id, as listed by `lockctl dev status`");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    return action_for(global, DevRemove{folder, read_server_id(node).value});
  }
};

}  // namespace

std::vector<std::uint64_t> skip_removed_servers(const Global& global, const DevCluster& cluster) {
  std::vector<std::uint64_t> removed;
  const auto endpoints = control_endpoints(cluster);
  if (!endpoints) return removed;
  ClusterClient client(endpoints.value(), kSessionTtl, "dev");
  const auto members = members_within(client, kServerTimeout);
  if (!members) return removed;
  for (const auto& server : cluster.servers) {
    if (std::ranges::count(members->members, server.endpoint, &lock::MemberView::address) != 0) continue;
    print_notice(global.quiet,
                 title_of(server) +
                     " is no longer a member and was skipped; delete it with `lockctl dev remove " +
                     std::to_string(server.node) + "`");
    removed.push_back(server.node);
  }
  return removed;
}

Verb dev_add_verb() {
  return {.name = "add",
          .about = "Start another server and add it to the cluster",
          .help = kDevAddHelp,
          .declare = declare<DevAddFlags>};
}

Verb dev_remove_verb() {
  return {.name = "remove",
          .about = "Remove a server from the cluster and delete its data",
          .help = kDevRemoveHelp,
          .declare = declare<DevRemoveFlags>,
          .aliases = {"rm", "delete"}};
}

}  // namespace lockctl
