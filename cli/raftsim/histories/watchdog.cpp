#include "cli/raftsim/histories/watchdog.hpp"

#include <fstream>
#include <future>
#include <new>
#include <thread>
#include <unistd.h>

#include "net/os/memory.hpp"

namespace raftsim {

namespace {

constexpr std::chrono::milliseconds kWatchInterval{10};
constexpr std::chrono::milliseconds kTimeToReturn{200};

std::uint64_t page_bytes() {
  return static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

std::uint64_t resident_bytes() {
  std::uint64_t mapped = 0, resident = 0;
  std::ifstream("/proc/self/statm") >> mapped >> resident;
  return resident * page_bytes();
}

}  // namespace

std::uint64_t default_memory_limit() {
  return net::usable_memory() / 4 * 3;
}

Watchdog::End Watchdog::run(std::function<void()> work) {
  const auto start = std::chrono::steady_clock::now();
  std::packaged_task<void()> task(std::move(work));
  auto done = task.get_future();
  std::thread worker(std::move(task));
  while (done.wait_for(kWatchInterval) != std::future_status::ready) {
    const auto elapsed = std::chrono::steady_clock::now() - start;
    is_over_ = time_ && elapsed >= *time_;
    const bool is_late = is_over_ && elapsed - *time_ >= kTimeToReturn;
    if (!is_late && resident_bytes() <= bytes_) continue;
    worker.detach();
    return is_late ? End::out_of_time : End::out_of_memory;
  }
  worker.join();
  try {
    done.get();
  } catch (const std::bad_alloc&) {
    return End::out_of_memory;
  }
  return End::finished;
}

}  // namespace raftsim
