#include "cli/lockctl/held_work/work.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <iterator>
#include <sched.h>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/held_work/process_probe.hpp"

namespace lockctl {
namespace {

// Most work ends at a signal, and then needs no search beside it.
constexpr int kScansBeforeSearch = 3;
// A search beside living members must not delay their SIGKILL.
constexpr std::size_t kTestsPerScan = 128;
constexpr int kListingsMax = 4;

void append_pids(std::vector<pid_t>& pids, const std::vector<pid_t>& more) {
  pids.insert(pids.end(), more.begin(), more.end());
}

}  // namespace

void continue_for(int signal, const cli::Process& process) {
  const bool ends = signal == SIGTERM || signal == SIGHUP || signal == SIGINT || signal == SIGQUIT;
  if (ends && process.state == 'T') cli::send_signal(process, SIGCONT);
}

void signal_and_continue(const cli::Process& process, int signal) {
  if (cli::send_signal(process, signal) == cli::Signalled::yes) continue_for(signal, process);
}

const ProcessTable& ProcessTable::of_machine() {
  static const ProcessTable table;
  return table;
}

// The mount option hidepid hides the processes of other users from /proc, but not their sessions.
std::optional<cli::Process> ProcessTable::find(pid_t pid) const {
  if (const auto process = cli::find_process(pid)) return process->alive() ? process : std::nullopt;
  if (::kill(pid, 0) == 0 || errno != EPERM) return std::nullopt;
  return cli::Process{.pid = pid, .session = ::getsid(pid)};
}

std::vector<pid_t> ProcessTable::children_of(pid_t pid, cli::Threads threads) const {
  return cli::children_of(pid, threads);
}

void ProcessTable::terminate(const cli::Process& process) const {
  signal_and_continue(process, SIGTERM);
}

bool ProcessTable::has_yet_to_take_sigterm(pid_t pid) const {
  return has_yet_to_take(pid, SIGTERM);
}

// A killed process must be scheduled once more to exit. If raising its priority is not permitted, it waits
// for its turn.
cli::Signalled ProcessTable::kill(pid_t pid) const {
  if (::kill(pid, SIGKILL) != 0) return errno == EPERM ? cli::Signalled::not_permitted : cli::Signalled::gone;
  const sched_param lowest{1};
  ::sched_setscheduler(pid, SCHED_RR, &lowest);
  return cli::Signalled::yes;
}

bool ProcessTable::keeps_a_lock(pid_t pid) const {
  const auto name = command_name_of(pid);
  return name == kLockctlName || name == kGuardName || name == kRenewerName || name == kRenewerWatchdogName;
}

std::vector<cli::Process> Work::members_by_age() const {
  std::vector<cli::Process> processes;
  processes.reserve(members_.size());
  for (const auto& [pid, process] : members_) processes.push_back(process);
  std::ranges::sort(processes, is_older);
  return processes;
}

std::size_t Work::count_killed() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(counting_, [&](const auto& one) { return killed_.contains(one.pid); }));
}

void Work::follow(std::vector<pid_t> open) {
  for (std::set<pid_t> seen; !open.empty();) {
    const pid_t pid = open.back();
    open.pop_back();
    if (!seen.insert(pid).second) continue;
    if (const auto process = excludes(pid) ? std::nullopt : table_->find(pid)) {
      members_[pid] = *process;
      append_pids(open, table_->children_of(pid, cli::Threads::all));
    } else {
      members_.erase(pid);
    }
  }
  const auto idle = is_stopping_ ? std::set<pid_t>() : find_idle();
  counting_ = members_by_age();
  std::erase_if(counting_, [&](const cli::Process& one) {
    return idle.contains(one.pid) || (is_daemon(one) && (!is_stopping_ || refused_.contains(one.pid)));
  });
}

void Work::follow_known() {
  auto known = roots();
  std::erase_if(members_, [&](const auto& member) {
    const auto now = table_->find(member.first);
    if (now && is_same_process(*now, member.second)) return known.push_back(member.first), false;
    for (auto* pids : {&terminated_, &killed_, &refused_}) pids->erase(member.first);
    return true;
  });
  follow(std::move(known));
}

void Work::list_candidates() {
  auto pids = candidates();
  std::ranges::copy_if(pids, std::back_inserter(untested_),
                       [&](pid_t pid) { return !std::ranges::binary_search(listed_, pid); });
  std::ranges::sort(pids);
  listed_ = std::move(pids);
}

void Work::test_candidates(std::size_t count) {
  std::vector<pid_t> found;
  for (; count > 0 && !untested_.empty(); --count, untested_.pop_back()) {
    if (const pid_t pid = untested_.back(); !members_.contains(pid) && accepts(pid)) found.push_back(pid);
  }
  if (!found.empty()) follow(std::move(found));
}

// A process that forks and exits before its test leaves an orphan, which only the next list has. A busy
// machine always has new candidates, so only those that have exited call for a third list. Outside a stop,
// the last search may be so old that its pids have been reused.
void Work::search_all() {
  if (!is_stopping_) listed_.clear();
  is_complete_ = false;
  for (int listing = 0; listing < kListingsMax && !is_complete_; ++listing) {
    list_candidates();
    const auto fresh = untested_;
    test_candidates(fresh.size());
    is_complete_ = std::ranges::all_of(fresh, [&](pid_t pid) { return listing > 0 && table_->find(pid); });
  }
}

