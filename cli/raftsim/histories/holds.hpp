// Finds the periods in which the clients of a history rely on a lock.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/check/history/history.hpp"

namespace raftsim {

// A hold lasts from the reply to its acquisition until the first call that may end it is sent.
struct HistoryHold {
  const ::check::Operation* acquisition;
  std::optional<std::int64_t> until = {};  // nullopt if no such call follows
};

// Returns the holds of one key in the order of their beginnings. The history must outlive the result.
// With `anyone_releases`, a client without a hold releases that of another client.
std::vector<HistoryHold> holds_of(const ::check::History& history, const std::string& key,
                                  bool anyone_releases);

// Returns the acquisitions of the holds that exist at the time `at`, if they have more holders than one of
// them allows, and else none.
std::vector<const ::check::Operation*> excess_holds(const std::vector<HistoryHold>& holds, std::int64_t at);

}  // namespace raftsim
