// Checks that status records and the outcomes of jobs do expire.
//
// Their lifetimes are measured on the log clock, which stands still during elections and outages. The times
// of a history therefore prove nothing by themselves: the check needs evidence that the log clock has
// advanced.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "sim/check/search/verdict.hpp"

namespace check {

// Returns a lower limit, in milliseconds, on how far the log clock has advanced from the last entry that was
// committed by `from` to the last one that was committed before `until`.
using ElapsedLogTime = std::function<std::uint64_t(std::int64_t from, std::int64_t until)>;

// Derives the limit from the records, outcomes and leases that did expire. Requires that all names are in one
// Raft group, because each group has its own clock. The history must outlive the result.
ElapsedLogTime elapsed_by_expiries(const History& history);

std::optional<NotLinearizable> check_expiry(const History& history, const ElapsedLogTime& elapsed);

}  // namespace check
