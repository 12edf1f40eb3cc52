// Imports names, with all their state, and sessions from another group.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

void receive(Context& ctx, const RangeExported& message);
// Updates the directory of the first group.
void receive(Context& ctx, const RangeImported& message);

// Adds the rows and the sessions, and continues the counters above those of the sender.
void import_state(Context& ctx, const ExportedState& from);
// Erases up to `max` copies in a range that this group does not own, and returns their number.
std::size_t erase_copies(Context& ctx, const KeyRange& names, std::size_t max = ~std::size_t{0});

}  // namespace lock
