// The team `blue`, which holds a lock with a lease of 3 s through each port, and renews it every 50 ms.
#pragma once

#include <array>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "tests/ports/server.hpp"

namespace ports_test {

class Neighbor {
 public:
  // The times of the renewals in milliseconds, by Port.
  using Times = std::array<std::vector<double>, 3>;

  explicit Neighbor(const Server& server);

  // Returns the times since the last call, when each lock has been renewed again. Throws if one was lost.
  Times take_times();

 private:
  // `renew` returns false if the lock is lost.
  void keep(Port port, std::function<bool()> renew);

  std::mutex mutex_;
  std::condition_variable renewed_;
  Times times_;
  std::string failure_;
  std::vector<std::jthread> threads_;
};

}  // namespace ports_test
