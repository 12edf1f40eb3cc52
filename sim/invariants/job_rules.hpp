// Rules for the parts of a job's row that JobModel does not predict.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/invariants/moving_rows.hpp"

namespace check {

class JobRules {
 public:
  // Returns one sentence if the transition is wrong.
  std::optional<std::string> follow(const Transition& step);

 private:
  std::optional<std::string> follow_moves(const Transition& step);

  std::map<std::string, std::pair<lock::Job, std::int64_t>> in_transit_;  // with the time by its clock
};

}  // namespace check
