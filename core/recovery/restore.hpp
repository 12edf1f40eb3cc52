// Restores a cluster from a backup: it reads the file and builds the writes for the store of the first
// server.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.hpp"
#include "core/base/result.hpp"
#include "core/node/step/tuning.hpp"
#include "core/raft/types.hpp"
#include "core/recovery/recovery.hpp"
#include "core/recovery/spool.hpp"
#include "core/state/machine.hpp"
#include "core/state/snapshot/backup.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

struct Backup {
  wire::BackupHead head;
  std::vector<std::size_t> chunks;  // These blocks of the spool encode the state.
  std::uint64_t bytes = 0;          // This is the size of all chunks.
  lock::Machine machine;            // It lacks the records and keys on which nothing else depends.
  std::uint64_t other_records = 0;  // These are the records that it lacks.
  std::uint64_t other_keys = 0;
};

// Reads the file in slices of any size, and verifies every checksum and every invariant of the state. It must
// not be used after an error.
class BackupBuilder {
 public:
  // Without a spool, the backup is only verified and has no chunks.
  explicit BackupBuilder(Spool* spool);
  BackupBuilder(const BackupBuilder&) = delete;
  BackupBuilder& operator=(const BackupBuilder&) = delete;

  base::Status feed(std::string_view bytes);
  // Call this once, at the end of the file.
  base::Result<Backup> finish();

 private:
  base::Status take(wire::BackupReader::Part part);

  Spool* spool_;
  wire::BackupReader reader_;
  lock::ImageReader snapshot_{lock::Limits{}};
  Backup backup_;
};

// Returns a backup of the state, with an empty head. A recovery restores such a backup.
Backup backup_of(const lock::Machine& machine, Spool& spool);

// Reads the whole state into memory.
base::Result<lock::Machine> whole_state_of(const Backup& backup, Spool& spool);

// This is the id of the first server of the new cluster.
constexpr base::NodeId kFirstServer{1};

// Returns the state of that server as the backup alone defines it.
Remains remains_of(const Backup& backup, const std::string& address);

// Passes the writes for a new store to `write`, in order, until that
// returns false. The last chunk, which completes the snapshot, shares a write with the entries that found the
// new cluster (refounding()).
base::Status write_restored(const Backup& backup, Spool& spool, const raft::SnapshotMeta& snapshot,
                            raft::Write refounding, const std::function<bool(raft::Write)>& write,
                            const Tuning& tuning = {});

}  // namespace node
