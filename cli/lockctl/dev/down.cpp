// lockctl dev down: stops and removes the local cluster.
#include <filesystem>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/server.hpp"
#include "cli/lockctl/output/diagnostics.hpp"

namespace lockctl {
namespace {

namespace fs = std::filesystem;

struct DevDown {
  std::string folder;
  bool keep = false;
};

// Because this verb is destructive, it does not act on a cluster in a parent folder.
int execute(const Global& global, const DevDown& down) {
  const auto cluster = existing_dev_cluster(down.folder.empty() ? "." : down.folder);
  if (!cluster) {
    const auto above = find_dev_cluster();
    if (!down.folder.empty()) return fail(cluster.failure(), cli::kNo);
    if (!above || !above.value()) return fail(existing_dev_cluster("").error(), cli::kNo);
    const auto folder = fs::path(above.value()->folder).parent_path().string();
    return fail("no local cluster in this folder; the one above it is ended by `lockctl dev down --dir " +
                    folder + "`",
                cli::kNo);
  }
  const DevLock only_one(cluster->folder);
  stop_servers(cluster->servers);
  std::error_code error;
  if (!down.keep) fs::remove_all(cluster->folder, error);
  if (error) return fail("cannot remove " + cluster->folder + ": " + error.message(), cli::kFailed);
  print_notice(global.quiet,
               down.keep ? "stopped; the data stays in " + cluster->folder + " for the next `lockctl dev up`"
                         : "stopped, and removed " + cluster->folder);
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

}  // namespace

Verb dev_down_verb() {
  return {
      .name = "down", .about = "Stop it and remove it", .help = kDevHelp, .declare = declare<DevDownFlags>};
}

}  // namespace lockctl
