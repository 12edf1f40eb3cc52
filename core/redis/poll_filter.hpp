// Tells the polls of a waiting client from renewals. Their scripts look alike, but a poll changes nothing.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "core/base/fnv1a.hpp"
#include "core/redis/commands/commands.hpp"

namespace redis {

class PollFilter {
 public:
  using Call = std::uint64_t;

  // Identifies a call by its first arguments, which for a script are the script and its first key.
  static Call call_of(const Arguments& args) {
    auto hash = base::kFnvOffsetBasis<Call>;
    for (std::size_t i = 0; i < std::min<std::size_t>(args.size(), 4); ++i) hash = base::fnv1a(args[i], hash);
    return hash;
  }

  // Returns true if the call has changed nothing, and the connection has written nothing since.
  bool is_poll(Call call) const { return std::ranges::find(polls_, call) != polls_.end(); }
  void on_no_change(Call call) {
    if (!is_poll(call)) polls_.at(next_++ % polls_.size()) = call;
  }
  void on_write() { polls_ = {}; }

 private:
  std::array<Call, 8> polls_{};
  std::size_t next_ = 0;
};

}  // namespace redis
