#include "cli/lockctl/dev/dev.hpp"

#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/dev/verbs.hpp"

namespace lockctl {

namespace {

constexpr const char* kDevHelp = R"(
A development cluster runs on loopback without TLS and keeps its data and logs in .lockd-dev/.
Every command uses the nearest one in the current directory or above. `lockctl dev` uses another one
with --dir, and the other commands with --endpoints or LOCKD_ENDPOINTS. If a lockctl.toml names
another cluster, set LOCKCTL_CONFIG=none to use the local one. To test partitions of single network
links, which need privileges, use raftsim.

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
  flags.value("--dir", folder, "DIR", "Directory that contains .lockd-dev/ (default: the nearest one)");
}

std::optional<std::uint16_t> read_first_port(std::optional<std::uint32_t> port, std::uint32_t count) {
  if (!port) return std::nullopt;
  const auto highest = 65'536 - count;
  if (*port < 1 || *port > highest) throw UsageError("--port: must be from 1 to " + std::to_string(highest));
  return static_cast<std::uint16_t>(*port);
}

Verb dev_verb() {
  return {.name = "dev",
          .about = "Run a local cluster for development and testing",
          .help = kDevHelp,
          .below = {dev_up_verb(), dev_status_verb(), dev_add_verb(), dev_remove_verb(), dev_restart_verb(),
                    dev_kill_verb(), dev_pause_verb(), dev_resume_verb(), dev_stop_verb(), dev_down_verb()}};
}

}  // namespace lockctl
