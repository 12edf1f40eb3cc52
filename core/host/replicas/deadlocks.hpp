// Finds deadlocks that span groups. A group refuses only a deadlock among its own names. The leaders report
// the remaining waits to one server, which moves the names of a cycle into one group.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/host/ports/tuning.hpp"
#include "core/state/machine.hpp"
#include "core/wire/peer/report.hpp"

namespace host {

using Waiters = std::set<std::pair<lock::SessionId, lock::Sequence>>;

// Returns the waits of the waiters that are also in `before`, because most waits end soon. It replaces
// `before` with the current waiters.
wire::Waits waits_in(const lock::Machine& machine, Waiters& before,
                     std::size_t waits_max = Tuning{}.reported_waits);
// Takes the waits from the parts in turns, so that a busy group or server cannot use up the limit of all.
wire::Waits merge_waits(const std::vector<const wire::Waits*>& parts,
                        std::size_t waits_max = Tuning{}.reported_waits);

// Returns the names of each deadlock, sorted. Once they are in one group, that group decides.
std::vector<std::vector<std::string>> find_deadlocks(const wire::Waits& all);

}  // namespace host
