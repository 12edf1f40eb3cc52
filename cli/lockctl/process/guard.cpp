#include "cli/lockctl/process/guard.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <optional>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "cli/common/inherited.hpp"
#include "cli/common/process.hpp"
#include "cli/common/procfs.hpp"
#include "cli/common/spawn.hpp"
#include "cli/lockctl/held_work/command_tree.hpp"
#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/process/event_fds.hpp"
#include "cli/lockctl/process/guard_protocol.hpp"
#include "cli/lockctl/process/signal_witness.hpp"
#include "cli/lockctl/process/watchdog.hpp"
#include "core/base/overload.hpp"
#include "net/os/clock.hpp"

namespace lockctl::guard {
namespace {

using namespace std::chrono_literals;

constexpr base::Duration kNameLeftoversAfter = 1s;

class Loop {
 public:
  Loop(const GuardConfig& config, int channel, int watchdog, int witness)
      : config_(config), channel_(channel), watchdog_(watchdog), origins_(witness) {}

  [[noreturn]] void run() {
    for (;;) {
      set_timer();
      pollfd events[] = {{channel_, POLLIN, 0},
                         {children_.fd(), POLLIN, 0},
                         {timer_.fd(), POLLIN, 0},
                         {origins_.reports_fd(), POLLIN, 0},
                         {origins_.own_signals_fd(), POLLIN, 0}};
      ::poll(events, std::size(events), -1);
      if (events[3].revents != 0 || events[4].revents != 0) origins_.receive();
      if (events[1].revents != 0) children_.drain();
      if (events[2].revents != 0) timer_.drain();
      if (events[0].revents != 0) receive();
      reap();
      forward_signals();
      act();
    }
  }

 private:
  void receive() {
    for (;;) {
      const auto packet = receive_packet(channel_);
      if (!packet) return;
      const auto message = decode_to_guard(*packet);
      if (packet->empty() || !message) return lockctl_is_gone();
      base::visit(base::Overload{
                      [&](const Start& m) { start_command(m); }, [&](const Deadline& m) { extend(m.times); },
                      [&](const Forward& m) { origins_.add(m); }, [&](const KillNow&) { kill_all(); }},
                  message.value());
    }
  }

  // The command keeps running under the current deadlines, but the lease is no longer renewed.
  void lockctl_is_gone() {
    if (pid_ == 0) ::_exit(0);
    ::close(channel_);
    channel_ = -1;
    if (!config_.holds_lock) extend({net::now(), net::now() + config_.plan.kill_after});
  }

  void send(const FromGuard& message) {
    if (channel_ >= 0) send_packet(channel_, encode(message));
  }

  void extend(const holder::KillTimes& times) {
    if (schedule_.set_times(times)) send_to_watchdog();
  }

  void send_to_watchdog() {
    const GuardState state{schedule_.kill_at().value_or(base::Instant()), pid_};
    ::send(watchdog_, &state, sizeof state, MSG_NOSIGNAL | MSG_DONTWAIT);
  }

  void start_command(const Start& message) {
    if (!schedule_.may_start(net::now())) {
      send(OutOfTime{KillStage::kill});
      ::_exit(0);
    }
    cli::Spawn what{config_.command, message.environment, [this](pid_t) { leave_session(); },
                    [guard = ::getpid()] { be_the_command_of(guard); }};
    if (config_.holds_lock) what.environment.push_back("LOCKD_PID=" + std::to_string(::getpid()));
    const auto spawned = cli::spawn(what);
    if (spawned.error != 0) {
      send(NotStarted{spawned.error});
      ::_exit(0);
    }
    pid_ = spawned.pid;
    tree_.set_command(pid_);
    send_to_watchdog();
    send(Started{pid_});
  }

  // The guard leaves the session only after the fork, so that the command joins the caller's process group.
  void leave_session() {
    ::setsid();
    origins_.on_command_started();
  }

  // The command gets the caller's process group and the signal state that lockctl inherited. It is killed if
  // its guard dies.
  static void be_the_command_of(pid_t guard) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != guard) ::_exit(125);
    cli::inherited_signals().restore();
  }

