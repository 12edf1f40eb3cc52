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

using Logs = std::map<base::GroupId, raft::Recovered>;

class CommitMark {
 public:
  // `logs` is what the database holds. Changes nothing.
  static base::Variant<CommitMark, Failure> read(Files& files, const std::string& folder,
                                                 const Identity& identity, const Logs& logs);
  // Describes what the database lacked when it was read, or is empty.
  const std::string& loss() const { return loss_; }
  // Describes in the same way what `logs` lack of `other`, another state of the same store.
  static std::string loss_against(const Logs& logs, const Logs& other);

  // The methods below require this.
  std::optional<Failure> open(Files& files, const std::string& folder);
  // Call it when the writes are durable.
  void record(std::span<const raft::Write> writes);
  // The first mark after a checkpoint is synced, so that a missing WAL is noticed after a power loss too.
  void on_checkpoint() { sync_ = Sync::after_next_record; }
  // Returns an error number, or 0.
  int sync_if_needed();
  // Lengthens the file by one byte if anything was recorded. rsync skips a file whose size and second of
  // modification are unchanged, and an old mark would not reveal that it has skipped the database too.
  void on_close();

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

  explicit CommitMark(const Identity& identity);
  static Progress progress_of(const raft::Recovered& log);
  static std::string loss_of(base::GroupId group, const raft::Recovered& log, const Progress& reached);
  void read_slots(std::string_view content, const Logs& logs);
  Slot& slot_of(base::GroupId group, base::NodeId replica);
  std::string encode(base::GroupId group, const Slot& slot) const;

  std::unique_ptr<Files::Handle> file_;
  std::string owner_;  // The checksum covers this, so the marks of another server are invalid.
  std::map<base::GroupId, Slot> slots_;
  std::string content_;
  std::string loss_;
  std::size_t size_ = 0;  // of the file
  bool has_recorded_ = false;
  Sync sync_ = Sync::after_next_record;
};

}  // namespace store
