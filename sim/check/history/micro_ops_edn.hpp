// The steps of a transaction in Jepsen's own histories: [[:r 1 nil] [:w 2 3]].
#pragma once

#include "core/base/result.hpp"
#include "sim/check/history/edn.hpp"
#include "sim/check/history/micro_ops.hpp"

namespace check {

// `has_happened`: what its reads found is known; when it is called they have nil.
base::Result<MicroOps> read_micro_ops(const Edn& value, bool has_happened);

}  // namespace check
