// The file `committed`, which records how far each log had come at the last commit. It reveals that the
// database has lost transactions, as it does with a missing or truncated WAL.
//
// The file is written after the sync of a commit, so it is never ahead of an intact database. It needs no
// sync of its own: an older, torn or missing mark only detects less.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "core/store/store.hpp"

namespace store {

inline constexpr const char* kCommitMarkName = "committed";

class CommitMark {
 public:
  // `logs` is what the database holds.
  static base::Variant<CommitMark, Failure> open(Files& files, const std::string& folder,
                                                 const Identity& identity,
                                                 const std::map<base::GroupId, raft::Recovered>& logs);

  // Describes what the database lacked when it was opened, or is empty.
  const std::string& loss() const { return loss_; }
  // Call it when the writes are durable.
  void record(std::span<const raft::Write> writes);
  // The first mark after a checkpoint is synced, so that a missing WAL is noticed after a power loss too.
  void on_checkpoint() { sync_ = Sync::after_next_record; }
  // Returns an error number, or 0.
  int sync_if_needed();

 private:
  // No correct sequence of Raft's writes lowers this, so it also holds if an older version has used the
  // database since. Entries of earlier terms may be replaced, and therefore do not count.
  struct Progress {
    raft::Term term;
    raft::Index index;  // of the last entry if that has this term, and otherwise 0
    bool has_voted = false;
    bool operator==(const Progress&) const = default;
  };
  struct Slot {
    std::size_t position = 0;
    base::NodeId replica;
    Progress progress;
  };
  enum class Sync { no, after_next_record, now };

  CommitMark(std::unique_ptr<Files::Handle> file, const Identity& identity);
  void read_slots(std::string_view content, const std::map<base::GroupId, raft::Recovered>& logs);
  Slot& slot_of(base::GroupId group, base::NodeId replica);
  std::string encode(base::GroupId group, const Slot& slot) const;

  std::unique_ptr<Files::Handle> file_;
  std::string owner_;  // The checksum covers this, so the marks of another server are invalid.
  std::map<base::GroupId, Slot> slots_;
  std::string content_;
  std::string loss_;
  Sync sync_ = Sync::after_next_record;
};

}  // namespace store
