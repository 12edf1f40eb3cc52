// A hold that outlives its session, as `lockctl acquire` takes it.
#pragma once

#include <functional>

#include "core/holder/confirmation.hpp"

namespace holder {

// Releases only the entry of this grant, and closes the session if a server replies. `done` learns whether
// the entry is gone. Work that `has_failed` may have been canceled, so the lock delay follows.
void release_entry(client::Driver& driver, const Grant& grant, Duration within,
                   std::function<void(bool is_gone)> done, bool has_failed = false,
                   std::optional<lock::EndedEntry> record = {});

}  // namespace holder
