#include "cli/raftsim/interruption.hpp"

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <ctime>

#include "cli/common/exit_code.hpp"

namespace raftsim {

namespace {

constexpr int kCaught[] = {SIGINT, SIGTERM, SIGHUP};
// timeout(1) sends its signal to the process, and then to the whole group.
constexpr std::int64_t kSameMs = 100;

volatile std::sig_atomic_t first_signal = 0;
std::atomic<std::int64_t> first_ms = 0;
struct sigaction previous_actions[std::size(kCaught)];

std::int64_t now_ms() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  return std::int64_t{now.tv_sec} * 1000 + now.tv_nsec / 1'000'000;
}

void on_signal(int number) {
  const int error = errno;
  if (first_signal == 0) {
    first_ms = now_ms();
    first_signal = number;
  } else if (now_ms() - first_ms >= kSameMs) {
    ::signal(number, SIG_DFL);
    ::raise(number);  // delivered when this handler returns
  }
  errno = error;
}

}  // namespace

Interruption::Interruption() {
  first_signal = 0;
  struct sigaction action {};
  action.sa_handler = &on_signal;  // no SA_RESTART, so that blocking calls return
  ::sigemptyset(&action.sa_mask);
  for (std::size_t i = 0; i < std::size(kCaught); ++i) {
    ::sigaction(kCaught[i], nullptr, &previous_actions[i]);
    if (previous_actions[i].sa_handler != SIG_IGN) ::sigaction(kCaught[i], &action, nullptr);
  }
}

Interruption::~Interruption() {
  for (std::size_t i = 0; i < std::size(kCaught); ++i) ::sigaction(kCaught[i], &previous_actions[i], nullptr);
}

const volatile std::sig_atomic_t& interrupting_signal() {
  return first_signal;
}

int end_process(int code) {
  const int signal = first_signal;
  if (signal == 0) return code;
  ::signal(signal, SIG_DFL);
  ::raise(signal);
  return cli::kSignalBase + signal;
}

}  // namespace raftsim
