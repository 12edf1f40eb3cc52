// The names that a pattern of --any stands for.
#pragma once

#include <string>

#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/run/lock_options.hpp"
#include "core/base/variant.hpp"

namespace lockctl {

struct NoPool {
  bool reached = true;  // false: no server has answered
  std::string why;
};

// Of the names with a record that nobody's `once` has made, those that the pattern matches, as the options
// of a request for them. `*` and `?` stand for no `/`.
base::Variant<LockOptions, NoPool> find_pool(ClusterClient& cluster, const Global& global,
                                             const LockOptions& options);

}  // namespace lockctl
