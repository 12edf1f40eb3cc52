#include "cli/lockctl/dev/dev.hpp"

#include "cli/lockctl/dev/verbs.hpp"

namespace lockctl {

namespace {

constexpr const char* kDevHelp = R"(
A development cluster runs on loopback without TLS and keeps its data and logs in .lockd-dev/.
lockctl finds it automatically in that directory and its subdirectories, unless --endpoints or
LOCKD_ENDPOINTS is set. If a lockctl.toml names another cluster, set LOCKCTL_CONFIG=none to use the
local one. To test partitions of single network links, which need privileges, use raftsim.

Examples:
  # Start three servers in the current directory
  lockctl dev up --servers 3

  # Kill the leader, then start it again
  lockctl dev kill leader
  lockctl dev up

  # Stop the cluster and delete its data
  lockctl dev down)";

}  // namespace

void DirFlags::declare(Flags& flags) {
  flags.value("--dir", folder, "DIR", "Directory that contains .lockd-dev/ (default: current directory)");
}

Verb dev_verb() {
  return {.name = "dev",
          .about = "Run a local cluster for development and testing",
          .help = kDevHelp,
          .below = {dev_up_verb(), dev_status_verb(), dev_add_verb(), dev_remove_verb(), dev_restart_verb(),
                    dev_kill_verb(), dev_pause_verb(), dev_resume_verb(), dev_stop_verb(), dev_down_verb()}};
}

}  // namespace lockctl
