// Prints changes of names as they happen.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"

namespace lockctl {

struct Watch {
  std::string name;  // a prefix if it ends in '/'; empty for all names
  std::optional<std::uint64_t> since;
  bool of_status = false;  // print the status of the name first
  bool is_prefix = false;  // `name` is a prefix, whatever it ends in
};

// Runs until a signal ends it. Returns the exit code.
int execute(const Global& global, const Watch& watch);

}  // namespace lockctl
