// The Acquire operation.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns false if the request can be decided although other groups own some of its names: it is malformed,
// or it is for a pool whose first free names are here.
bool needs_all_names(const Context& ctx, const Caller& caller, const Acquire& request);
// Returns nullopt if the request waits.
std::optional<Outcome> execute(Context& ctx, const Caller& caller, const Acquire& request);

}  // namespace lock
