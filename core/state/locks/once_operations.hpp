// Once and FinishOnce: a lock and a record of the same name, changed together.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns nullopt if the request waits.
std::optional<Outcome> execute(Context& ctx, const Caller& caller, const Once& request);
Outcome execute(Context& ctx, const Caller& caller, const FinishOnce& request);

}  // namespace lock
