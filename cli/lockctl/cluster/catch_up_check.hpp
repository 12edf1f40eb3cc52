// Decides from repeated polls of the servers' health whether the next server may be restarted.
#pragma once

#include <string>
#include <vector>

#include "cli/lockctl/output/json.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// Returns a line with the reason for each server that has replied and is not caught up.
std::vector<std::string> not_caught_up(const std::vector<ServerHealth>& servers);

class CatchUpCheck {
 public:
  CatchUpCheck();

  // Returns one line for each thing to wait for, or none if all members are caught up and no membership
  // change is pending. It also requests the lists of members and groups, each for at most `within`.
  std::vector<std::string> pending(const std::vector<ServerHealth>& servers, base::Duration within);

 private:
  base::Instant started_;
};

}  // namespace lockctl
