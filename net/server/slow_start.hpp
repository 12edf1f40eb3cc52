// Logs that a server is still reading its store.
#pragma once

#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>

#include "core/base/time.hpp"
#include "net/log/log.hpp"

namespace net {

class SlowStart {
 public:
  // Logs a line after `delay`, and again each time that the elapsed time has doubled. `log` must outlive this
  // object.
  SlowStart(const Log& log, std::string folder, base::Duration delay = std::chrono::seconds(5));
  ~SlowStart();
  SlowStart(const SlowStart&) = delete;
  SlowStart& operator=(const SlowStart&) = delete;

 private:
  void watch(base::Duration delay);

  const Log& log_;
  std::string folder_;
  std::mutex mutex_;
  std::condition_variable ended_;
  bool is_done_ = false;
  std::thread thread_;
};

}  // namespace net
