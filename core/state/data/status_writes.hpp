// Writes and removes status records, with their revisions and events.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Outcome execute(Context& ctx, const Caller& caller, const SetStatus& request);
Outcome execute(Context& ctx, const Caller& caller, const ClearStatus& request);

// These two check no limit. `session` appears in the event.
Revision write_status(Context& ctx, const SetStatus& request, const base::Bytes& writer, SessionId session);
Revision write_record(Context& ctx, const std::string& name, RecordState record, SessionId session);
void remove_record(Context& ctx, const std::string& name, SessionId session = {},
                   const base::Bytes& who = {});
// Evicts records so that `name` can have a value of that size. Returns false, and evicts none, if it cannot.
bool make_space(Context& ctx, const std::string& name, std::size_t value_bytes);

}  // namespace lock
