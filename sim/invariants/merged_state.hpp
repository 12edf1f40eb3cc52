// Checks that a merge of groups has not lost records or keys.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/state/machine.hpp"

namespace check {

// Each record and key that a committed state of `witnesses` owns must be in `merged`, with at least that
// revision. It may be absent if a state of `later` shows that it can have been erased. Names in `excused` are
// not checked. Returns a description of the first exception.
std::optional<std::string> find_lost_row(const std::vector<lock::Machine>& witnesses,
                                         const std::vector<lock::Machine>& later, const lock::Machine& merged,
                                         const std::vector<lock::KeyRange>& excused = {});

}  // namespace check
