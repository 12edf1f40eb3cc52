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
// Returns text such as `gpu=a100,linux`, which read_labels() accepts.
std::string labels_text(const lock::Labels& labels);

}  // namespace lockctl
