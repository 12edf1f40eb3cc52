// Transactions on keys, and the removal of keys with their events and audit entries.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// The transaction is well-formed.
Outcome execute(Context& ctx, const Caller& caller, const Transaction& request);
void remove_key(Context& ctx, const std::string& key, KeyErased::Reason reason, SessionId session = {},
                const base::Bytes& who = {}, std::string events = {});

}  // namespace lock
