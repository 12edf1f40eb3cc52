// The commands that a client sends between MULTI and EXEC.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "core/redis/commands/transaction_buffer.hpp"
#include "core/redis/protocol/limits.hpp"

namespace redis {

class MultiQueue {
 public:
  // Returns the reply to the command. A command over a limit aborts the transaction.
  Reply add(Arguments args) {
    for (const auto& argument : args) bytes_ += argument.size();
    if (bytes_ > 2 * lock::kTransactionBytesMax || commands_.size() >= kQueuedMax) {
      abort();
      return transaction_too_large();
    }
    if (!is_aborted_) commands_.push_back(std::move(args));
    return {Status{"QUEUED"}};
  }
  std::size_t bytes() const { return is_aborted_ ? 0 : bytes_; }
  void abort() {
    is_aborted_ = true;
    commands_.clear();
  }
  // Returns nullopt if the transaction was aborted.
  std::optional<std::vector<Arguments>> take() && {
    return is_aborted_ ? std::nullopt : std::optional(std::move(commands_));
  }

 private:
  std::vector<Arguments> commands_;
  std::size_t bytes_ = 0;
  bool is_aborted_ = false;
};

}  // namespace redis
