#include "cli/lockctl/flock/file_holders.hpp"

#include <algorithm>
#include <csignal>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

#include "cli/lockctl/process/kill_tree.hpp"
#include "cli/lockctl/process/process_names.hpp"
#include "net/os/clock.hpp"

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

void FileHolders::probe() {
  if (char byte = 0; ::recv(config_.to_parent, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 1)
    lower_to(FileLockMode::none);
  if (mode_ == FileLockMode::none) return;
  if (lock_file(config_.probe, FileLockMode::exclusive) == 0) {
    lower_to(FileLockMode::none);
  } else if (mode_ == FileLockMode::exclusive && lock_file(config_.probe, FileLockMode::shared) == 0) {
    lower_to(FileLockMode::shared);
  }
  unlock_file(config_.probe);
}

void FileHolders::lower_to(FileLockMode mode) {
  for (auto known = mode_.load(); mode < known && !mode_.compare_exchange_weak(known, mode);) continue;
}

std::vector<cli::Process> FileHolders::find_holders() const {
  if (mode_ == FileLockMode::none) return {};
  auto holders = find_lockers(config_.probe);
  std::ranges::copy_if(config_.takers, std::back_inserter(holders),
                       [](const cli::Process& one) { return is_hidden(one.pid) && !has_exited(one); });
  return holders;
}

base::Duration FileHolders::scan() {
  probe();
  // Nothing is polled. The renewer's other thread waits for the end, and the watchdog for a deadline.
  if (!is_stopping_) return std::chrono::hours(1);
  const auto begun = net::now();
  std::erase_if(stopping_, [](const auto& known) { return has_exited(known.second); });
  auto roots = find_holders();
  for (const auto& [pid, process] : stopping_) {
    if (!stopping_.contains(process.parent)) roots.push_back(process);
  }
  for (const auto& root : roots) {
    auto tree = cli::descendants_of(root.pid);
    tree.push_back(root);
    for (const auto& process : tree) {
      if (process.pid != config_.parent && !is_renewer(process.pid))
        stopping_.insert_or_assign(process.pid, process);
    }
  }
  return std::max(kStoppingScanPeriod, 2 * (net::now() - begun));
}

std::vector<cli::Process> FileHolders::work() const {
  auto processes = find_holders();
  std::erase_if(processes, [](const cli::Process& process) { return is_renewer(process.pid); });
  for (const auto& [pid, process] : stopping_) processes.push_back(process);
  std::ranges::sort(processes, is_older);
  return processes;
}

// A script is signaled before its command, so that it does not continue with the next one.
void FileHolders::signal_all(int signal) {
  std::vector<cli::Process> processes;
  processes.reserve(stopping_.size());
  for (const auto& [pid, process] : stopping_) processes.push_back(process);
  std::ranges::sort(processes, is_older);
  if (!processes.empty()) ::send(config_.to_parent, "x", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
  for (const auto& process : processes) {
    const auto result = cli::send_signal(process, signal);
    if (result == cli::Signalled::yes) continue_for(signal, process);
    if (result == cli::Signalled::not_permitted && unstoppable_.insert(process.pid).second)
      config_.on_unstoppable(*this, process);
  }
}

void FileHolders::terminate() {
  begin_stop();
  scan();
  signal_all(SIGTERM);
}

// A scan of many processes takes longer than the margin of the lease, so the known ones are killed first.
void FileHolders::kill() {
  begin_stop();
  signal_all(SIGKILL);
  scan();
  signal_all(SIGKILL);
}

}  // namespace lockctl
