// Reads the steps of a transaction from a Jepsen history: [[:r 1 nil] [:w 2 3]].
#pragma once

#include "core/base/result.hpp"
#include "sim/check/history/edn.hpp"
#include "sim/check/history/micro_ops.hpp"

namespace check {

// `has_happened` means that the results of the reads are known. In an invocation they are nil.
base::Result<MicroOps> read_micro_ops(const Edn& value, bool has_happened);

}  // namespace check
