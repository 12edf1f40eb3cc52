// A queue per key. Transactions that conflicted on a key retry in order, so that none starves.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>

namespace redis {

class RetryQueues {
 public:
  using Retry = std::function<void()>;

  // Calls `retry` when all earlier entries have left, which may be at once.
  void enter(const std::string& key, Retry retry) {
    auto& queue = queues_[key];
    queue.push_back(std::move(retry));
    if (queue.size() == 1) Retry(queue.front())();
  }
  // Only the head of the queue may leave.
  void leave(const std::string& key) {
    const auto queue = queues_.find(key);
    queue->second.pop_front();
    if (queue->second.empty()) return void(queues_.erase(queue));
    Retry(queue->second.front())();
  }

 private:
  std::map<std::string, std::deque<Retry>> queues_;
};

}  // namespace redis
