#include "cli/lockctl/script/watched_script.hpp"

#include <algorithm>
#include <csignal>
#include <ctime>
#include <poll.h>
#include <set>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/process/kill_tree.hpp"
#include "cli/lockctl/process/process_probe.hpp"
#include "cli/lockctl/script/group_signals.hpp"
#include "cli/lockctl/script/script_mark.hpp"

namespace lockctl {
namespace {

// From Linux 6.15, PIDFD_GET_INFO reports the wait status of a process that has been reaped.
std::optional<int> status_of_reaped(int pidfd) {
  struct Info {
    std::uint64_t mask;
    std::uint64_t cgroup;
    std::uint32_t ids[11];
    std::int32_t status;
  };
  constexpr std::uint64_t kExitInfo = 1 << 3;
  Info info{kExitInfo, 0, {}, 0};
  if (::ioctl(pidfd, _IOWR(0xFF, 11, Info), &info) != 0 || (info.mask & kExitInfo) == 0) return std::nullopt;
  return info.status;
}

// Returns nullopt if the process is gone. The id is what clock_getcpuclockid(3) returns, which would cost a
// further system call.
std::optional<std::chrono::nanoseconds> processor_time_of(pid_t pid) {
  constexpr unsigned kScheduledTime = 2;
  timespec time{};
  const auto clock = static_cast<clockid_t>(~static_cast<unsigned>(pid) << 3 | kScheduledTime);
  if (::clock_gettime(clock, &time) != 0) return std::nullopt;
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

}  // namespace

std::optional<WatchedScript> WatchedScript::open(pid_t pid) {
  const int descriptor = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
  if (descriptor < 0) return std::nullopt;
  return WatchedScript(cli::find_process(pid).value_or(cli::Process{.pid = pid}), descriptor);
}

WatchedScript::WatchedScript(cli::Process script, int descriptor)
    : script_(script),
      descriptor_(descriptor),
      own_lineage_(lineage_of(::getpid())),
      scanned_at_(ticks_since_boot()),
      foreground_(script) {}

bool WatchedScript::may_be_signaled() const {
  return ::syscall(SYS_pidfd_send_signal, descriptor_, 0, nullptr, 0) == 0 || errno != EPERM;
}

bool WatchedScript::has_exited() const {
  pollfd exited{descriptor_, POLLIN, 0};
  return ::poll(&exited, 1, 0) > 0;
}

void WatchedScript::mark() {
  add_mark(script_.pid, script_);
  scan();
  for (const auto& process : work()) add_mark(process.pid, script_);
}

// A reaper below the script, or elsewhere in the tree, does not get the script's orphans.
void WatchedScript::set_reaper(pid_t pid) {
  const auto lineage = lineage_of(script_.pid);
  if (pid != script_.pid && std::ranges::count(lineage, pid, &cli::Process::pid) > 0) reaper_ = pid;
}

base::Duration WatchedScript::scan() {
  // This limits the scans to 2% of a processor, or to 10% while they decide when the lock is released.
  const auto begun = std::clock();
  update();
  const std::chrono::microseconds took(std::clock() - begun);
  if (is_stopping_ || state_ == State::killed)
    return std::max<base::Duration>(kStoppingScanPeriod, 10 * took);
  return std::max<base::Duration>(kScanPeriod, 50 * took);
}

// A process cannot fork, exit or begin another wait without using a processor. The times are read before the
// walk, so whatever happens during it causes another one.
bool WatchedScript::has_been_idle() {
  std::vector times{processor_time_of(script_.pid)};
  for (const auto& [pid, member] : members_) times.push_back(processor_time_of(pid));
  const bool are_known = std::ranges::all_of(times, [](const auto& time) { return time.has_value(); });
  return std::exchange(processor_times_, times) == times && are_known;
}

void WatchedScript::note_group_signal() {
  if (!signaled_at_ && has_witnessed_signal(witness_)) signaled_at_ = ticks_since_boot();
}

// Deaths are looked for after the walk, because a process that has died lists no children.
void WatchedScript::update() {
  if (state_ == State::exited) return;
  const auto previous_scan = std::exchange(scanned_at_, ticks_since_boot());
  const bool was_running = state_ == State::running;
  if (was_running && !is_stopping_ && has_been_idle()) return note_group_signal();
  if (was_running) foreground_.look();
  constexpr int kRoundsMax = 8;
  for (int round = 0; round < kRoundsMax; ++round) {
    add_descendants();
    const bool has_died = state_ == State::running && has_exited();
    if (has_died) state_ = State::killed;
    const bool any_ended = remove_ended();
    if (!has_died && !(any_ended && (is_stopping_ || state_ == State::killed))) break;
    if (has_died) {
      for (auto& [pid, member] : members_) member.is_survivor = true;
    }
    add_orphans(has_died ? std::optional(previous_scan) : std::nullopt);
  }
  if (!is_stopping_) remove_daemons();
  if (was_running) note_group_signal();
  if (was_running && state_ == State::killed) state_ = judge_exit();
}

void WatchedScript::add_descendants() {
  std::vector<pid_t> open;
  open.reserve(members_.size());
  for (const auto& [pid, member] : members_) open.push_back(pid);
  if (state_ == State::running) add_children_of({script_}, open);
  while (!open.empty()) {
    const Member parent = members_.at(open.back());
    open.pop_back();
    add_children_of(parent, open);
  }
}

void WatchedScript::add_children_of(const Member& parent, std::vector<pid_t>& added) {
  for (const pid_t pid : cli::children_of(parent.process.pid)) {
    if (members_.contains(pid)) continue;
    const auto child = cli::find_process(pid);
    // The parent's pid may have been reused since the last scan.
    if (!child || !child->alive() || lockctl::has_exited(parent.process)) continue;
    const bool is_direct = parent.process.pid == script_.pid;
    // If the script did not start the request, as with `--while-pid $!`, all that it does is protected.
    const bool is_earlier = is_direct ? is_among(script_, own_lineage_) && !is_among(*child, own_lineage_) &&
                                            is_older(*child, own_lineage_.front())
                                      : parent.is_earlier;
    members_.emplace(pid, Member{*child, is_earlier});
    added.push_back(pid);
  }
}

// Returns whether any member has ended.
bool WatchedScript::remove_ended() {
  const auto before = members_.size();
  for (auto at = members_.begin(); at != members_.end();) {
    const auto now = cli::find_process(at->first);
    const bool lives = now && is_same_process(*now, at->second.process) && now->alive();
    if (lives) at->second.process = *now;
    if (lives && is_stopping_) at->second.is_renewer = is_renewer(at->first);
    at = lives ? std::next(at) : members_.erase(at);
  }
  return members_.size() < before;
}

bool WatchedScript::is_service(const cli::Process& orphan) const {
  return is_daemon(orphan, script_.session) || (is_signal_in_doubt_ && foreground_.is_detached(orphan));
}

// A daemon has left the script on purpose, with its workers. It is found again if the script is stopped.
void WatchedScript::remove_daemons() {
  std::vector<pid_t> daemons;
  for (const auto& [pid, member] : members_) {
    const auto& process = member.process;
    const bool is_orphan = process.parent != script_.pid && !members_.contains(process.parent);
    if (is_orphan && !member.is_survivor && is_service(process)) daemons.push_back(pid);
  }
  for (const pid_t daemon : daemons) {
    members_.erase(daemon);
    for (const auto& worker : cli::descendants_of(daemon)) members_.erase(worker.pid);
  }
}

// An orphan that is as young as the script's death may have been its child, even in another session.
void WatchedScript::add_orphans(std::optional<std::uint64_t> survivors_born_since) {
  for (const pid_t pid : cli::children_of(reaper_)) {
    if (members_.contains(pid) || pid == script_.pid) continue;
    const auto orphan = cli::find_process(pid);
    if (!orphan || !orphan->alive()) continue;
    // The script may have been marked for an earlier lock.
    if (!own_lineage_.empty() && is_older(*orphan, own_lineage_.front())) continue;
    if (!has_mark(pid, script_)) continue;
    const bool is_survivor = survivors_born_since && orphan->started >= *survivors_born_since;
    if (is_stopping_ || is_survivor || !is_service(*orphan))
      members_.emplace(pid, Member{.process = *orphan, .is_survivor = is_survivor});
  }
}

// A wrapper exits with 128+N for signal N, and a trap with any code.
WatchedScript::State WatchedScript::judge_exit() {
  if (is_stopping_) return State::killed;
  auto status = may_be_signaled() ? cli::status_of_zombie(script_) : std::nullopt;
  if (!status) status = status_of_reaped(descriptor_);
  has_failed_ = status.value_or(0) != 0;
  const auto code = status ? std::optional(WEXITSTATUS(*status)) : std::nullopt;
  // SIGPIPE is an ordinary failure of a pipeline under `pipefail`.
  const bool reports_signal =
      code > cli::kSignalBase && code < cli::kSignalBase + NSIG && code != cli::kSignalBase + SIGPIPE;
  if (status && (WIFSIGNALED(*status) || reports_signal)) return State::killed;
  // A script may survive a signal to its group, and what it starts afterwards proves nothing.
  const auto was_left = [&](const cli::Process& process) {
    return (signaled_at_ && process.started <= *signaled_at_) || foreground_.was_left_running(process, code);
  };
  if (std::ranges::any_of(roots(), was_left)) {
    has_failed_ = true;
    return State::killed;
  }
  if (code.value_or(0) == 0 || !foreground_.has_trap()) return State::exited;
  // The script may only have failed, so a service that it has started does not count.
  for (auto& [pid, member] : members_) member.is_survivor = false;
  is_signal_in_doubt_ = true;
  remove_daemons();
  return State::killed;
}

bool WatchedScript::counts(const Member& member) const {
  return (is_stopping_ || !member.is_earlier) && !is_renewer(member.process.pid);
}

bool WatchedScript::is_work_over() const {
  if (state_ != State::killed) return state_ == State::exited;
  const auto waiting = is_stopping_ ? std::set<pid_t>() : waiting_processes();
  return std::ranges::none_of(
      members_, [&](const auto& entry) { return !waiting.contains(entry.first) && counts(entry.second); });
}

std::vector<cli::Process> WatchedScript::work() const {
  std::vector<cli::Process> processes;
  if (state_ == State::running) processes.push_back(script_);
  for (const auto& [pid, member] : members_) {
    if (counts(member)) processes.push_back(member.process);
  }
  std::ranges::sort(processes, is_older);
  return processes;
}

std::vector<cli::Process> WatchedScript::keepers() const {
  if (state_ != State::killed || is_stopping_) return {};
  auto processes = work();
  const auto waiting = waiting_processes();
  std::erase_if(processes, [&](const cli::Process& process) { return waiting.contains(process.pid); });
  return processes;
}

std::vector<cli::Process> WatchedScript::roots() const {
  std::vector<cli::Process> roots;
  for (const auto& [pid, member] : members_) {
    if (!members_.contains(member.process.parent) && counts(member)) roots.push_back(member.process);
  }
  return roots;
}

pid_t WatchedScript::find_orphan_above(pid_t pid) const {
  if (!has_exited()) return 0;
  pid_t orphan = 0;
  for (const auto& process : lineage_of(pid)) {
    const auto member = members_.find(process.pid);
    if (member != members_.end() && is_same_process(member->second.process, process)) orphan = process.pid;
  }
  return orphan;
}

void WatchedScript::set_waiters(const std::vector<pid_t>& pids) {
  waiters_.clear();
  for (const pid_t pid : pids) {
    if (members_.contains(pid)) waiters_.push_back(members_.at(pid).process);
  }
}

// Returns the waiters with their ancestors, their helper processes and the later stages of their pipelines.
// The other children of an ancestor may be working.
std::set<pid_t> WatchedScript::waiting_processes() const {
  std::set<pid_t> waiting;
  std::vector<pid_t> open;
  for (const auto& waiter : waiters_) {
    if (lockctl::has_exited(waiter)) continue;
    for (const auto& helper : cli::descendants_of(waiter.pid)) waiting.insert(helper.pid);
    open.push_back(waiter.pid);
  }
  std::multimap<std::uint64_t, pid_t> readers;  // by pipe
  std::map<pid_t, std::uint64_t> outputs;
  for (const auto& [pid, member] : members_) {
    if (open.empty()) break;
    const auto pipes = open_pipes_of(pid);
    for (const auto pipe : pipes.read) readers.emplace(pipe, pid);
    if (pipes.standard_output) outputs[pid] = *pipes.standard_output;
  }
  while (!open.empty()) {
    const pid_t pid = open.back();
    open.pop_back();
    if (!members_.contains(pid) || !waiting.insert(pid).second) continue;
    open.push_back(members_.at(pid).process.parent);
    if (!outputs.contains(pid)) continue;
    while (const auto reader = readers.extract(outputs.at(pid))) open.push_back(reader.mapped());
  }
  return waiting;
}

void WatchedScript::signal_script(int signal) {
  begin_stop();
  add_orphans(std::nullopt);
  scan();
  ::syscall(SYS_pidfd_send_signal, descriptor_, signal, nullptr, 0);
}

// The script is signaled first, so that it does not continue with its next command. A stopped process is
// continued, so that it can exit.
void WatchedScript::terminate() {
  signal_script(SIGTERM);
  ::syscall(SYS_pidfd_send_signal, descriptor_, SIGCONT, nullptr, 0);
  signal_commands(SIGTERM);
}

// A scan of many processes takes longer than the margin of the lease, so the known ones are killed first.
void WatchedScript::kill() {
  const bool was_stopping = std::exchange(is_stopping_, true);
  ::syscall(SYS_pidfd_send_signal, descriptor_, SIGKILL, nullptr, 0);
  // Pids are assigned cyclically, so those of a recent scan need no check.
  const bool is_recent =
      was_stopping && ticks_since_boot() - scanned_at_ <= static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK));
  std::vector<pid_t> killed;
  for (const auto& [pid, member] : members_) {
    if (is_recent ? member.is_renewer : !counts(member) || lockctl::has_exited(member.process)) continue;
    if (::kill(pid, SIGKILL) == 0) killed.push_back(pid);
  }
  std::ranges::for_each(killed, hurry);
  signal_script(SIGKILL);
  signal_commands(SIGKILL);
}

// A stopped process cannot fork, and keeps its children. The script is never stopped, because its parent
// would react to that.
void WatchedScript::signal_commands(int signal) {
  std::set<pid_t> seen{script_.pid};
  std::vector<cli::Process> stopped;
  constexpr int kRoundsMax = 100;
  for (int round = 0; round < kRoundsMax; ++round) {
    scan();
    const auto before = stopped.size();
    for (const auto& process : work()) {
      if (seen.insert(process.pid).second) cli::send_signal(stopped.emplace_back(process), SIGSTOP);
    }
    if (stopped.size() == before) break;
  }
  for (const auto& process : stopped) cli::send_signal(process, signal);
  for (const auto& process : stopped) cli::send_signal(process, SIGCONT);
}

void WatchedScript::on_watchdog_started(pid_t watchdog) {
  if (watchdog == ::getpid()) become_witness(script_);
  witness_ = watchdog;
}

}  // namespace lockctl
