// A majority is gone for good: what is left at one server, and what makes a cluster of it alone.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "core/lock/machine.hpp"
#include "core/lock/types.hpp"
#include "core/raft/types.hpp"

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
  std::uint64_t sessions = 0, locks = 0, records = 0;
  lock::Token token{};            // the last that was given out
  lock::Millis longest_lease{0};  // that anybody may have, by the bounds that were known here
  // Where names lived in several groups: all of them together. The cluster goes on with one.
  std::shared_ptr<const lock::Machine> united = {};
  std::map<base::GroupId, std::vector<base::NodeId>> missing = {};  // had names, on these other servers
};

// Of every group but the first the newer log counts: `mine`, or that of another server's folder.
void take_newer(std::map<base::GroupId, raft::Recovered>& mine, base::GroupId group, raft::Recovered other);

// Reads the whole logs of all groups; error: what is there can't be gone on from. Term, entries and members
// are those of the first.
base::Result<Remains> look_at(base::NodeId self, const std::string& address,
                              std::map<base::GroupId, raft::Recovered> recovered);

// Of a server that has a snapshot and nothing else, such as one that is made of a backup.
Remains remains_of(base::NodeId self, const std::string& address, const raft::SnapshotMeta& snapshot,
                   const lock::Machine& machine);

// Every token that this cluster gives out is below: those of the lost end of its log as well.
lock::Token next_epoch(lock::Token token);
// The same, and another one at each moment, so that two recoveries of the same state, such as two restores of
// one backup, begin apart: two million tokens for each second between them, more than a cluster gives out in
// that time. `since_2020`: by a clock that is right. Error: there are no tokens left, which a right clock
// says in 2093.
base::Result<lock::Token> epoch_at(lock::Token token, std::chrono::nanoseconds since_2020);

// Appends to what remains, in a new term: this server as the only member, and the state machine's part of it.
// Its store forgets every group but the first.
// `epoch`: tokens go on above it.
raft::Write refounding(const Remains& remains, lock::Token epoch, lock::Millis grant_after, std::string note);

}  // namespace node
