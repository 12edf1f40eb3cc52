// Collects the rows of a merge. States of different moments can contradict each other, so it drops or repairs
// whatever one machine could not hold.
#pragma once

#include <map>
#include <string>

#include "core/state/snapshot/merge_sources.hpp"

namespace lock {

// Times are by the clock of the first group's newest replica.
struct MergedRows {
  Counters last;  // No number that any source has issued is issued again.
  std::map<SessionId, Session> sessions = {};
  std::map<Token, Hold> holds = {};
  std::map<Token, Block> blocks = {};
  RecordStore::Rows records = {};
  KeyStore::Rows keys = {};
  std::map<std::string, Job> jobs = {};
  std::map<std::string, PoolMember> members = {};
};

// Requires a replica of the first group.
MergedRows merge_rows(const MergeSources& sources);

}  // namespace lock
