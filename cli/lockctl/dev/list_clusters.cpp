// lockctl dev ls: lists this user's running local clusters.
#include <nlohmann/json.hpp>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/running_clusters.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/render/reply_json.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevLsHelp = R"(
It finds the clusters by their processes, so it lists neither a stopped one nor one in another
container. A cluster is orphaned if its files were deleted while it ran. The last column has the
command that removes the cluster.

Examples:
  # Find a forgotten cluster
  lockctl dev ls

JSON output:
  One object per cluster: directory, state, servers and pids.)";

const char* state_name(const RunningCluster& cluster) {
  return cluster.is_orphaned ? "orphaned" : "running";
}

// SIGKILL also ends a paused server.
std::string removal_command(const RunningCluster& cluster) {
  if (!cluster.is_orphaned) return "lockctl dev down --dir " + cli::shell_word(cluster.directory);
  std::string command = "kill -KILL";
  for (const pid_t pid : cluster.pids) command += " " + std::to_string(pid);
  return command;
}

int print_running_clusters(const Global& global) {
  const auto clusters = find_running_clusters();
  if (!clusters) return fail(clusters.failure(), cli::kFailed);
  std::vector<std::vector<std::string>> rows;
  for (const auto& cluster : clusters.value()) {
    if (global.output == Output::json) {
      print(render::json_line({{"directory", cluster.directory},
                               {"state", state_name(cluster)},
                               {"servers", cluster.servers},
                               {"pids", cluster.pids}}));
    } else {
      rows.push_back({cluster.directory, state_name(cluster), std::to_string(cluster.servers),
                      removal_command(cluster)});
    }
  }
  if (!rows.empty()) print(cli::table({"DIRECTORY", "STATE", "SERVERS", "REMOVE WITH"}, rows));
  if (clusters->empty()) print_notice(global.quiet, "no local cluster of this user is running");
  return cli::kYes;
}

struct DevLsFlags {
  static void declare(Flags&) {}
  static Action read(const Global& global) {
    return [global] { return print_running_clusters(global); };
  }
};

}  // namespace

Verb dev_ls_verb() {
  return {.name = "ls",
          .about = "List your running clusters in all directories",
          .help = kDevLsHelp,
          .declare = declare<DevLsFlags>};
}

}  // namespace lockctl
