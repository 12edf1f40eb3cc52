// Freezes this server's state for a client's backup and serves it chunk by chunk. The state at one entry has
// the same chunks on every replica, so the entry's index alone identifies a backup.
#pragma once

#include <map>

#include "core/node/step/context.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

class Backups {
 public:
  explicit Backups(Context& context) : context_(context) {}

  // A query with index 0 starts a backup of the applied state.
  lock::Reply read(const lock::GetBackup& query);
  // Drops the backups whose clients have stopped reading.
  void expire();
  bool empty() const { return backups_.empty(); }

 private:
  struct Frozen {
    raft::SnapshotMeta meta;
    lock::Image state;
    Instant last_read;
    bool is_evictable = false;
  };

  bool evict_one();

  Context& context_;
  std::map<std::uint64_t, Frozen> backups_;  // The key is the entry's index.
};

}  // namespace node
