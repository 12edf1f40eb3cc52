// Arguments shared by `lockctl pool` and --pool. The parsing functions throw UsageError.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "core/api/pools.hpp"

namespace lockctl {

std::string read_pool_name(const std::string& name, const Global& global);
// Parses the values of --label. Each is KEY, KEY=VALUE or a list of those with commas.
lock::Labels read_labels(const std::vector<std::string>& values);
// read_labels() accepts its result.
using holder::labels_text;

}  // namespace lockctl
