// Where names are cut into ranges for several groups.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/api/transaction.hpp"
#include "core/base/result.hpp"

namespace lock {

// The first name of each part but the first; fewer where there are too few names. `names` are in their order,
// and one that counts for more is there more often. Names with the same first segment stay together where a
// part grows or shrinks by no more than `leeway_percent` for it.
std::vector<std::string> split_points(const std::vector<std::string>& names, std::size_t parts,
                                      std::size_t leeway_percent);

// In one line, why these names can't go to a group by themselves.
Checked<> check_movable(const KeyRange& names);

}  // namespace lock
