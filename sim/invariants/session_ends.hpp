// Checks that a Raft group never has an active copy of a session that it has ended, and that the names for
// which it had replies do not meet the session in another group. A late copy of a request would then be
// applied twice, but few runs have such a copy at that moment.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/invariants/moving_rows.hpp"

namespace check {

class SessionEnds {
 public:
  // Returns one sentence if an import has left such a session in the group.
  std::optional<std::string> follow(const Transition& step);

 private:
  struct End {
    std::uint64_t moves = 0;         // the group's count of moves at that time
    std::vector<std::string> names;  // of the replies that the group has dropped
  };
  void record(const Transition& step);
  const End* find_end(lock::GroupId group, lock::SessionId id) const;

  // By owning group. Earlier sessions may have ended before this check began.
  std::map<lock::GroupId, lock::SessionId> first_checked_;
  std::map<std::pair<lock::GroupId, lock::SessionId>, End> ends_;
};

}  // namespace check
