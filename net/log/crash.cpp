#include "net/log/crash.hpp"

#include <array>
#include <csignal>
#include <ctime>
#include <memory>
#include <new>
#include <string>
#include <sys/resource.h>
#include <sysexits.h>
#include <unistd.h>
#include <utility>

#include "net/log/log_writer.hpp"

namespace net {

namespace {

constexpr std::chrono::milliseconds kFlushTimeout{500};
// This reserve is freed so that the out-of-memory line can be logged.
constexpr std::size_t kReserveBytes = 256 * 1024;

constexpr std::array kFatal{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP};

std::array<struct sigaction, kFatal.size()> previous_actions;
std::unique_ptr<char[]> reserve;

// The handler must not lock or allocate: the interrupted code may hold the mutex or the allocator's lock.
void on_fatal_signal(int signal, siginfo_t* info, void*) {
  const timespec pause{.tv_sec = 0, .tv_nsec = 5'000'000};
  for (auto left = kFlushTimeout; left.count() > 0; left -= std::chrono::milliseconds(5)) {
    if (LogWriter::standard_error().is_flushed()) break;
    ::nanosleep(&pause, nullptr);
  }
  for (std::size_t i = 0; i < kFatal.size(); ++i)
    if (kFatal[i] == signal) ::sigaction(signal, &previous_actions[i], nullptr);
  // A hardware fault recurs when the handler returns, but a signal that was sent must be raised again.
  if (info->si_code <= 0) ::raise(signal);
}

void on_out_of_memory() {
  static thread_local bool is_reporting = false;
  if (std::exchange(is_reporting, true)) ::_exit(EX_OSERR);
  reserve.reset();
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  log_last_line("out of memory with " + std::to_string(usage.ru_maxrss / 1024) +
                " MiB in use; no acknowledged write is lost; restart with more memory (ulimit -v), or first "
                "lower the limits with `lockctl limits`");
  ::_exit(EX_OSERR);
}

}  // namespace

void prepare_for_crashes() {
  LogWriter::standard_error();
  reserve = std::make_unique<char[]>(kReserveBytes);
  std::set_new_handler(on_out_of_memory);
  struct sigaction action {};
  action.sa_sigaction = on_fatal_signal;
  action.sa_flags = SA_SIGINFO;
  ::sigfillset(&action.sa_mask);
  for (std::size_t i = 0; i < kFatal.size(); ++i) ::sigaction(kFatal[i], &action, &previous_actions[i]);
}

void log_last_line(std::string_view text) {
  auto& log = LogWriter::standard_error();
  log.write({Severity::error, "lockd", text});
  log.flush(kFlushTimeout);
}

}  // namespace net
