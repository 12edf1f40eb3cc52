#include "cli/lockctl/renewer/renewer_watchdog.hpp"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <fcntl.h>
#include <new>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <utility>

#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "net/os/clock.hpp"

namespace lockctl {

// A stopped watchdog would let a pipe fill up, and then read outdated deadlines.
struct RenewerWatchdog::Shared {
  std::atomic<base::Instant> deadline;
  std::atomic<bool> is_warned = false;
  std::atomic<bool> is_terminated = false;
  std::atomic<bool> is_dismissed = false;
  static_assert(std::atomic<base::Instant>::is_always_lock_free);
};

std::optional<RenewerWatchdog> RenewerWatchdog::start(const Config& config, Work& script,
                                                      const ScriptStderr& errors) {
  void* memory = ::mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  int ends[2];
  if (memory == MAP_FAILED || ::pipe2(ends, O_CLOEXEC) != 0) return std::nullopt;
  auto* shared = new (memory) Shared{config.deadline};
  const pid_t pid = ::fork();
  if (pid < 0) return std::nullopt;
  if (pid > 0) {
    ::close(ends[0]);
    return RenewerWatchdog(shared, ends[1], pid);
  }
  ::prctl(PR_SET_NAME, kRenewerWatchdogName);
  // No signal to one process group reaches both processes.
  ::setsid();
  auto kept = script.descriptors();
  kept.insert(kept.end(), {ends[0], errors.descriptor()});
  close_all_except(std::move(kept));
  RenewerWatchdog(shared, ends[0], 0).run(config, script, errors);
  ::_exit(0);
}

void RenewerWatchdog::set_deadline(base::Instant deadline) {
  shared_->deadline = deadline;
}

void RenewerWatchdog::set_warned(bool is_warned) {
  shared_->is_warned = is_warned;
}

bool RenewerWatchdog::claim_termination() {
  return !shared_->is_terminated.exchange(true);
}

bool RenewerWatchdog::is_terminated() const {
  return shared_->is_terminated;
}

void RenewerWatchdog::dismiss() {
  shared_->is_dismissed = true;
}

void RenewerWatchdog::end() {
  dismiss();
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

bool RenewerWatchdog::await_renewer_exit(base::Duration pause) const {
  pollfd closed{pipe_, POLLIN, 0};
  const auto millis = std::chrono::ceil<std::chrono::milliseconds>(std::max(pause, base::Duration(0)));
  return ::poll(&closed, 1, static_cast<int>(millis.count())) > 0;
}

// It acts a quarter of the grace period after the renewer should have, as holder::Supervisor does for a
// guard.
void RenewerWatchdog::run(const Config& config, Work& script, const ScriptStderr& errors) {
  const std::string action = config.kills ? "; terminating the script" : "";
  if (config.kills) guard::raise_priority();
  base::Instant warned_of;
  for (bool is_alone = false; !shared_->is_dismissed;) {
    const auto deadline = shared_->deadline.load();
    const auto times = config.plan.at(deadline);
    if (is_terminated()) script.begin_stop();
    const auto due = times.term_at + config.plan.kill_after / 4;
    const auto now = net::now();
    // A search is left to a renewer that is doing its job.
    is_alone || (now >= due && !is_terminated()) ? script.scan() : script.track();
    if (script.is_over()) return;
    const auto pause = script.next_pause();
    if (!is_alone && now < due) {
      is_alone = await_renewer_exit(std::min(pause, due - now));
      continue;
    }
    // The renewer may have worked while this process was stopped.
    if (shared_->is_dismissed || shared_->deadline.load() != deadline) continue;
    if (is_alone || (!shared_->is_warned && std::exchange(warned_of, deadline) != deadline)) {
      errors.print(script,
                   config.lock + ": the process that renews the lease " +
                       (is_alone ? "has died" : "is not running") + ", and the lock " +
                       (now < deadline ? "expires in " + format_rounded(deadline - now) : "may be lost") +
                       action);
    }
    if (config.kills)
      return stop_script(
          script, std::min(now + config.plan.kill_after, times.kill_at + config.plan.watchdog_delay()));
    if (is_alone) return;
    is_alone = await_renewer_exit(pause);
  }
}

void RenewerWatchdog::stop_script(Work& script, base::Instant kill_at) {
  const bool sends_terms = claim_termination();
  script.begin_stop();
  do {
    if (sends_terms) {
      script.terminate();
    } else {
      await_renewer_exit({}) ? script.scan() : script.track();
    }
    if (script.is_over() || shared_->is_dismissed) return;
    std::this_thread::sleep_for(std::min(script.next_pause(), kill_at - net::now()));
  } while (net::now() < kill_at);
  kill_and_wait(script);
}

void kill_and_wait(Work& work) {
  for (const auto until = net::now() + Work::kStuckAfter; net::now() < until;) {
    if (work.kill()) continue;
    if (work.is_over() || work.is_unstoppable()) return;
    std::this_thread::sleep_for(std::min(work.next_pause(), until - net::now()));
  }
}

}  // namespace lockctl
