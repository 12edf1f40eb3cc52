// Limits the large replies that one step builds for one caller, so that no caller's queries can keep the
// server from other work or fill its memory. The caller's further queries are postponed with Busy.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>

#include "core/api/identity.hpp"
#include "core/api/request.hpp"

namespace node {

class ReplyBudget {
 public:
  explicit ReplyBudget(std::size_t bytes_per_step) : bytes_per_step_(bytes_per_step) {}

  void begin_step() { callers_.clear(); }
  bool has_room(const lock::Identity& by) const {
    const auto caller = callers_.find(key_of(by));
    return caller == callers_.end() || caller->second.bytes < bytes_per_step_;
  }
  // A small reply costs no more than its request, so it is free.
  void charge(const lock::Identity& by, std::size_t bytes) {
    if (bytes > std::min(kSmallReplyBytes, bytes_per_step_)) callers_[key_of(by)].bytes += bytes;
  }
  // Each delay is longer than the last, so that the queries do not all return in one step.
  lock::Busy postpone(const lock::Identity& by) {
    auto& delay = callers_[key_of(by)].delay;
    delay = std::min(delay + lock::Millis(1), kDelayMax);
    return {delay, refusal(lock::Code::server_busy)};
  }

 private:
  static constexpr std::size_t kSmallReplyBytes = 2u << 10;
  static constexpr lock::Millis kDelayMax{250};

  struct Used {
    std::size_t bytes = 0;
    lock::Millis delay{5};
  };
  static const std::string& key_of(const lock::Identity& by) { return by.key.empty() ? by.name : by.key; }

  std::size_t bytes_per_step_;
  std::map<std::string, Used> callers_;
};

}  // namespace node
