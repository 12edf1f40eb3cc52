// The removal of a group before Rules::retires_in_batches, in which one entry visits every session.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock::legacy {

// Sends all sessions and audit entries to the first group. Each message begins as a copy of `empty`.
void hand_over_at_once(Context& ctx, const GroupRetired& empty);
void drop_registrations_at(Context& ctx, GroupId group);

}  // namespace lock::legacy
