// Detects lock names that were probably meant as something else: a pattern, a file or a file descriptor.
#pragma once

#include <string>

#include "cli/lockctl/run/lock_options.hpp"

namespace lockctl {

// Returns true for a single digit or the number of an open descriptor, as in `flock 9` and `flock 200`.
bool looks_like_descriptor(const std::string& name);

// Throws a UsageError that explains the difference from flock(1). Such a name is invalid in any case.
void refuse_absolute_path(const std::string& name);

// Prints a hint for each suspicious but valid name. Call it before opening any descriptor.
void print_name_hints(const Global& global, const LockOptions& options);

}  // namespace lockctl
