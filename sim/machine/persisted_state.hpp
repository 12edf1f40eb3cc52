// What writes make of a server's disk: the log and the snapshot of each of its groups.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "core/raft/types.hpp"

namespace sim {

class PersistedLog {
 public:
  PersistedLog() = default;
  explicit PersistedLog(raft::Recovered found);

  // Its fields in the order that raft::Write promises. CHECKs that it fits what is there.
  void carry_out(const raft::Write& write);
  const raft::Recovered& all() const { return all_; }
  raft::Recovered take() && { return std::move(all_); }
  base::Level level() const { return raft::level_of(all_.snapshot, all_.entries); }
  // Of entries and pieces.
  std::uint64_t bytes() const { return bytes_; }
  // Of a snapshot that isn't complete.
  void drop_staged();

 private:
  void stage(const raft::SnapshotPart& part);
  void truncate(raft::Index from);
  void compact(raft::Index to);
  raft::Index next_index() const { return raft::Index(first_.value + all_.entries.size()); }

  raft::Recovered all_;
  raft::Index first_{1};  // where the log begins, with or without an entry there
  std::vector<base::Bytes> staged_;
  std::uint64_t bytes_ = 0;
};

using Recovered = std::map<base::GroupId, raft::Recovered>;

class PersistedState {
 public:
  PersistedState() = default;
  explicit PersistedState(Recovered found);

  // A group that isn't there begins with it.
  void carry_out(const raft::Write& write);
  void forget_others();  // all groups but the first
  const raft::Recovered& of(base::GroupId group) const;
  Recovered all() const;
  // That of the first group, which the store is marked with.
  base::Level level() const { return logs_.at(base::GroupId(0)).level(); }
  std::uint64_t bytes() const;
  void drop_staged();

 private:
  std::map<base::GroupId, PersistedLog> logs_{{base::GroupId(0), {}}};
};

// About what it takes on a disk.
std::uint64_t bytes_of(const raft::Entry& entry);

bool is_same(const raft::Recovered& a, const raft::Recovered& b);
bool is_same(const Recovered& a, const Recovered& b);

}  // namespace sim
