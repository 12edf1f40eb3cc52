// The file of --founded-file records that a machine has had a store. An empty data directory cannot show
// that, because a volume that is not mounted looks the same.
#pragma once

#include <optional>
#include <string>

#include "cli/lockd/failed.hpp"
#include "net/log/log.hpp"

namespace lockd {

// An empty `path` turns each of these off.

// Creates the file unless it exists. Call it before the server uses its store.
std::optional<Failed> create_founded_file(const net::Log& log, const std::string& path);
// Returns the command that removes the file, or "" if it does not exist. A file that something else manages,
// such as Kubernetes, has that command as its text.
std::string read_reset_command(const std::string& path);
std::optional<Failed> remove_founded_file(const std::string& path);

}  // namespace lockd
