// lockctl dev add, remove: changes the members of the running local cluster.
#include <algorithm>
#include <filesystem>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/group_map.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevAddHelp = R"(
The cluster keeps serving while the server joins. This waits until the new server is a voter or, if
the cluster already has nine voters, a learner.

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
namespace fs = std::filesystem;

bool votes(const lock::MemberView& member) {
  return member.role == "voter" || member.role == "leader";
}

// Returns the member at `address` once it votes or, if the cluster has the maximum number of voters, has
// caught up.
std::optional<lock::MemberView> member_at(ClusterClient& client, const std::string& address) {
  const auto outcome = client.ask(lock::Admin(lock::GetMembers{}), 1s).outcome;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  const auto* members = reply ? base::get_if<lock::Members>(reply) : nullptr;
  if (!members) return std::nullopt;
  const auto voters = static_cast<std::size_t>(std::ranges::count_if(members->members, votes));
  for (const auto& member : members->members) {
    if (member.address == address && (votes(member) || (voters >= lock::kVotersMax && member.match > 0)))
      return member;
  }
  return std::nullopt;
}

base::Result<lock::MemberView> await_member(const DevCluster& cluster, const DevServer& server) {
  auto others = cluster.endpoints();
  std::erase(others, server.endpoint);
  ClusterClient client(others, kSessionTtl, "dev add");
  const auto end = net::now() + kServerTimeout;
  while (net::now() < end) {
    if (auto member = member_at(client, server.endpoint)) return std::move(*member);
    if (!server.running()) return base::Error{"the new server exited: " + last_log_line(cluster, server)};
    std::this_thread::sleep_for(20ms);
  }
  return base::Error{"the new server is running but is not a voter yet; see " + cluster.log_of(server)};
}

void delete_server(DevCluster& cluster, std::vector<DevServer>::iterator server) {
  std::error_code ignored;
  fs::remove_all(cluster.data_of(*server), ignored);
  fs::remove(cluster.log_of(*server), ignored);
  cluster.servers.erase(server);
}

int add_server(const Global& global, const std::string& folder) {
  auto found = lock_dev_cluster(folder);
  if (!found) return fail(found.failure(), cli::kNo);
  auto& cluster = found->cluster;
  const auto lockd = find_lockd();
  if (!lockd) return fail(lockd.failure(), cli::kFailed);
  const auto ports = free_ports(1);
  if (!ports) return fail(ports.failure(), cli::kFailed);
  const auto number = ++cluster.last_node;
  cluster.servers.push_back(
      {number, "127.0.0.1:" + std::to_string(ports->front()), 0, 0, true, "node" + std::to_string(number)});
  auto& server = cluster.servers.back();
  const auto started = start_server(lockd.value(), cluster, server);
  const auto saved = save_dev_cluster(cluster);
  if (!started || !saved) {
    stop_servers({server});
    return fail(started ? saved.error() : started.error(), cli::kFailed);
  }
  const auto joined = await_member(cluster, server);
  if (joined) {
    server.node = joined->id.value;
    cluster.last_node = std::max(cluster.last_node, server.node);
  } else if (!server.running()) {
    delete_server(cluster, std::prev(cluster.servers.end()));
  }
  const auto noted = save_dev_cluster(cluster);
  if (!joined || !noted) return fail(joined ? noted.error() : joined.error(), cli::kFailed);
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
  auto found = lock_dev_cluster(remove.folder);
  if (!found) return fail(found.failure(), cli::kNo);
  auto& cluster = found->cluster;
  const auto server = find_server(cluster, remove.node);
  if (!server) return fail(server.failure(), cli::kUsage);
  if (cluster.servers.size() == 1)
    return fail(
        "cannot remove " + title_of(*server.value()) + ": it is the last server; use `lockctl dev down`",
        cli::kNo);
  ClusterClient client(cluster.endpoints(), kSessionTtl, "dev remove");
  const auto outcome =
      client.ask(lock::Admin(lock::ChangeMembers{{}, {base::NodeId(remove.node)}, {}}), kServerTimeout)
          .outcome;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  if (!reply) return fail(why_not_reached(cluster.endpoints(), kServerTimeout), cli::kNotInTime);
  if (const auto* refused = base::get_if<lock::Refused>(reply)) return fail(*refused, cli::kNo);
  // A server that learns of its removal exits by itself.
  if (!await_end_of(*server.value(), 3s)) stop_servers({*server.value()});
  const auto notice = "removed " + title_of(*server.value()) + " and its data";
  delete_server(cluster, server.value());
  const auto saved = save_dev_cluster(cluster);
  if (!saved) return fail(saved.failure(), cli::kFailed);
  print_notice(global.quiet, notice);
  return cli::kYes;
}

struct DevAddFlags : DirFlags {
  Action read(const Global& global) const {
    return [global, folder = folder] { return add_server(global, folder); };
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
