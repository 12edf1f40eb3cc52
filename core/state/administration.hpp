// The commands that concern the whole cluster: limits, access rules, full disks, the clock and recovery.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Reply apply(Context& ctx, const Configure& request);
Reply apply(Context& ctx, const ChangePolicy& request);
Reply apply(Context& ctx, const CountQuotas& command);
Reply apply(Context& ctx, const FullDisks& command);
Reply apply(Context& ctx, const SetWallClock& command);
// After a forced recovery, new tokens start above those of the lost cluster, and a grace period begins.
Reply apply(Context& ctx, const Recover& request);

}  // namespace lock
