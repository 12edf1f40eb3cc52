// Adds to a history what requests for pools with members may have done to names that they do not mention.
#pragma once

#include "sim/check/history/history.hpp"

namespace check {

// Any name can be a member. So such a request may have waited for any name, and one with an unknown outcome
// may hold any. `stale_reads` are further replies that such a hold must explain.
History with_member_gaps_filled(const History& history, const History& stale_reads = {});

}  // namespace check
