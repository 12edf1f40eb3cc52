// lockctl dev status: lists the servers of the local cluster.
#include <algorithm>

#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/cluster/server_health.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevStatusHelp = R"(
Examples:
  # Show each server's address, process id, role and log file
  lockctl dev status

JSON output:
  One object per server: node, endpoint, pid, running, role.

Exit codes:
  0  The cluster has a leader
  1  It has no leader, or there is no local cluster)";

using namespace std::chrono_literals;

int print_servers(const Global& global, const std::string& folder) {
  const auto cluster = existing_dev_cluster(folder);
  if (!cluster) return fail(cluster.failure(), cli::kNo);
  const auto health = health_of_own(cluster.value(), 2s);
  std::vector<std::vector<std::string>> rows;
  for (const auto& server : cluster->servers) {
    const auto reply = std::ranges::find(health, server.endpoint, &ServerHealth::endpoint);
    const auto reported = reply == health.end() ? std::nullopt : reply->health;
    const std::string role = reported ? reported->role : server.running() ? "no answer" : "down";
    if (global.output == Output::json) {
      print(json_object({{"node", server.node},
                         {"endpoint", server.endpoint},
                         {"pid", std::int64_t{server.pid}},
                         {"running", server.running()},
                         {"role", role}}));
    }
    rows.push_back({std::to_string(server.node), server.endpoint,
                    server.running() ? std::to_string(server.pid) : "-", role,
                    reported ? std::to_string(reported->commit) : "-", cluster->log_of(server)});
  }
  if (global.output != Output::json)
    print(cli::table({"NODE", "ADDRESS", "PID", "ROLE", "COMMIT", "LOG"}, rows));
  if (const auto running = endpoints_in_service(cluster.value()); !running)
    print_notice(global.quiet, running.error());
  return leader_of(health) ? cli::kYes : cli::kNo;
}

struct DevStatusFlags : DirFlags {
  Action read(const Global& global) const {
    return [global, folder = folder] { return print_servers(global, folder); };
  }
};

}  // namespace

Verb dev_status_verb() {
  return {.name = "status",
          .about = "List the servers and their roles",
          .help = kDevStatusHelp,
          .declare = declare<DevStatusFlags>,
          .aliases = {"list", "ls"}};
}

}  // namespace lockctl
