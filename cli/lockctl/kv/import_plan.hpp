// Finds out before the first write of an import whether the cluster would refuse one.
#pragma once

#include "cli/lockctl/kv/import_file.hpp"

namespace lockctl {

// Checks the caller's rights, the quotas that it may see and the limits, and returns the exit code. With
// `only_new`, it removes the keys that exist. Requires at least one key.
int plan_import(const Global& global, Puts& puts, bool only_new);

}  // namespace lockctl
