// Checks that the rows of a name arrive in another Raft group as they have left theirs.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/invariants/moving_rows.hpp"
#include "sim/invariants/row_image.hpp"

namespace check {

// Keys and the members of pools have models that follow them from group to group.
class MovedLocks {
 public:
  // Returns one sentence if a row has changed on its way.
  std::optional<std::string> follow(const Transition& step);

 private:
  // The rows of one name.
  struct Rows {
    base::Level level;
    std::map<lock::Token, RowImage> holds = {};
    std::map<lock::Token, RowImage> blocks = {};
    std::vector<RowImage> waiters = {};  // in the order of the queue
    std::optional<RowImage> record = {};
    std::optional<RowImage> job = {};
    std::optional<RowImage> job_without_periods = {};
  };

  static Rows rows_of(const lock::Machine& machine, const std::string& name, base::Level level);
  static const char* difference(const Rows& left, const Rows& came, const Transition& step);

  std::map<std::string, Rows> in_transit_;
};

}  // namespace check
