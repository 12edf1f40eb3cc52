// Decides from repeated polls of the servers' health whether the next server may be restarted.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/lockctl/output/json.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// Returns true if the server is caught up. A server older than 0.3.0 does not report that, and counts as
// caught up if it knows a leader and has committed the log up to `index`.
bool is_caught_up(const lock::Health& health, std::uint64_t index);
// Returns a line with the reason for each server that has replied and is not caught up.
std::vector<std::string> not_caught_up(const std::vector<ServerHealth>& servers, std::uint64_t index);

class CatchUpCheck {
 public:
  CatchUpCheck();

  // Returns one line for each thing to wait for, or none if all members are caught up and no membership
  // change is pending. It also requests the lists of members and groups, each for at most `within`.
  std::vector<std::string> pending(const std::vector<ServerHealth>& servers, base::Duration within);

 private:
  base::Instant started_;
  // Older servers must reach the end that the log had when this term was first seen.
  std::uint64_t term_ = 0;
  std::uint64_t index_ = 0;
};

}  // namespace lockctl
