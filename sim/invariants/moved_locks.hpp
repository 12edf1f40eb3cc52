// Checks that holds, blocks and waiting requests arrive in another Raft group as they have left theirs.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/invariants/moving_rows.hpp"

namespace check {

class MovedLocks {
 public:
  // Returns one sentence if a row has changed on its way.
  std::optional<std::string> follow(const Transition& step);

 private:
  // The rows of one name. Each digest has the times that are left, not those of a log clock.
  struct Rows {
    std::map<lock::Token, std::uint64_t> holds;
    std::map<lock::Token, std::uint64_t> blocks;
    std::vector<std::uint64_t> waiters;  // in the order of the queue
  };
  static Rows rows_of(const lock::Machine& machine, const std::string& name);
  static const char* difference(const Rows& left, const Rows& came, const Transition& step);

  std::map<std::string, Rows> in_transit_;
};

}  // namespace check
