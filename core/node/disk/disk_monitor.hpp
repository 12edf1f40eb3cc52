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

  // Returns the members whose full disks keep the state from growing. A leader knows them before its entry
  // with that list is committed, which may need space itself.
  const std::vector<NodeId>& blocking_members() const { return blocking_; }

  // The state may grow only while a majority has space for its next snapshot. Followers report to the leader,
  // which otherwise writes the list of full disks to the log, so that all replicas refuse the same requests.
  // A full leader transfers leadership to a voter that has space.
  void check_space(std::uint64_t bytes_needed);
  // Transfers leadership while a write hangs. The followers can commit without the leader's disk, so the
  // leader would otherwise continue and keep every unwritten entry in memory.
  void check_stall();

 private:
  enum class Space { enough, full, unknown };

  Space space_of(NodeId member) const;
  std::vector<NodeId> find_blocking_members() const;
  void leave_full_disk();

  Context& context_;
  std::optional<std::uint64_t> free_bytes_;
  bool is_full_ = false;
  std::vector<NodeId> noted_full_;
  std::vector<NodeId> blocking_;
  std::optional<Instant> last_transfer_for_space_;
  std::optional<raft::Position> proposed_;  // This entry carries the latest list of full disks.
  std::optional<Instant> last_transfer_;    // It is set while the disk hangs.
};

}  // namespace node
