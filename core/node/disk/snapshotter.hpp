// Saves this server's state a chunk at a time while the server keeps working, offers it to followers that
// lag, and installs the snapshots that a leader sends. A snapshot that arrives cancels one that is being
// saved.
#pragma once

#include <optional>
#include <string>

#include "core/node/step/context.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

// Returns the machine that `reader` was fed, or an error if it is incomplete or does not match `meta`.
base::Result<lock::Machine> finish_snapshot(lock::ImageReader& reader, const raft::SnapshotMeta& meta);

class Snapshotter {
 public:
  explicit Snapshotter(Context& context) : context_(context) {}

  // Call this after every Raft message. Returns true if it has replaced the state machine.
  bool receive_chunk();
  void count_applied(std::size_t bytes) { applied_bytes_ += bytes; }
  // Starts a snapshot if the policy or an operator requires one, and passes at most one chunk to Raft.
  void save_chunk(bool is_requested, std::optional<std::uint64_t> free_bytes);
  // Freezes the state for Raft if a follower needs entries that were compacted.
  void offer();
  // Call this after every flush of Raft, to find the write that carries the last chunk.
  void on_flush(const raft::Output& output);
  // Returns true if this write completes a snapshot.
  bool on_durable(raft::WriteId write);

  // Returns true from the start of a snapshot until it is durable.
  bool is_saving() const { return saving_ || syncing_; }
  // Returns true if save_chunk() or offer() has work now.
  bool has_work() const { return can_write() || context_.raft().wants_snapshot(); }
  // Returns the disk space that the next snapshot may need beside the current one.
  std::uint64_t bytes_needed() const;

 private:
  struct Saving {
    lock::Image state;
    raft::Index at;
    std::uint64_t next_chunk = 0;
    std::string cursor = {};
    std::uint64_t bytes = 0;
  };
  // Raft has all chunks, and the snapshot is complete once `write` is durable.
  struct Syncing {
    raft::WriteId write;
    raft::SnapshotMeta meta;
    std::uint64_t bytes = 0;
  };

  bool reject(std::string why);
  bool should_start(bool is_requested, std::optional<std::uint64_t> free_bytes) const;
  // Other writes wait for at most one chunk.
  bool can_write() const { return saving_ && context_.raft().writes_under_way() < 2; }
  raft::Index first_kept_entry() const;
  void stop_saving();

  Context& context_;
  std::uint64_t applied_bytes_ = 0;  // It counts from the last snapshot.
  std::optional<Saving> saving_;
  std::optional<Syncing> syncing_;
  std::optional<lock::ImageReader> incoming_;
  std::uint64_t incoming_bytes_ = 0;
};

}  // namespace node
