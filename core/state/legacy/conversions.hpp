// Converts the state of an earlier feature level when the level rises.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock::legacy {

// Sets the level, and converts the state as the old and the new rules require.
void raise_level(Context& ctx, base::Level level);

}  // namespace lock::legacy
