#include "net/server/slow_start.hpp"

#include <filesystem>
#include <utility>

#include "core/base/duration.hpp"

namespace net {

namespace {

std::string mebibytes_in(const std::string& folder) {
  std::error_code ignored;
  std::uintmax_t bytes = 0;
  for (const auto& file : std::filesystem::directory_iterator(folder, ignored))
    if (file.is_regular_file(ignored)) bytes += file.file_size(ignored);
  return std::to_string(bytes >> 20) + " MiB";
}

}  // namespace

SlowStart::SlowStart(const Log& log, std::string folder, base::Duration delay)
    : log_(log), folder_(std::move(folder)), thread_([this, delay] { watch(delay); }) {}

SlowStart::~SlowStart() {
  {
    const std::lock_guard lock(mutex_);
    is_done_ = true;
  }
  ended_.notify_one();
  thread_.join();
}

void SlowStart::watch(base::Duration delay) {
  std::unique_lock lock(mutex_);
  auto elapsed = delay;
  for (auto left = delay; !ended_.wait_for(lock, left, [this] { return is_done_; }); elapsed *= 2) {
    log_.event("still loading " + folder_ + " (" + mebibytes_in(folder_) + ") after " +
               base::format_duration(elapsed) + "; not serving yet");
    left = elapsed;
  }
}

}  // namespace net