void Work::search_some() {
  if (is_starved_) return;
  if (counting_.empty() && untested_.empty() && scans_until_search_ == 0)
    scans_until_search_ = kScansBeforeSearch;
  if (scans_until_search_ > 0 && --scans_until_search_ == 0) list_candidates();
  test_candidates(kTestsPerScan);
}

// Linux may give each session an equal share of the processor. Unless they step back, the sessions of many
// renewers then keep the one session of their scripts from exiting. Once SIGKILL is due, no search can wait.
void Work::track() {
  is_running_ = is_running();
  is_running_ && !is_stopping_ ? counting_.clear() : follow_known();
  is_starved_ = is_stopping_ && !has_killed_ && std::ranges::any_of(counting_, [&](const cli::Process& one) {
                  return table_->has_yet_to_take_sigterm(one.pid);
                });
}

void Work::refresh(bool terminates) {
  track();
  if (is_running_ && !is_stopping_) return;
  if (terminates) send_terms();
  if (!is_running_ && counting_.empty()) {
    search_all();
  } else if (is_stopping_) {
    search_some();
  }
  if (terminates) send_terms();
  is_over_ = !is_running_ && counting_.empty() && is_complete_;
}

const std::vector<cli::Process>& Work::list_now() {
  follow_known();
  if (counting_.empty()) search_all();
  return counting_;
}

// Scans take at most about a tenth of a processor.
base::Duration Work::next_pause() {
  constexpr base::Duration kLongest = std::chrono::milliseconds(200),
                           kPerMember = std::chrono::microseconds(500);
  if (is_running_ && !is_stopping_) return pause_while_running();
  if (is_starved_) return pause_ = std::min(4 * pause_, kStuckAfter);
  pause_ = untested_.empty() ? std::min(pause_ + pause_ / 8, kLongest) : kShortestPause;
  return std::max(pause_, static_cast<base::Duration::rep>(members_.size()) * kPerMember);
}

// The members of an earlier look may have left the work since.
void Work::begin_stop() {
  if (is_stopping_) return;
  if (!members_.empty()) follow_known();
  is_stopping_ = true;
  listed_.clear();
  scans_until_search_ = kScansBeforeSearch;
  pause_ = kShortestPause;
}

// A script is signaled before its command, so that it does not continue with the next one. What it starts
// afterwards is its cleanup.
void Work::send_terms() {
  std::set<pid_t> spared;
  for (const auto& process : members_by_age()) {
    if (terminated_.contains(process.pid) || spared.contains(process.parent)) {
      spared.insert(process.pid);
      continue;
    }
    terminated_.insert(process.pid);
    before_signal(process.pid, SIGTERM);
    table_->terminate(process);
  }
}

// The children of a process's first thread are read in a few microseconds.
bool Work::kill() {
  begin_stop();
  if (!std::exchange(has_killed_, true)) scans_until_search_ = kScansBeforeSearch, pause_ = kShortestPause;
  if (sweep(cli::Threads::first) || sweep(cli::Threads::all)) return true;
  scan();
  return !counting_.empty() && sweep(cli::Threads::all);
}

// A process with SIGKILL pending cannot fork, so its children are listed after it is killed. A step takes a
// fraction of a fork(2), so that neither a chain nor thousands of concurrent forks outrun it. Unless orphans
// are adopted, the children are also listed before, while they can still be found.
bool Work::sweep(cli::Threads threads) {
  auto batch = roots();
  for (const auto& member : adopts_orphans() ? std::vector<cli::Process>() : members_by_age()) {
    if (const auto now = table_->find(member.pid); now && is_same_process(*now, member))
      batch.push_back(member.pid);
  }
  bool has_reached_new = false;
  std::set<pid_t> seen;
  std::vector<pid_t> keepers;
  for (std::vector<pid_t> parents;; parents.pop_back()) {
    for (std::size_t i = 0; i < batch.size(); ++i) {
      const pid_t pid = batch[i];
      if (!seen.insert(pid).second || excludes(pid)) continue;
      if (const auto process = adopts_orphans() ? std::nullopt : table_->find(pid)) {
        members_[pid] = *process;
        append_pids(batch, table_->children_of(pid, cli::Threads::all));
      }
      if (table_->keeps_a_lock(pid)) {
        keepers.push_back(pid);
      } else {
        has_reached_new |= send_kill(pid);
      }
      parents.push_back(pid);
    }
    if (parents.empty()) break;
    batch = table_->children_of(parents.back(), threads);
  }
  return kill_keepers(keepers) || has_reached_new;
}

bool Work::send_kill(pid_t pid) {
  before_signal(pid, SIGKILL);
  const auto result = table_->kill(pid);
  if (result == cli::Signalled::not_permitted) refused_.insert(pid);
  return result == cli::Signalled::yes && killed_.insert(pid).second;
}

// A nested lockctl must keep its own lock for a process that cannot be stopped.
bool Work::kill_keepers(const std::vector<pid_t>& keepers) {
  const auto still_works = [&](pid_t pid) {
    const auto process = table_->find(pid);
    return process && !is_daemon(*process);
  };
  if (keepers.empty() || std::ranges::any_of(refused_, still_works)) return false;
  return std::ranges::count_if(keepers, [&](pid_t pid) { return send_kill(pid); }) > 0;
}

}  // namespace lockctl
