// The replies to status and list queries. Ages and remaining times count from `now`.
#pragma once

#include "core/state/parts/state.hpp"

namespace lock {

NameView view_name(const State& state, const std::string& name, LogTime now);
// Extends the view's list of waiters to at most `count`.
void list_waiters(const State& state, NameView& view, std::size_t count);
// If `waiter` waits for the name, shows the name that keeps it waiting and its position there.
NameView view_for_waiter(const State& state, const std::string& name, SessionId waiter, LogTime now);
// `visible` holds patterns as Policy::seen_by returns them.
Listing list_names(const State& state, const List& query, const std::vector<std::string>& visible,
                   LogTime now);
// Removes the other names of each hold, and the name of a pool, unless they are visible.
void redact(NameView& row, const std::vector<std::string>& visible);

}  // namespace lock
