// Applies the messages of other groups exactly once and in order, and what servers report about other groups.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Reply apply(Context& ctx, const ReceiveMessages& request);
Reply apply(Context& ctx, const AcknowledgeMessages& request);
Reply apply(Context& ctx, const RaiseAuditFloor& request);
Reply apply(Context& ctx, const SetUsageElsewhere& request);

}  // namespace lock
