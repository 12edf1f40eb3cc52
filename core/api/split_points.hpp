// Chooses the split points that divide names into ranges for several groups.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "core/api/keys.hpp"
#include "core/base/level.hpp"
#include "core/base/result.hpp"

namespace lock {

// Returns the first name of each part but the first, or fewer if there are too few names. `names` is sorted,
// and a name is repeated to give it more weight. Names with the same first segment stay together if that
// changes a part's size by at most `leeway_percent`.
std::vector<std::string> split_points(const std::vector<std::string>& names, std::size_t parts,
                                      std::size_t leeway_percent);

// Returns whether a bound of the range lies among the keys.
bool splits_keys(const KeyRange& names);
bool splits_messages(const std::string& split_point);
// Refuses a range that cannot move to a group on its own.
Checked<> check_movable(const KeyRange& names, base::Level level);

}  // namespace lock
