// The kernel's flock(2) lock on an open file description.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>

#include "core/holder/verbs/options.hpp"

namespace lockctl {

using holder::FileLockMode;

// Returns 0, EWOULDBLOCK if the lock is still taken after `wait`, or another errno. Without `wait` there is
// no limit. A positive `wait` uses SIGALRM, so it requires a process with one thread.
int lock_file(int descriptor, FileLockMode mode, std::optional<base::Duration> wait = base::Duration(0));
void unlock_file(int descriptor);

struct HeldFileLock {
  FileLockMode mode = FileLockMode::none;
  std::string file;  // the device and the inode, as the kernel shows them for every lock of the file
};
// Returns the lock of the description that the process has open as `descriptor`.
HeldFileLock lock_of(pid_t process, int descriptor);

// Opens another description of the same file, even if it has been deleted. It is closed on exec. Returns -1
// and sets errno on failure.
int open_again(int descriptor, int access);

// Returns the resolved path, or an empty one for a pipe or a socket.
std::string path_of(int descriptor);

}  // namespace lockctl
