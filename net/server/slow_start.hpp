// Tells whoever waits for a server that it is still reading its store.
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
  // A line after so long, and whenever it has taken twice as long as at the last one. `log` outlives it.
  SlowStart(const Log& log, std::string folder, base::Duration patience = std::chrono::seconds(5));
  ~SlowStart();
  SlowStart(const SlowStart&) = delete;
  SlowStart& operator=(const SlowStart&) = delete;

 private:
  void watch(base::Duration patience);

  const Log& log_;
  std::string folder_;
  std::mutex mutex_;
  std::condition_variable ended_;
  bool is_over_ = false;
  std::thread thread_;
};

}  // namespace net
