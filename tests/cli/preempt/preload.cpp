// A library for LD_PRELOAD that delays a process as a busy scheduler can: a thread other than the first
// before it unlocks a file, and the process before it exits.
#include <chrono>
#include <sys/file.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>

extern "C" int flock(int descriptor, int operation) noexcept {
  if (operation == LOCK_UN && ::gettid() != ::getpid()) std::this_thread::sleep_for(std::chrono::seconds(1));
  return static_cast<int>(::syscall(SYS_flock, descriptor, operation));
}

extern "C" void _exit(int status) {
  std::this_thread::sleep_for(std::chrono::milliseconds(50));
  for (;;) ::syscall(SYS_exit_group, status);
}
