#include "cli/lockctl/dev/dev.hpp"

#include <cstdlib>

#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "cli/lockctl/dev/verbs.hpp"

namespace lockctl {

namespace {

constexpr const char* kDevHelp = R"(
A development cluster runs on loopback and keeps its data and logs in .lockd-dev/. Every command
uses the nearest one in the current directory or above. `lockctl dev` uses another one with --dir,
and the other commands with --endpoints or LOCKD_ENDPOINTS. If a lockctl.toml names another cluster,
set LOCKCTL_CONFIG=none to use the local one. No subcommand needs privileges.

Examples:
  # Start three servers in the current directory
  lockctl dev up --servers 3

  # Kill the leader, then start it again
  lockctl dev kill leader
  lockctl dev up

  # Run tests against a temporary cluster whose network they can cut
  lockctl dev run --faults -- make test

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

base::Status open_dev_security(const Global& global, const DevCluster& cluster) {
  if (!cluster.settings.has_tls) return open_local_security(global, cluster);
  auto own = global;
  own.security = {};
  ::unsetenv("LOCKD_ACCESS_KEY");
  return open_local_security(own, cluster);
}

base::Result<DevCluster> open_dev_cluster(const Global& global, const std::string& folder) {
  auto cluster = existing_dev_cluster(folder);
  if (!cluster) return cluster;
  if (const auto opened = open_dev_security(global, cluster.value()); !opened) return opened.failure();
  return cluster;
}

base::Result<LockedDevCluster> open_locked_dev_cluster(const Global& global, const std::string& folder) {
  auto locked = lock_dev_cluster(folder);
  if (!locked) return locked;
  if (const auto opened = open_dev_security(global, locked->cluster); !opened) return opened.failure();
  return locked;
}

base::Status check_has_relay(const DevCluster& cluster) {
  const auto subject = "the cluster in " + cluster.folder;
  if (!cluster.settings.has_relay) {
    return base::Error{subject + " was started without --faults; replace it with `lockctl dev down` and " +
                       "`lockctl dev up --faults`"};
  }
  if (cluster.relay_pid()) return base::Done{};
  return base::Error{subject + " is stopped or has lost its relay; start it with `lockctl dev up`"};
}

Verb dev_verb() {
  return {.name = "dev",
          .about = "Run a local cluster for development and testing",
          .help = kDevHelp,
          .below = {dev_up_verb(), dev_run_verb(), dev_status_verb(), dev_ls_verb(), dev_endpoints_verb(),
                    dev_logs_verb(), dev_add_verb(), dev_remove_verb(), dev_restart_verb(), dev_kill_verb(),
                    dev_pause_verb(), dev_resume_verb(), dev_partition_verb(), dev_delay_verb(),
                    dev_heal_verb(), dev_stop_verb(), dev_down_verb()}};
}

}  // namespace lockctl
