// Those who have met others at a key go on one after the other: else of many who want one lock most would
// always come too late.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>

namespace net::redis {

class RetryQueues {
 public:
  using Retry = std::function<void()>;

  // Called at once, or when all before have left.
  void enter(const std::string& key, Retry retry) {
    auto& queue = queues_[key];
    queue.push_back(std::move(retry));
    if (queue.size() == 1) Retry(queue.front())();
  }
  // By who has had his turn.
  void leave(const std::string& key) {
    const auto queue = queues_.find(key);
    queue->second.pop_front();
    if (queue->second.empty()) return void(queues_.erase(queue));
    Retry(queue->second.front())();
  }

 private:
  std::map<std::string, std::deque<Retry>> queues_;
};

}  // namespace net::redis