  void forward_signals() {
    while (const auto due = origins_.take_due()) {
      if (!due->was_ignored) {
        tree_.forward(due->signal, due->reach);
      } else if (!forward_ignored(due->signal, due->reach)) {
        continue;
      }
      if (due->signal == SIGTERM || due->signal == SIGINT) schedule_.on_stop_signal(net::now());
      next_survey_ = net::now();
    }
  }

  // The caller has shielded the job from this signal, so it goes only where it would without lockctl. Returns
  // whether the command takes notice of it.
  bool forward_ignored(int signal, Reach reach) {
    if (pid_ == 0 || status_) return false;
    const bool is_exposed =
        !tree_.command_ignores(signal) && (reach != Reach::group || tree_.is_command_in_job());
    if (is_exposed) send(Exposed{signal});
    if (reach == Reach::lockctl) {
      ::kill(pid_, signal);
    } else if (is_exposed) {
      tree_.forward(signal, reach);
    }
    return is_exposed;
  }

  // A signal to the process group may end the command before lockctl has passed it on.
  void report_exposure_at_exit() {
    for (const int signal : {SIGHUP, SIGINT, SIGQUIT, SIGTERM}) {
      struct sigaction inherited {};
      ::sigaction(signal, nullptr, &inherited);
      if (inherited.sa_handler == SIG_IGN && tree_.is_command_in_job() && !tree_.command_ignores(signal))
        send(Exposed{signal});
    }
  }

  void reap() {
    std::optional<int> ended;
    int result = 0;
    for (;;) {
      siginfo_t child{};
      result = ::waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT);
      if (result != 0 || child.si_pid == 0) break;
      const bool is_command = child.si_pid == pid_ && !status_;
      if (is_command) report_exposure_at_exit();
      int status = 0;
      ::waitpid(child.si_pid, &status, 0);
      if (is_command) ended = status;
    }
    // A subreaper without children has no descendants at all.
    childless_ = result < 0 && errno == ECHILD;
    if (ended) command_ended(*ended);
  }

  void command_ended(int status) {
    status_ = status;
    tree_.set_command(0);
    // Without /proc, leftover processes cannot be found.
    childless_ = childless_ || cli::procfs() < 0;
    if (childless_) return;
    exited_at_ = next_survey_ = net::now();
    // A helper that a failed service has left must not keep the standbys waiting.
    if (WIFSIGNALED(status) || (config_.leftovers.waits_for_daemons && status != 0))
      schedule_.on_killed(exited_at_);
    const auto exit = exit_of({status});
    if (schedule_.on_exit(exited_at_) == holder::Action::linger)
      return send(Lingering{exit.code, exit.signal});
    left_behind_.processes = tree_.describe().processes;
    tree_.terminate_by_mode();
  }

  bool is_lingering() const { return schedule_.stage() == holder::Stage::lingering; }

  // A daemon needs a moment to detach itself, so the first surveys follow each other closely. They use at
  // most a tenth of a processor.
  void survey_leftovers() {
    const auto begun = net::now();
    if (!is_lingering() || begun < next_survey_) return;
    schedule_.set_leftovers(tree_.survey());
    const auto pause = std::clamp<base::Duration>((begun - exited_at_) / 2, 1ms, 100ms);
    next_survey_ = begun + std::max(pause, 10 * (net::now() - begun));
  }

  void name_leftovers() {
    if (!is_lingering() || has_named_leftovers_ || net::now() < exited_at_ + kNameLeftoversAfter) return;
    const auto awaited = tree_.leftovers(/*with_daemons=*/!schedule_.spares_daemons());
    has_named_leftovers_ = !awaited.empty();
    if (has_named_leftovers_) send(KeptFor{describe_processes(awaited)});
  }

  void act() {
    if (pid_ == 0) return;
    if (status_ && childless_) finish({});
    survey_leftovers();
    if (schedule_.may_leave(net::now())) finish({});
    const bool was_lingering = is_lingering();
    const auto due = schedule_.take_due(net::now());
    if (!due) return name_leftovers();
    if (!status_ || (was_lingering && schedule_.is_lock_at_risk())) send(OutOfTime{*due});
    if (was_lingering) left_behind_ = tree_.describe();
    if (due == KillStage::kill) return kill_all();
    tree_.terminate_by_mode();
  }

  void kill_all() {
    if (pid_ == 0) ::_exit(0);
    // The lock is neither released nor free before these processes are gone.
    const auto killed = tree_.kill_all([this](std::uint64_t processes) {
      schedule_.clear();
      send_to_watchdog();
      send(Stuck{processes});
    });
    if (!status_) status_ = killed.status;
    finish(killed);
  }

  [[noreturn]] void finish(const Killed& killed) {
    for (const auto& signal : origins_.sent_to_group()) send(signal);
    send(Ended{*status_, left_behind_, killed.not_permitted, killed.stuck});
    ::_exit(0);
  }

  void set_timer() const {
    auto due =
        std::min(schedule_.next_due().value_or(base::kNever), origins_.next_due().value_or(base::kNever));
    if (is_lingering()) due = std::min(due, next_survey_);
    if (due == base::kNever || pid_ == 0) return timer_.clear();
    timer_.set(due);
  }

  const GuardConfig& config_;
  int channel_;
  int watchdog_;  // socket to the watchdog
  ChildSignals children_;
  DeadlineTimer timer_;
  pid_t pid_ = 0;
  holder::GuardSchedule schedule_{config_.plan.kill_after, config_.leftovers};
  SignalOrigins origins_;
  CommandTree tree_{{.reaper = ::getpid(),
                     .session = ::getsid(0),
                     .mode = config_.kill_mode,
                     .are_daemons_work = config_.leftovers.waits_for_daemons || config_.leftovers.wait}};
  bool childless_ = true;
  bool has_named_leftovers_ = false;
  std::optional<int> status_;
  base::Instant exited_at_;
  base::Instant next_survey_;
  holder::LeftBehind left_behind_;
};

