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

SlowStart::SlowStart(const Log& log, std::string folder, base::Duration patience)
    : log_(log), folder_(std::move(folder)), thread_([this, patience] { watch(patience); }) {}

SlowStart::~SlowStart() {
  {
    const std::lock_guard lock(mutex_);
    is_over_ = true;
  }
  ended_.notify_one();
  thread_.join();
}

void SlowStart::watch(base::Duration patience) {
  std::unique_lock lock(mutex_);
  auto elapsed = patience;
  for (auto left = patience; !ended_.wait_for(lock, left, [this] { return is_over_; }); elapsed *= 2) {
    log_.event("still reading the store in " + folder_ + ", " + mebibytes_in(folder_) + ", after " +
               base::format_duration(elapsed) + ": nobody is served yet");
    left = elapsed;
  }
}

}  // namespace net
