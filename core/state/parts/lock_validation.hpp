// The conditions that every waiting request, hold and block meets.
#pragma once

#include "core/state/parts/lock_table.hpp"

namespace lock {

// Returns whether `mode` is counted and the name is in use with another limit. `lock` may be null.
bool has_other_limit(const LockState* lock, const Mode& mode);
// Below level 4, a move can leave a job's waiters with a record that expires, and then without one. They may
// still be waiting when the level has risen.
bool allows_waiters_without_record(const Validator& validator);

Invalid validate(const Waiting& request, Validator& validator);
Invalid validate(Token token, const Hold& hold, const SessionTable& sessions, Validator& validator);
Invalid validate(Token token, const Block& block, const LockTable& locks, Validator& validator);

}  // namespace lock
