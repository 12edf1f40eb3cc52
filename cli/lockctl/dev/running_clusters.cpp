#include "cli/lockctl/dev/running_clusters.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/process.hpp"
#include "cli/common/procfs.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"
#include "cli/lockctl/held_work/process_names.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

// Returns the .lockd-dev that the process is a server or the relay of.
std::optional<fs::path> dev_folder_of_process(pid_t pid, bool is_relay) {
  const auto in_folder = [](const fs::path& file) {
    const auto folder = file.parent_path();
    return file.is_absolute() && folder.filename() == kDevFolder ? std::optional(folder) : std::nullopt;
  };
  const auto given = in_folder(data_argument_of(pid));
  if (!given && !is_relay) return std::nullopt;
  // The kernel keeps the path of the open log up to date when a directory is renamed.
  const auto current = in_folder(link_of_process(pid, "fd/1"));
  return current ? current : given;
}

// The servers are session leaders, unlike a shell or a wrapper that has the same arguments.
bool is_own_daemon(const cli::Process& process) {
  struct stat entry {};
  return process.alive() && process.session == process.pid &&
         ::fstatat(cli::procfs(), std::to_string(process.pid).c_str(), &entry, 0) == 0 &&
         entry.st_uid == ::geteuid() &&
         link_of_process(process.pid, "ns/mnt") == link_of_process(::getpid(), "ns/mnt");
}

bool is_recorded_in(const fs::path& folder, const cli::Process& process) {
  const auto loaded = load_dev_cluster(folder.string());
  if (!loaded || !loaded.value()) return false;
  const auto& cluster = *loaded.value();
  return cluster.relay_pid() == process.pid ||
         std::ranges::any_of(cluster.servers, [&](const DevServer& server) {
           return server.pid == process.pid && server.started == process.started;
         });
}

}  // namespace

base::Result<std::vector<RunningCluster>> find_running_clusters() {
  if (cli::procfs() < 0)
    return base::Error{"cannot list processes; mount /proc for this PID namespace", base::ErrorCode::system};
  std::map<std::pair<std::string, bool>, RunningCluster> found;
  for (const pid_t pid : cli::all_processes()) {
    const auto process = cli::find_process(pid);
    if (!process || !is_own_daemon(*process)) continue;
    const bool is_relay = command_name_of(pid) == kRelayName;
    const auto folder = dev_folder_of_process(pid, is_relay);
    if (!folder) continue;
    const RunningCluster empty{folder->parent_path().string(), !is_recorded_in(*folder, *process)};
    auto& cluster = found.try_emplace({empty.directory, empty.is_orphaned}, empty).first->second;
    cluster.servers += is_relay ? 0 : 1;
    cluster.pids.push_back(pid);
  }
  std::vector<RunningCluster> clusters;
  for (auto& [key, cluster] : found) clusters.push_back(std::move(cluster));
  return clusters;
}

}  // namespace lockctl
