// A request for several names moves them into one group, and each such name costs the map two ranges. This
// finds those names, so that the idle ones can return to the group that owns the range around them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/host/placement/round.hpp"

namespace host {

class BorrowedNames {
 public:
  void give_back(Round& round);

 private:
  Instant next_scan_;
  std::string cursor_;                   // The next scan begins here.
  std::map<std::string, GroupId> seen_;  // by the previous scan, with the groups that had them
};

}  // namespace host
