// The work of scripts, as scenarios/commands.md defines it, and its overlaps.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/client/hold_log.hpp"

namespace sim {

struct WorkSpan {
  std::vector<std::string> names;                   // as granted, or else as requested
  lock::Token token;                                // 0 if the lock was not granted
  std::map<std::string, std::uint32_t> slots = {};  // by name: 1 if exclusive, and absent if shared
  bool is_guarded = true;                           // lockctl stops the work before its hold ends.
  bool is_detached = false;                         // The hold may outlast the script.
  bool has_lease = true;                            // The hold ends by itself.
  bool will_expire = false;                         // The hold does so even if its script continues.
  bool was_released = false;                        // It has no token since the release of another name.
  std::string call = {};  // that has requested the lock, such as "lockctl acquire -n a"
  int code = 0;           // of that call, if it got no token
  Place place = kNobody;
  Time started = {}, ended = {};

  bool has(const std::string& name) const { return std::ranges::count(names, name) > 0; }
};

// Two pieces of work under a name that had no free slot for the later one.
struct WorkOverlap {
  std::string name;
  WorkSpan earlier, later;  // by their starts
  bool had_hold_ended;      // Both had a hold, and the servers had ended one when they granted the other.

  // Returns the work that had no lock, or else the work whose hold was the first.
  const WorkSpan& culprit() const { return earlier.token < later.token ? earlier : later; }
};

// Returns one overlap for each piece of work that began too early, in the order of their starts.
std::vector<WorkOverlap> find_overlaps(std::vector<WorkSpan> spans, const HoldLog& holds);

}  // namespace sim
