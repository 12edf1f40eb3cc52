// The command line of util-linux's flock(1), with the options that lockctl adds.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"
#include "cli/lockctl/flock/file_lock.hpp"
#include "core/api/types.hpp"

namespace lockctl {

struct FlockArguments {
  FileLockMode mode = FileLockMode::exclusive;
  std::optional<base::Duration> wait;  // nullopt means no limit
  int conflict_code = 1;
  bool closes = false;
  bool forks = true;
  bool is_verbose = false;
  std::optional<int> descriptor;  // Otherwise `file` is opened.
  std::string file;
  std::vector<std::string> command;  // may be empty with a descriptor

  std::string name, note;
  lock::Millis ttl{0};
  bool kills = true;
};

// Declares the options for the help and for completion. `arguments` receives them unparsed.
void declare_flock_arguments(Flags& flags, std::vector<std::string>& arguments);
// Throws UsageError.
FlockArguments read_flock_arguments(const Global& global, std::vector<std::string> arguments);

}  // namespace lockctl
