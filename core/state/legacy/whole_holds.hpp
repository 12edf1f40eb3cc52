// Release and Downgrade before Rules::nests_by_entries: any client that knows the token acts on the hold with
// all its entries.
#pragma once

#include <optional>

#include "core/state/parts/context.hpp"

namespace lock::legacy {

// Returns nullopt, and changes nothing, for any other operation and for one that is refused at every level.
std::optional<Outcome> execute_on_whole_hold(Context& ctx, const Caller& caller, const Operation& operation);

}  // namespace lock::legacy
