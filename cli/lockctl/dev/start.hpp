// Creates a local cluster, or starts its stopped servers. `dev up` and `dev run` share this.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/dev/program_flags.hpp"

namespace lockctl {

struct StartOptions {
  std::uint32_t servers = 0;  // 0 means the existing number, or else 5
  std::optional<std::uint16_t> port;
  DevSettings settings;  // of a new cluster, without its program
  ProgramChange program;

  // Returns how the options contradict an existing cluster, or nullopt.
  std::optional<std::string> contradiction(const DevCluster& cluster) const;
};

struct StartFlags {
  std::optional<std::uint32_t> servers, port;
  DevSettings settings;
  ProgramFlags program;

  void declare(Flags& flags);
  // Throws UsageError.
  StartOptions read() const;
};

// Requires the DevLock of `folder`, and that the options do not contradict `existing`. Returns when the
// cluster serves requests; a minority of its servers may have exited.
base::Result<DevCluster> start_dev_cluster(const Global& global, const StartOptions& options,
                                           const std::string& folder, std::optional<DevCluster> existing);

// Describes the end of a server with the last line of its log.
base::Error exit_error(const DevCluster& cluster, const DevServer& server);

}  // namespace lockctl
