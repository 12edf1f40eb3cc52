// Decides whether a call needs the Router. It does only if this server knows of several groups, or if the
// request or a reply refers to a group other than the first: this server's copy of the map may lag.
#pragma once

#include "core/host/replicas/local_groups.hpp"

namespace host {

bool needs_router(const LocalGroups& groups, const lock::Request& request);
bool needs_router(const LocalGroups& groups, const lock::Reply& reply);

// Returns true if the request names a session of a group that this server has never known.
bool has_session_of_unknown_group(const LocalGroups& groups, const lock::Request& request);
// Returns true for the requests of an operator that move names or the leadership of another group.
bool is_group_operation(const lock::Request& request);
// Returns the session of a command, or the parent of a session that it opens, or 0.
lock::SessionId session_in(const lock::Request& request);

// These return null if the request is of another kind.
inline const lock::Sequenced* sequenced_in(const lock::Request& request) {
  return lock::command_in<lock::Sequenced>(request);
}
inline const lock::Watch* watch_in(const lock::Request& request) {
  return lock::query_in<lock::Watch>(request);
}

}  // namespace host
