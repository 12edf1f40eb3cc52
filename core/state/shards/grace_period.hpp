// Ends the grace period that follows a restore or a recovery. Every group keeps its own.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Ends it in this group. The caller must call grant_freed() afterwards.
void end_grace_period(Context& ctx);

// Ends it early. The reply waits until all other groups have received GracePeriodEnded.
Reply apply(Context& ctx, const EndGracePeriod& request);
void receive(Context& ctx, const GracePeriodEnded& message);

}  // namespace lock
