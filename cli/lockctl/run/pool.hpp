// Resolves the pattern of --any to names.
#pragma once

#include <string>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "core/base/variant.hpp"

namespace lockctl {

struct NoPool {
  bool reached = true;  // false if no server has replied
  std::string why;
};

// Returns the options of a request for all names that match the pattern and have a record that `once` did not
// write. `*` and `?` do not match `/`.
base::Variant<LockOptions, NoPool, lock::Refused> find_pool(ClusterClient& cluster, const Global& global,
                                                            const LockOptions& options);

}  // namespace lockctl
