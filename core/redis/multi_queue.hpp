// The commands that a client sends between MULTI and EXEC.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "core/base/heap_bytes.hpp"
#include "core/redis/commands/transaction_buffer.hpp"
#include "core/redis/protocol/limits.hpp"

namespace redis {

class MultiQueue {
 public:
  // Returns the reply to the command. A command over a limit aborts the transaction.
  Reply add(Arguments args) {
    for (const auto& argument : args) payload_bytes_ += argument.size();
    if (!is_aborted_) {
      args.shrink_to_fit();
      argument_memory_ += base::heap_bytes(args);
      commands_.push_back(std::move(args));
    }
    if (payload_bytes_ > 2 * lock::kTransactionBytesMax || commands_.size() > kQueuedMax ||
        bytes() > kQueuedMemoryMax) {
      abort();
      return transaction_too_large();
    }
    return {Status{"QUEUED"}};
  }
  // Returns the memory that the queued commands occupy.
  std::size_t bytes() const { return argument_memory_ + commands_.capacity() * sizeof(Arguments); }
  void abort() {
    is_aborted_ = true;
    commands_ = std::vector<Arguments>();
    argument_memory_ = 0;
  }
  const std::vector<Arguments>& commands() const { return commands_; }
  // Returns nullopt if the transaction was aborted.
  std::optional<std::vector<Arguments>> take() && {
    return is_aborted_ ? std::nullopt : std::optional(std::move(commands_));
  }

 private:
  std::vector<Arguments> commands_;
  std::size_t payload_bytes_ = 0;
  std::size_t argument_memory_ = 0;
  bool is_aborted_ = false;
};

}  // namespace redis
