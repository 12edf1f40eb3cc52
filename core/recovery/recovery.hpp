// A majority is gone for good: what is left at one server, and what makes a cluster of it alone.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/api/types.hpp"
#include "core/base/result.hpp"
#include "core/node/writes/epoch.hpp"
#include "core/raft/types.hpp"
#include "core/recovery/ranges_at_risk.hpp"
#include "core/state/machine.hpp"

namespace node {

struct Remains {
  base::NodeId self;
  std::string address;
  raft::HardState hard_state;
  raft::Index snapshot;
  raft::Position last;
  base::LogTime stamp;
  raft::Configuration members;  // the newest that this server knows, committed or not
  // Once the whole log has been applied, committed or not.
  std::uint64_t sessions = 0, locks = 0, records = 0, keys = 0;
  lock::Token token{};            // the last that was given out
  lock::Token highest{};          // of that and the last revision
  lock::Millis longest_lease{0};  // that anybody may have, by the bounds that were known here
  // The state of all groups, merged into one. It is null for a backup, whose state is in a spool.
  std::shared_ptr<const lock::Machine> state = {};
  std::vector<RangeAtRisk> at_risk = {};
  bool had_groups = false;
  bool may_lack_settings = false;  // The first group could commit entries without the given servers.
  base::NodeId newest_log = {};    // The server whose log of the first group gave `last` and `members`.
};

// What a server has stored.
struct DataDirectory {
  base::NodeId server;
  std::string address;
  std::map<base::GroupId, raft::Recovered> logs;
};

// Applies the whole log, committed or not.
base::Result<lock::Machine> replay(raft::Recovered log, const lock::Limits& limits);

// Merges all logs of the directories. The first directory is that of the server that is to continue. `limits`
// are those that the servers were started with.
base::Result<Remains> look_at(std::vector<DataDirectory> directories, const lock::Limits& limits = {});

// Of a server that has a snapshot and nothing else, such as one that is made of a backup.
Remains remains_of(base::NodeId self, const std::string& address, const raft::SnapshotMeta& snapshot,
                   const lock::Machine& machine);

// Returns the metadata of the snapshot with which the new cluster begins. Its index skips the positions that
// watchers of the old cluster may know, so that they get a reset.
raft::SnapshotMeta first_snapshot(const Remains& remains, lock::Token epoch);

// Returns the entries that follow that snapshot: a configuration with this server as the only member, and
// lock::Recover. Tokens continue above `epoch`.
raft::Write refounding(const Remains& remains, lock::Token epoch, lock::Millis grant_after, std::string note);

}  // namespace node
