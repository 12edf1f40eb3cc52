#include "cli/lockctl/held_work/file_holders.hpp"

#include <algorithm>
#include <iterator>
#include <sys/socket.h>
#include <thread>

#include "cli/lockctl/held_work/process_names.hpp"

namespace lockctl {

// The probe's lock is given up only after the result is recorded. The other thread may otherwise find the
// file locked by a newcomer, and report that as the old lock.
void FileHolders::await_weaker_mode() {
  const FileLockMode before = mode_;
  const auto wanted = before == FileLockMode::exclusive ? FileLockMode::shared : FileLockMode::exclusive;
  // A file server that does not respond says nothing about the lock.
  while (lock_file(config_.probe, wanted, std::nullopt) != 0)
    std::this_thread::sleep_for(std::chrono::seconds(1));
  const bool is_free = lock_file(config_.probe, FileLockMode::exclusive) == 0;
  lower_to(is_free || before == FileLockMode::shared ? FileLockMode::none : FileLockMode::shared);
  unlock_file(config_.probe);
}

bool FileHolders::is_running() {
  if (char byte = 0; ::recv(config_.to_parent, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 1)
    lower_to(FileLockMode::none);
  if (mode_ == FileLockMode::none) return false;
  if (lock_file(config_.probe, FileLockMode::exclusive) == 0) {
    lower_to(FileLockMode::none);
  } else if (mode_ == FileLockMode::exclusive && lock_file(config_.probe, FileLockMode::shared) == 0) {
    lower_to(FileLockMode::shared);
  }
  unlock_file(config_.probe);
  return mode_ != FileLockMode::none;
}

void FileHolders::lower_to(FileLockMode mode) {
  for (auto known = mode_.load(); mode < known && !mode_.compare_exchange_weak(known, mode);) continue;
}

std::vector<pid_t> FileHolders::roots() const {
  std::vector<pid_t> pids;
  for (const auto& taker : config_.takers) {
    if (has_exited(taker) || !accepts(taker.pid)) continue;
    pids.push_back(taker.pid);
    if (taker.pid == config_.parent) std::ranges::copy(cli::children_of(taker.pid), std::back_inserter(pids));
  }
  return pids;
}

std::vector<pid_t> FileHolders::candidates() const {
  return mode_ == FileLockMode::none ? std::vector<pid_t>() : cli::all_processes();
}

bool FileHolders::accepts(pid_t pid) const {
  return mode_ != FileLockMode::none &&
         (has_locked(pid, config_.probe) ||
          (std::ranges::count(config_.takers, pid, &cli::Process::pid) > 0 && is_hidden(pid)));
}

// In a stop, a descendant counts even without the descriptor, and after the file has been unlocked.
bool FileHolders::excludes(pid_t pid) const {
  return is_renewer(pid) || (is_stopping() ? pid == config_.parent : !accepts(pid));
}

void FileHolders::before_signal(pid_t /*pid*/, int /*signal*/) {
  ::send(config_.to_parent, "x", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
}

}  // namespace lockctl
