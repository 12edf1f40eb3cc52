// Those who have met others at a key go on one after the other: else of many who want one lock most would
// always come too late.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>

namespace net::redis {

class Turns {
 public:
  using Begin = std::function<void()>;

  // Called at once, or when all before have left.
  void enter(const std::string& key, Begin begin) {
    auto& line = lines_[key];
    line.push_back(std::move(begin));
    if (line.size() == 1) Begin(line.front())();
  }
  // By who has had his turn.
  void leave(const std::string& key) {
    const auto line = lines_.find(key);
    line->second.pop_front();
    if (line->second.empty()) return void(lines_.erase(line));
    Begin(line->second.front())();
  }

 private:
  std::map<std::string, std::deque<Begin>> lines_;
};

}  // namespace net::redis
