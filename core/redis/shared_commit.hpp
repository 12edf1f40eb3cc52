// Runs pipelined commands on one transaction buffer, with the results that they would have one by one.
#pragma once

#include <vector>

#include "core/redis/interpreter.hpp"

namespace redis {

// The limit on the arguments and on the replies of the commands that share a commit.
inline constexpr std::size_t kSharedBytesMax = lock::kTransactionBytesMax / 2;

// Returns the replies of the first commands, and leaves only their changes in the buffer. It stops before a
// command that reaches a limit or that needs the earlier ones to be committed, so it may return no reply.
Array run_together(Interpreter& interpreter, TransactionBuffer& buffer,
                   const std::vector<Arguments>& commands, const Timing& timing);

}  // namespace redis
