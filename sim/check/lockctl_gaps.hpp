// Adds to a history what older versions of `lockctl --history` do not record.
#pragma once

#include "sim/check/history/history.hpp"

namespace check {

// Each addition explains one reply and lasts only as long as its request.
History with_lockctl_gaps_filled(const History& history);

}  // namespace check
