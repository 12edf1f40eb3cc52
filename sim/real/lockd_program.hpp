// The program that a real run is made of.
#pragma once

#include <optional>
#include <string>

#include "core/base/result.hpp"

namespace real {

// `asked`, where it is not empty; else beside this program, else on PATH.
base::Result<std::string> find_lockd(const std::string& asked);

// Returns `name` if it is a path, and otherwise searches next to this program and in PATH.
std::optional<std::string> find_executable(const std::string& name);

struct LockdBuild {
  bool skewed;  // It is a test build whose clocks can be set.
};
// Runs the program with --version, using files in `folder`. Returns an error if it is not a lockd, or
// too old for the simulator's clients.
base::Result<LockdBuild> probe_lockd(const std::string& lockd, const std::string& folder);

// Returns the lockctl next to this lockd, if it is a test build whose clocks can be set.
std::optional<std::string> find_skewed_lockctl(const std::string& lockd, const std::string& folder);

}  // namespace real
