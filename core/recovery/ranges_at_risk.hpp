// Finds the ranges for which a recovery has no data, or may not have the newest.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/state/snapshot/merge_sources.hpp"

namespace node {

struct RangeAtRisk {
  enum class Risk : std::uint8_t {
    lost,         // No given directory has owned the range. A move may have left copies of some rows.
    outdated,     // The range is known to have had a later state than any given directory has.
    unconfirmed,  // Its group could commit entries without the given servers.
  };

  lock::KeyRange names;
  Risk risk = Risk::lost;
  base::GroupId group;                // that is last known to have owned the range
  std::vector<base::NodeId> servers;  // whose data directories would help
};

// What the given directories have of one group.
struct GroupRemains {
  std::optional<lock::Machine> newest;
  bool has_all_commits = false;      // Every majority of the group includes a given server.
  std::vector<base::NodeId> absent;  // its other servers
};

// `groups` has a replica of the first group. Returns the ranges in order.
std::vector<RangeAtRisk> find_ranges_at_risk(const lock::Provenance& provenance,
                                             std::map<base::GroupId, GroupRemains> groups);

}  // namespace node
