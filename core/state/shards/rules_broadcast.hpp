// Copies the limits and the access rules from the first group to the others.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Requires a placement.
std::shared_ptr<const GroupMessage> rules_message(const State& state);
// Does nothing unless this is the first of several groups.
// `may_replace` is false if the newest message with rules may be in transit although it is not the first.
void broadcast_rules(Context& ctx, bool may_replace = true);
void receive(Context& ctx, const RulesChanged& message);

}  // namespace lock
