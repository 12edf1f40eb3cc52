// Reads --lockd and the flags for the servers of a local cluster.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/flags.hpp"
#include "cli/lockctl/cluster/dev_cluster.hpp"

namespace lockctl {

// What is not given stays as the cluster has it.
struct ProgramChange {
  std::string path;  // absolute, or empty
  std::optional<std::vector<std::string>> flags;

  DevProgram applied_to(const DevCluster& cluster) const;
};

struct ProgramFlags {
  std::string path;
  std::optional<std::vector<std::string>> server_flags;  // The subcommand decides where these stand.

  void declare(Flags& flags);
  // Throws UsageError.
  ProgramChange read() const;
};

}  // namespace lockctl
