// The first group records each requested move in the map, and has the groups that own its names carry it out
// in turn (transfers.hpp). All progress is replicated state, so a move continues after any crash.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// These return the text of the audit entry, or an empty text if there is none.
Checked<std::string> change_map(Context& ctx, const StartMove& whole);
Checked<std::string> change_map(Context& ctx, const AbortMove& request);

void receive(Context& ctx, const MoveEnded& message);

}  // namespace lock
