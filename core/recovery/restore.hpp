// A cluster that begins with a backup: what the file holds, and what the store of its first server is made
// of.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.hpp"
#include "core/base/result.hpp"
#include "core/raft/types.hpp"
#include "core/recovery/recovery.hpp"
#include "core/state/machine.hpp"
#include "core/state/snapshot/backup.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

struct Backup {
  wire::BackupHead head;
  std::vector<base::Bytes> pieces;
  std::uint64_t bytes = 0;  // of them
  lock::Machine machine;    // what they are the image of
};

// Takes the file in any cuts, and looks at every checksum and every rule of the state. After an error it
// isn't used again.
class BackupBuilder {
 public:
  base::Status feed(std::string_view bytes);
  // The file has ended. Once.
  base::Result<Backup> finish();

 private:
  base::Status take(wire::BackupReader::Part part);

  wire::BackupReader reader_;
  lock::ImageReader image_{lock::Limits{}};
  Backup backup_;
};

// The first server of the new cluster.
constexpr base::NodeId kFirstServer{1};

// That server, as the backup alone makes it.
Remains remains_of(const Backup& backup, const std::string& address);

// What its store, created with `remains.members`, is to write, in this order. The last piece, which makes a
// snapshot of them all, goes with the entries that make another cluster of it (refounding()).
std::vector<raft::Write> writes_of(const Backup& backup, const Remains& remains, raft::Write refounding);

}  // namespace node
