// Lets the lease renewer of `acquire --while-pid` tell the script's own `lockctl release` from a loss of the
// lock. The releasing process stays connected to the renewer for as long as its request is pending.
#pragma once

#include <sys/types.h>
#include <vector>

#include "core/api/types.hpp"

namespace lockctl {

// Returns a listening socket, or -1. Releases count as the script's own if they come from below `watched`, or
// from below the process that started both `watched` and this one.
int listen_for_releases(pid_t watched, lock::Token token);
// Any user may connect, and could otherwise suppress the report of a loss.
bool is_trusted_releaser(int connection, pid_t watched);

// Returns true if the hold with this token lasts as long as a script that this process runs in.
bool is_renewed_for_ancestor(lock::Token token);

// Announces a release to the renewers of this process's scripts for as long as it exists.
class OwnRelease {
 public:
  explicit OwnRelease(lock::Token token);
  OwnRelease(const OwnRelease&) = delete;
  OwnRelease& operator=(const OwnRelease&) = delete;
  ~OwnRelease();

 private:
  std::vector<int> connections_;
};

}  // namespace lockctl
