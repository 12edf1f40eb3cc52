// Checks that a retry gets the whole reply of the first attempt, in whichever group it arrives.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/invariants/moving_rows.hpp"

namespace check {

class RepeatedReplies {
 public:
  // Returns one sentence if a reply differs from an earlier one to the same request.
  std::optional<std::string> follow(const Transition& step);

 private:
  // The replies that were stored and are not yet acknowledged.
  std::map<lock::SessionId, std::map<lock::Sequence, lock::Reply>> stored_;
};

}  // namespace check
