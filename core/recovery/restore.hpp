// Restores a cluster from a backup: it reads the file and builds the writes for the store of the first
// server.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.hpp"
#include "core/base/result.hpp"
#include "core/node/step/tuning.hpp"
#include "core/raft/types.hpp"
#include "core/recovery/recovery.hpp"
#include "core/state/machine.hpp"
#include "core/state/snapshot/backup.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

struct Backup {
  wire::BackupHead head;
  std::vector<base::Bytes> pieces;
  std::uint64_t bytes = 0;  // This is the size of all chunks.
  lock::Machine machine;    // The chunks encode this state.
};

// Reads the file in slices of any size, and verifies every checksum and every invariant of the state. It must
// not be used after an error.
class BackupBuilder {
 public:
  base::Status feed(std::string_view bytes);
  // Call this once, at the end of the file.
  base::Result<Backup> finish();

 private:
  base::Status take(wire::BackupReader::Part part);

  wire::BackupReader reader_;
  lock::ImageReader snapshot_{lock::Limits{}};
  Backup backup_;
};

// This is the id of the first server of the new cluster.
constexpr base::NodeId kFirstServer{1};

// Returns the state of that server as the backup alone defines it.
Remains remains_of(const Backup& backup, const std::string& address);

// Returns the writes, in order, for a store that was created with `remains.members`. The last chunk, which
// completes the snapshot, shares a write with the entries that found the new cluster (refounding()).
std::vector<raft::Write> writes_of(const Backup& backup, const Remains& remains, raft::Write refounding,
                                   const Tuning& tuning = {});

}  // namespace node
