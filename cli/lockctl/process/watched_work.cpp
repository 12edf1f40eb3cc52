#include "cli/lockctl/process/watched_work.hpp"

#include <thread>

namespace lockctl {

void WatchedWork::kill_and_wait() {
  constexpr int kKillsMax = 100;
  for (int attempt = 0; attempt < kKillsMax && !is_work_over(); ++attempt) {
    if (attempt > 1) std::this_thread::sleep_for(kStoppingScanPeriod);
    kill();
  }
}

}  // namespace lockctl
