#include "cli/lockctl/process/watchdog.hpp"

#include <csignal>
#include <ctime>
#include <poll.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/lockctl/held_work/command_tree.hpp"
#include "cli/lockctl/process/event_fds.hpp"
#include "cli/lockctl/process/guard_protocol.hpp"
#include "net/os/clock.hpp"

namespace lockctl::guard {
namespace {

constexpr base::Instant kNever;

class Watchdog {
 public:
  explicit Watchdog(const WatchdogConfig& config) : config_(config) {}

  [[noreturn]] void run() {
    const ChildSignals children;
    DeadlineTimer timer;
    for (;;) {
      if (guard_.kill_at == kNever) {
        timer.clear();
      } else {
        timer.set(guard_.kill_at + config_.grace);
      }
      pollfd events[] = {
          {children.fd(), POLLIN, 0}, {timer.fd(), POLLIN, 0}, {config_.from_guard, POLLIN, 0}};
      ::poll(events, 3, -1);
      children.drain();
      timer.drain();
      receive();
      check_guard();
      if (guard_.kill_at != kNever && net::now() >= guard_.kill_at + config_.grace) kill_all(true);
    }
  }

 private:
  void receive() {
    GuardState state;
    while (::recv(config_.from_guard, &state, sizeof state, MSG_DONTWAIT) ==
           static_cast<ssize_t>(sizeof state))
      guard_ = state;
  }

  void check_guard() {
    int status = 0;
    for (pid_t pid; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (pid == config_.witness) config_.witness = -1;
      if (pid != config_.guard) continue;
      if (WIFEXITED(status)) end();
      // If lockctl is alive, it notices when this process exits.
      kill_all(false);
    }
  }

  [[noreturn]] void end() const {
    if (config_.witness > 0 && ::kill(config_.witness, SIGKILL) == 0) ::waitpid(config_.witness, nullptr, 0);
    ::_exit(0);
  }

  [[noreturn]] void kill_all(bool out_of_time) {
    const auto send = [&](const FromGuard& message) { send_packet(config_.to_lockctl, encode(message)); };
    if (out_of_time) send(OutOfTime{KillStage::kill});
    CommandTree tree({::getpid(), config_.session, guard_.command});
    const auto killed = tree.kill_all([&](std::uint64_t processes) { send(Stuck{processes}); });
    if (out_of_time) send(Ended{killed.status, {}, killed.not_permitted, killed.stuck});
    ::_exit(0);
  }

  WatchdogConfig config_;
  GuardState guard_;
};

}  // namespace

void run_watchdog(const WatchdogConfig& config) {
  Watchdog(config).run();
}

void raise_priority() {
  // Only the default scheduling is raised, because SCHED_RESET_ON_FORK gives children the default.
  if (::sched_getscheduler(0) != SCHED_OTHER || ::getpriority(PRIO_PROCESS, 0) != 0) return;
  const sched_param lowest{1};
  ::sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &lowest);
}

}  // namespace lockctl::guard
