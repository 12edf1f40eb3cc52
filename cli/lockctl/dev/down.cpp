// lockctl dev down, stop: stops or removes the local cluster.
#include <filesystem>

#include "cli/common/exit_code.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevDownHelp = R"(
This deletes .lockd-dev/ unless --keep is given. It never acts on a cluster in a parent directory.

Examples:
  # Stop all servers and delete their data
  lockctl dev down)";

constexpr const char* kDevStopHelp = R"(
This is the same as `lockctl dev down --keep`.

Examples:
  # Stop all servers, then start them again with the same data
  lockctl dev stop
  lockctl dev up)";

namespace fs = std::filesystem;

struct DevDown {
  std::string folder;
  bool keep = false;
};

// Because this subcommand is destructive, it does not act on a cluster in a parent directory.
int execute(const Global& global, const DevDown& down) {
  const auto cluster = existing_dev_cluster(down.folder.empty() ? "." : down.folder);
  if (!cluster) {
    const auto above = find_dev_cluster();
    if (!down.folder.empty()) return fail(cluster.failure(), cli::kNo);
    if (!above || !above.value()) return fail(existing_dev_cluster("").error(), cli::kNo);
    const auto folder = fs::path(above.value()->folder).parent_path().string();
    return fail(
        "no local cluster in this directory; to stop the one in a parent directory, run `lockctl dev down" +
            std::string(down.keep ? " --keep" : "") + " --dir " + cli::shell_word(folder) + "`",
        cli::kNo);
  }
  const DevLock lock(cluster->folder);
  stop_servers(cluster->servers);
  std::error_code error;
  if (!down.keep) fs::remove_all(cluster->folder, error);
  if (error) return fail("cannot remove " + cluster->folder + ": " + error.message(), cli::kFailed);
  print_notice(global.quiet, down.keep ? "stopped the cluster; its data stays in " + cluster->folder +
                                             " for the next `lockctl dev up`"
                                       : "stopped the cluster and removed " + cluster->folder);
  return cli::kYes;
}

struct DevDownFlags : DirFlags {
  bool keep = false;

  void declare(Flags& flags) {
    flags.toggle("--keep", keep, "Keep the data for the next `dev up`");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const { return action_for(global, DevDown{folder, keep}); }
};

struct DevStopFlags : DirFlags {
  Action read(const Global& global) const { return action_for(global, DevDown{folder, true}); }
};

}  // namespace

Verb dev_stop_verb() {
  return {.name = "stop",
          .about = "Stop the cluster and keep its data",
          .help = kDevStopHelp,
          .declare = declare<DevStopFlags>};
}

Verb dev_down_verb() {
  return {.name = "down",
          .about = "Stop the cluster and delete its data",
          .help = kDevDownHelp,
          .declare = declare<DevDownFlags>};
}

}  // namespace lockctl
