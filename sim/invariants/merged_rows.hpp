// Checks that a merge of groups, for a backup or a recovery, copies whole rows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/state/machine.hpp"

namespace check {

enum class Merge : std::uint8_t { recovery, backup };

// `states` includes every state that the merge can have read. Each row of `merged` must be a copy of a row in
// one of them, or in a message that it is sending. A hold, block, job or member may be missing only if an
// owner of its name lacks it. Returns a description of the first exception.
std::optional<std::string> find_changed_row(const std::vector<lock::Machine>& states,
                                            const lock::Machine& merged, Merge merge);

}  // namespace check
