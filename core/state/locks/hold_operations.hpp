// The operations on an existing hold.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Outcome execute(Context& ctx, const Caller& caller, const Release& request);
Outcome execute(Context& ctx, const Caller& caller, const Leave& request);
Outcome execute(Context& ctx, const Caller& caller, const Downgrade& request);
Outcome execute(Context& ctx, const Caller& caller, const Break& request);
Outcome execute(Context& ctx, const Caller& caller, const Renew& request);

}  // namespace lock
