// Executes each numbered request of a session at most once; a retry gets the first reply.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Reply apply(Context& ctx, const Sequenced& request);
Reply apply(Context& ctx, const WithdrawWaiter& request);

}  // namespace lock
