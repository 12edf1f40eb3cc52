#include "cli/lockctl/process/signal_witness.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fstream>
#include <iterator>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <thread>
#include <unistd.h>

#include "cli/lockctl/held_work/process_names.hpp"
#include "cli/lockctl/process/descriptors.hpp"
#include "net/os/clock.hpp"

namespace lockctl::guard {
namespace {

using namespace std::chrono_literals;

// A sender that signals processes one by one gets this time to reach them all.
constexpr base::Duration kSendingTime = 30ms;
// Two processes may notice the same signal this far apart on a busy machine.
constexpr base::Duration kNoticeTime = 1s;
constexpr std::size_t kSightingsMax = 1024;
constexpr std::size_t kSentToGroupMax = 32;

struct Report {
  pid_t witness;
  int signal;  // 0 in the first report
  pid_t sender;
};

// The witness stops and continues with its group, as lockctl does.
sigset_t observed_signals() {
  sigset_t signals;
  ::sigfillset(&signals);
  for (const int signal : {SIGTSTP, SIGTTIN, SIGTTOU, SIGCHLD}) ::sigdelset(&signals, signal);
  return signals;
}

// Otherwise a search for lockctl in the output of `ps a` would find the witness, but not the guard.
void replace_command_line() {
  std::ifstream file("/proc/self/cmdline");
  const auto size = std::string(std::istreambuf_iterator<char>(file), {}).size();
  if (size == 0) return;
  std::memset(program_invocation_name, 0, size);
  std::string_view(kWitnessName).copy(program_invocation_name, size - 1);
}

[[noreturn]] void run_witness(int reports, pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(0);
  ::prctl(PR_SET_NAME, kWitnessName);
  replace_command_line();
  close_all_except({reports});
  for (int fd = 0; fd <= STDERR_FILENO; ++fd) ::close(fd);
  const auto signals = observed_signals();
  ::sigprocmask(SIG_SETMASK, &signals, nullptr);
  for (Report report{::getpid(), 0, 0}; ::send(reports, &report, sizeof report, MSG_NOSIGNAL) > 0;) {
    siginfo_t info{};
    while (::sigwaitinfo(&signals, &info) < 0) continue;
    report.signal = info.si_signo;
    report.sender = info.si_code <= 0 ? info.si_pid : 0;
  }
  ::_exit(0);
}

// These programs signal all processes of a service or a command, and never choose them by name.
bool signals_all_processes(pid_t sender) {
  const auto name = command_name_of(sender);
  return name == "systemd" || name == kGuardName || name == kRenewerName || name == kRenewerWatchdogName;
}

}  // namespace

pid_t start_witness(int reports) {
  const pid_t parent = ::getpid(), pid = ::fork();
  if (pid == 0) run_witness(reports, parent);
  return pid;
}

SignalOrigins::SignalOrigins(int reports) : reports_(reports) {
  const auto signals = observed_signals();
  own_signals_ = ::signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
}

void SignalOrigins::receive() {
  const auto now = net::now();
  const auto oldest = (undecided_.empty() ? now : undecided_.front().at) - 2 * kNoticeTime;
  const auto note = [&](std::vector<Sighting>& sightings, int signal, pid_t sender) {
    std::erase_if(sightings, [&](const Sighting& one) { return one.at < oldest; });
    if (sightings.size() < kSightingsMax) sightings.push_back({signal, sender, now});
  };
  for (signalfd_siginfo info{}; ::read(own_signals_, &info, sizeof info) > 0;)
    note(in_guard_, static_cast<int>(info.ssi_signo),
         info.ssi_code <= 0 ? static_cast<pid_t>(info.ssi_pid) : 0);
  for (Report report{}; reports_ >= 0;) {
    const auto size = ::recv(reports_, &report, sizeof report, MSG_DONTWAIT);
    if (size < 0 && errno == EAGAIN) return;
    if (size <= 0) ::close(std::exchange(reports_, -1));
    witness_ = size > 0 ? report.witness : 0;
    if (size > 0 && report.signal != 0) note(in_group_, report.signal, report.sender);
    const int signal = size > 0 ? report.signal : 0;
    if (signal != SIGHUP && signal != SIGINT && signal != SIGQUIT && signal != SIGTERM) continue;
    if (sent_to_group_.size() == kSentToGroupMax) sent_to_group_.pop_front();
    sent_to_group_.push_back({signal, report.sender});
  }
}

// Until then the guard was in the group itself, so it has seen every signal that the witness may still
// report.
void SignalOrigins::on_command_started() {
  receive();
  started_at_ = net::now();
}

void SignalOrigins::add(const Forward& received) {
  if (undecided_.size() < kSightingsMax) undecided_.push_back(received);
}

std::optional<base::Instant> SignalOrigins::next_due() const {
  if (undecided_.empty()) return std::nullopt;
  return std::max(undecided_.front().at + kSendingTime, postponed_until_);
}

std::optional<SignalOrigins::Decided> SignalOrigins::take_due() {
  if (undecided_.empty() || net::now() < next_due()) return std::nullopt;
  const auto received = undecided_.front();
  if (is_witness_behind(received)) {
    postponed_until_ = net::now() + 2ms;
    return std::nullopt;
  }
  receive();
  undecided_.pop_front();
  return Decided{received.signal, reach_of(received), received.was_ignored};
}

const std::deque<SentToGroup>& SignalOrigins::sent_to_group() {
  const Forward now{.at = net::now()};
  while (is_witness_behind(now)) std::this_thread::sleep_for(1ms);
  receive();
  return sent_to_group_;
}

bool SignalOrigins::is_witness_behind(const Forward& received) const {
  if (witness_ == 0 || net::now() >= received.at + kNoticeTime / 2) return false;
  const auto witness = cli::find_process(witness_);
  return witness && witness->state == 'R';
}

Reach SignalOrigins::reach_of(const Forward& received) {
  const auto is_same = [&](const Sighting& one) {
    return one.signal == received.signal && one.sender == received.sender &&
           std::chrono::abs(one.at - received.at) <= kNoticeTime;
  };
  if (const auto own = std::ranges::find_if(in_guard_, is_same); own != in_guard_.end()) {
    if (own->at <= started_at_ || !signals_all_processes(own->sender)) return Reach::lockctl;
    in_guard_.erase(own);
    std::erase_if(in_group_, is_same);
    return Reach::all;
  }
  const auto unused =
      std::ranges::find_if(in_group_, [&](const Sighting& one) { return is_same(one) && !one.matched; });
  if (unused != in_group_.end()) {
    unused->matched = received.at;
    return Reach::group;
  }
  // The kernel merges signals that follow each other closely, such as the two of timeout(1) or of a hang-up.
  const auto has_absorbed_it = [&](const Sighting& one) {
    return one.signal == received.signal && one.matched && received.at - *one.matched <= kSendingTime;
  };
  return received.signal < SIGRTMIN && std::ranges::any_of(in_group_, has_absorbed_it) ? Reach::group
                                                                                       : Reach::lockctl;
}

}  // namespace lockctl::guard
