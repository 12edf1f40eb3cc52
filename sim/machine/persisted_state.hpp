// The durable contents of a server's disk: the log and the snapshot of each of its groups.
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

  // Applies the fields in the order that raft::Write specifies. A write that does not fit fails a CHECK.
  void carry_out(const raft::Write& write);
  const raft::Recovered& all() const { return all_; }
  raft::Recovered take() && { return std::move(all_); }
  base::Level level() const { return raft::level_of(all_.snapshot, all_.entries); }
  // Returns the size of the entries and snapshot chunks.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t chunks() const { return all_.pieces.size() + staged_.size(); }
  // Drops the chunks of an incomplete snapshot.
  void drop_staged();

 private:
  void stage(const raft::SnapshotPart& part);
  void truncate(raft::Index from);
  void compact(raft::Index to);
  raft::Index next_index() const { return raft::Index(first_.value + all_.entries.size()); }

  raft::Recovered all_;
  raft::Index first_{1};  // the first index of the log, even if it is empty
  std::vector<base::Bytes> staged_;
  std::uint64_t bytes_ = 0;
};

using Recovered = std::map<base::GroupId, raft::Recovered>;

class PersistedState {
 public:
  PersistedState() = default;
  explicit PersistedState(Recovered found);

  // The first write to a group creates it.
  void carry_out(const raft::Write& write);
  const raft::Recovered& of(base::GroupId group) const;
  Recovered all() const;
  // Returns the level of the first group, which is the level of the store.
  base::Level level() const { return logs_.at(base::GroupId(0)).level(); }
  std::uint64_t bytes() const;
  std::uint64_t chunks() const;
  void drop_staged();

 private:
  std::map<base::GroupId, PersistedLog> logs_{{base::GroupId(0), {}}};
};

// Returns the approximate size on disk.
std::uint64_t bytes_of(const raft::Entry& entry);

bool is_same(const raft::Recovered& a, const raft::Recovered& b);
bool is_same(const Recovered& a, const Recovered& b);

}  // namespace sim
