// The kernel's flock(2) lock on an open file description.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "cli/common/process.hpp"
#include "core/holder/verbs/options.hpp"

namespace lockctl {

using holder::FileLockMode;

// Returns 0, EWOULDBLOCK if the lock is still taken after `wait`, or another errno. Without `wait` there is
// no limit. A positive `wait` uses SIGALRM, so it requires a process with one thread.
int lock_file(int descriptor, FileLockMode mode, std::optional<base::Duration> wait = base::Duration(0));
void unlock_file(int descriptor);

// Returns the lock of the description that the process has open as `descriptor`.
FileLockMode lock_of(pid_t process, int descriptor);
// Returns true if the process has the file of `own` open as `descriptor`.
bool has_same_file(pid_t process, int descriptor, int own);
// Looks for a locked description of the file that this process has open as `file`. It misses descriptors that
// are hidden.
bool has_locked(pid_t process, int file);

// Opens another description of the same file, even if it has been deleted. It is closed on exec. Returns -1
// and sets errno on failure.
int open_again(int descriptor, int access);

// Returns the resolved path, or an empty one for a pipe or a socket.
std::string path_of(int descriptor);

}  // namespace lockctl
