// Applies the messages of other groups exactly once and in order.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Reply apply(Context& ctx, const ReceiveMessages& request);
Reply apply(Context& ctx, const AcknowledgeMessages& request);

}  // namespace lock
