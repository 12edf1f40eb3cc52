// What a connection has not sent yet. Everything that is appended during a write leaves in the next one.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "net/transport/memory_shares.hpp"

namespace net {

class OutputBuffer {
 public:
  // Without a client, the buffer has no limit.
  void charge_to(std::shared_ptr<MemoryShares::Client> client) {
    kept_bytes_ = client ? MemoryShares::kAllowanceBytes / 4 : kUnchargedBytesKept;
    memory_ = Reservation(std::move(client));
  }
  // Returns false, and appends nothing, if the client's account has no room.
  [[nodiscard]] bool append(std::string_view bytes) {
    if (const auto needed = queued_.size() + bytes.size(); needed > queued_.capacity()) {
      if (!memory_.resize(std::max(needed, 2 * queued_.capacity()) + writing_.capacity())) return false;
    }
    queued_ += bytes;
    return true;
  }
  // Returns the bytes for the next write. They are empty if there are none, or if a write is in progress.
  std::string_view begin_write() {
    if (!writing_.empty() || queued_.empty()) return {};
    std::swap(queued_, writing_);
    return writing_;
  }
  // Returns the number of bytes that were written.
  std::size_t end_write() {
    const auto written = writing_.size();
    writing_.clear();
    if (writing_.capacity() > kept_bytes_) {
      std::string().swap(writing_);
      memory_.force(queued_.capacity());
    }
    return written;
  }
  void drop_queued() {
    std::string().swap(queued_);
    memory_.force(writing_.capacity());
  }
  std::size_t size() const { return queued_.size() + writing_.size(); }

 private:
  static constexpr std::size_t kUnchargedBytesKept = 16u << 10;

  std::string queued_, writing_;
  std::size_t kept_bytes_ = kUnchargedBytesKept;
  Reservation memory_;
};

}  // namespace net
