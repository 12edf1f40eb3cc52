// Allows for the holds, records, jobs and keys that a cluster had before its history began.
#pragma once

#include "sim/check/history/history.hpp"

namespace check {

// Removes or weakens the results that such state could explain. A result that comes after the history itself
// has replaced that state stays as it is, so a violation of the new history is one of the original.
History allowing_earlier_state(const History& history);

}  // namespace check
