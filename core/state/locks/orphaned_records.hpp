// From level 4, a status record does not stay `running` after its writer has died or failed. Such a record is
// orphaned, and becomes `lost` as soon as no waiter has taken the lock over or may still do so.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// The hold has lost the name, and its work has not succeeded. The name must be added to Context::freed.
void orphan_record(Context& ctx, const std::string& name, Token token);
// Call this after the waiters of a freed name have been served.
void settle_orphaned_record(Context& ctx, const std::string& name);

}  // namespace lock
