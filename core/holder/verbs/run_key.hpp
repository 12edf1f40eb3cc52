// `lockctl run --redis-key`: the lock is a key, as with `SET KEY … NX` in Redis.
#pragma once

#include "core/holder/verbs/process.hpp"

namespace holder {

// Holds the key `requested.lock.name` while the command runs. Reports every failure, and returns the exit
// code.
Task<int> run_with_key(Process& process, const Settings& settings, const LockedCommand& requested);

}  // namespace holder
