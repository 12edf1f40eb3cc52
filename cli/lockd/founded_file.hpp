// The file of --founded-file records that a machine has had a store. An empty data directory cannot show
// that, because a volume that is not mounted looks the same.
#pragma once

#include <optional>
#include <string>

#include "cli/lockd/failed.hpp"
#include "core/base/id.hpp"
#include "net/log/log.hpp"

namespace lockd {

// An empty `path` turns each of these off.

// Creates the file unless it exists. Call it before the server uses its store.
std::optional<Failed> create_founded_file(const net::Log& log, const std::string& path);
// Lists the cluster in a second file, and fails if another one has followed it there. A volume can hide an
// older store, which appears again when the volume is not mounted.
std::optional<Failed> record_cluster(const std::string& path, base::ClusterId cluster);
// Returns the command that removes the file, or "" if it does not exist. A file that something else manages,
// such as Kubernetes, has that command as its text.
std::string read_reset_command(const std::string& path);
std::optional<Failed> remove_founded_file(const std::string& path);

}  // namespace lockd
