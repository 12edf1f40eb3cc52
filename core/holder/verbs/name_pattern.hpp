// Resolves the pattern of --any.
#pragma once

#include "core/holder/verbs/process.hpp"

namespace holder {

// Sets the names of `options` to those that match its pattern and have a record that `once` did not write.
// Returns nullopt, or the result of a request that cannot be sent. Requires a connection.
Task<std::optional<Acquired>> resolve_pattern(Process& process, const Settings& settings,
                                              LockOptions& options);

}  // namespace holder
