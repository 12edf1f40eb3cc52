// The subcommands of `lockctl dev`, which manage a local test cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"

namespace lockctl {

// The flag --dir, which the subcommands for one cluster accept.
struct DirFlags {
  std::string folder;

  void declare(Flags& flags);
};

// Checks the value of --port, which is the first of `count` ports. Throws UsageError.
std::optional<std::uint16_t> read_first_port(std::optional<std::uint32_t> port, std::uint32_t count);

// Sets up this process's connections to the cluster. With TLS they use the cluster's own certificate.
base::Status open_dev_security(const Global& global, const DevCluster& cluster);
// These are existing_dev_cluster() and lock_dev_cluster() for a subcommand that connects to the servers.
base::Result<DevCluster> open_dev_cluster(const Global& global, const std::string& folder);
base::Result<LockedDevCluster> open_locked_dev_cluster(const Global& global, const std::string& folder);
// Fails unless the cluster was started with --faults and its relay is running.
base::Status check_has_relay(const DevCluster& cluster);

// Returns the ids of the servers that are no longer members, and prints a notice about each.
std::vector<std::uint64_t> skip_removed_servers(const Global& global, const DevCluster& cluster);

Verb dev_up_verb();
Verb dev_run_verb();
Verb dev_status_verb();
Verb dev_ls_verb();
Verb dev_endpoints_verb();
Verb dev_logs_verb();
Verb dev_add_verb();
Verb dev_remove_verb();
Verb dev_restart_verb();
Verb dev_kill_verb();
Verb dev_pause_verb();
Verb dev_resume_verb();
Verb dev_partition_verb();
Verb dev_delay_verb();
Verb dev_heal_verb();
Verb dev_stop_verb();
Verb dev_down_verb();

}  // namespace lockctl
