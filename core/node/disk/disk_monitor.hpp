// Reacts to a disk that is full or hangs.
#pragma once

#include <optional>
#include <vector>

#include "core/node/step/context.hpp"

namespace node {

class DiskMonitor {
 public:
  explicit DiskMonitor(Context& context) : context_(context) {}

  void set_free_bytes(std::uint64_t bytes) { free_bytes_ = bytes; }
  // Returns nullopt until the host has measured the disk.
  std::optional<std::uint64_t> free_bytes() const { return free_bytes_; }
  bool is_full() const { return is_full_; }

  // The state may grow only while every member has space for its next snapshot. Followers report to the
  // leader, which writes the list of full disks to the log, so that all replicas refuse the same requests.
  void check_space(std::uint64_t bytes_needed);
  // Transfers leadership while a write hangs. The followers can commit without the leader's disk, so the
  // leader would otherwise continue and keep every unwritten entry in memory.
  void check_stall();

 private:
  std::vector<NodeId> full_members() const;

  Context& context_;
  std::optional<std::uint64_t> free_bytes_;
  bool is_full_ = false;
  std::vector<NodeId> noted_full_;
  std::optional<raft::Position> proposed_;  // This entry carries the latest list of full disks.
  std::optional<Instant> last_transfer_;    // It is set while the disk hangs.
};

}  // namespace node
