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
This deletes .lockd-dev/ unless --keep is given. To delete the one of a parent directory, name that
directory with --dir.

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

int execute(const Global& global, const DevDown& down) {
  const auto found = lock_dev_cluster(down.folder);
  if (!found) return fail(found.failure(), cli::kNo);
  const auto& cluster = found->cluster;
  // A script that cleans up its own directory must not delete the data of the project around it.
  if (!down.keep && cluster.folder != dev_folder_of(down.folder)) {
    return fail("the local cluster is in a parent directory; to delete it, run `lockctl dev down --dir " +
                    cli::shell_word(fs::path(cluster.folder).parent_path().string()) + "`",
                cli::kNo);
  }
  if (const auto stopped = stop_cluster(cluster); !stopped) return fail(stopped.failure(), cli::kFailed);
  if (!down.keep) {
    if (const auto removed = remove_cluster(cluster); !removed) return fail(removed.failure(), cli::kFailed);
  }
  print_notice(global.quiet, down.keep ? "stopped the cluster; its data stays in " + cluster.folder +
                                             " for the next `lockctl dev up`"
                                       : "stopped the cluster and removed " + cluster.folder);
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
