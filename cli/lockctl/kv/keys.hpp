// What the verbs for keys have in common.
#pragma once

#include <functional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/transaction.hpp"

namespace lockctl {

// As the servers take it, below the namespace. Throws UsageError.
std::string read_key(const std::string& key, const Global& global);

// Asks for the transaction and prints nothing of a conflict: `committed` and `conflict` answer the exit code.
int transact(const Global& global, const std::string& doing, lock::Transaction transaction,
             const std::function<int(const lock::Committed&)>& committed,
             const std::function<int(const lock::Conflict&)>& conflict);

}  // namespace lockctl
