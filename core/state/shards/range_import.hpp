// Imports names, with all their state, and sessions from another group.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

void receive(Context& ctx, const RangeExported& message);
// Updates the directory of the first group.
void receive(Context& ctx, const RangeImported& message);

}  // namespace lock
