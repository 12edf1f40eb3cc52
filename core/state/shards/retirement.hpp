// Removes all groups but the first, once that owns all names. In ascending order, each group hands its
// sessions, counters and audit trail to the first group, which then takes it out of the map.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns the text of the audit entry, or an empty text if there is none.
Checked<std::string> change_map(Context& ctx, const RemoveGroups& request);
void receive(Context& ctx, const RetireGroup& message);
// Hands the next batch over, if that is due.
Reply continue_retirement(Context& ctx);
void receive(Context& ctx, const GroupRetired& message);
// Returns the reply of a retired group to any command but those that carry its messages.
Reply redirect_to_first(Context& ctx);

}  // namespace lock
