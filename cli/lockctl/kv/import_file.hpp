// Reads the input of `lockctl kv import`.
#pragma once

#include <map>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/keys.hpp"

namespace lockctl {

using Puts = std::map<std::string, lock::PutKey>;  // by key

// The last line of a key counts. The input is not read beyond its first error.
base::Result<Puts> read_puts(const std::string& path, const Global& global);

}  // namespace lockctl
