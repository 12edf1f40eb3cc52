// Executes each numbered request of a session at most once; a retry gets the first reply.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Reply apply(Context& ctx, const Sequenced& request);

// Returns true if the request is queued, and its client loses no job result by a withdrawal.
bool is_withdrawable(const State& state, const WithdrawWaiter& request);
Reply apply(Context& ctx, const WithdrawWaiter& request);

}  // namespace lock
