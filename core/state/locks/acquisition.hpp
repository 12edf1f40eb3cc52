// The Acquire operation.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

std::optional<Refused> refuse_malformed(const Acquire& request, const Limits& limits);
// Returns nullopt if the request waits.
std::optional<Outcome> execute(Context& ctx, const Caller& caller, const Acquire& request);

}  // namespace lock
