// FLUSHDB and FLUSHALL. They erase keys in as many transactions as it takes, so they are not atomic.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/redis/command_calls.hpp"
#include "core/redis/commands/transaction_buffer.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

// The key ranges of the database with this prefix.
std::vector<lock::KeyRange> ranges_of_database(const std::string& database_prefix);

// Erases all keys of the ranges. Calls `done` once, unless `driver` is destroyed first.
void erase_ranges(const std::shared_ptr<CommandCalls>& calls, std::vector<lock::KeyRange> ranges,
                  const std::function<void(const Reply&)>& done);

// Returns the error if FLUSHDB or FLUSHALL has an invalid argument.
std::optional<Reply> check_flush(const Arguments& args);
// Runs FLUSHDB or FLUSHALL as a part of a transaction, and so within its limits.
Reply flush_buffer(TransactionBuffer& buffer, const Arguments& args);

}  // namespace redis