// Blocks all signals, so that only SIGKILL and SIGSTOP reach this process. The command restores its own mask.
void isolate() {
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  ::prctl(PR_SET_NAME, kGuardName);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  raise_priority();
}

[[noreturn]] void watchdog_main(const GuardConfig& config, int channel) {
  isolate();
  int pair[2], reports[2];
  for (int* ends : {pair, reports}) {
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) ::_exit(125);
  }
  const pid_t session = ::getsid(0);
  const pid_t guard = ::fork();
  if (guard < 0) ::_exit(125);
  if (guard > 0) {
    const pid_t witness = start_witness(reports[1]);
    ::setsid();
    for (const int end : {pair[0], reports[0], reports[1]}) ::close(end);
    run_watchdog({guard, pair[1], channel, config.plan.watchdog_delay(), session, witness});
  }
  for (const int end : {pair[1], reports[1]}) ::close(end);
  isolate();
  Loop(config, channel, pair[0], reports[0]).run();
}

}  // namespace

Guard start(const GuardConfig& config) {
  const auto before = cli::children_of(::getpid());
  int pair[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0) return {-1, -1};
  const pid_t pid = ::fork();
  if (pid == 0) {
    ::close(pair[0]);
    watchdog_main(config, pair[1]);
  }
  const int failed = errno;
  ::close(pair[1]);
  if (pid > 0) return {pid, pair[0], {before.begin(), before.end()}, config.kill_mode};
  ::close(pair[0]);
  errno = failed;
  return {-1, -1};
}

void Guard::end() {
  if (channel_ >= 0) ::close(std::exchange(channel_, -1));
  if (watchdog_ <= 0) return;
  const pid_t watchdog = std::exchange(watchdog_, -1);
  if (::waitpid(watchdog, nullptr, WNOHANG) != 0) return;
  wake(watchdog);
  ::waitpid(watchdog, nullptr, 0);
}

void Guard::wake(pid_t watchdog) {
  for (const pid_t guard : cli::children_of(watchdog)) ::kill(guard, SIGCONT);
  ::kill(watchdog, SIGCONT);
}

}  // namespace lockctl::guard
