#include "net/library/owner_process.hpp"

#include <atomic>
#include <cstdlib>
#include <pthread.h>
#include <tuple>
#include <unistd.h>

namespace lockd {

namespace {

// Counts the forks between the first call of this function and this process.
unsigned forks_so_far() {
  static std::atomic<unsigned> forks{0};
  [[maybe_unused]] static const int registered = ::pthread_atfork(nullptr, nullptr, [] { ++forks; });
  return forks;
}

std::atomic<bool> has_begun_to_exit{false};

}  // namespace

bool is_process_exiting() {
  return has_begun_to_exit;
}

// Each handler stays registered for good, and few clients are static objects.
void watch_for_exit() {
  constexpr unsigned kHandlersMax = 1024;
  static std::atomic<unsigned> handlers{0};
  if (handlers < kHandlersMax && handlers++ < kHandlersMax)
    std::ignore = std::atexit([] { has_begun_to_exit = true; });
}

OwnerProcess::OwnerProcess() : pid_(::getpid()), forks_(forks_so_far()) {}

bool OwnerProcess::is_this_process() const {
  return pid_ == ::getpid() && forks_ == forks_so_far();
}

}  // namespace lockd
