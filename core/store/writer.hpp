// Carries writes out on the open database, and clears away, a slice a transaction, what they have left over.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>

#include "core/raft/types.hpp"
#include "core/store/rows.hpp"
#include "core/store/shared_entries.hpp"
#include "core/store/sqlite.hpp"
#include "core/store/store.hpp"

namespace store {

// After a SqliteError, or a failed CHECK, it isn't used again: what it knows may be ahead of the disk.
class Writer {
 public:
  // The database is prepared, loaded and stands still: `shelves` are what it holds.
  Writer(Database& database, const std::map<base::GroupId, Shelf>& shelves, SharedEntries::Found shared,
         Sweep slice);

  // Removes what no snapshot and no log counts any more, all at once: unfinished pieces among it.
  void tidy();
  // One transaction.
  void carry_out(std::span<const raft::Write> writes);

 private:
  struct Staged {
    std::uint64_t generation = 0;
    std::uint64_t pieces = 0;
    std::uint64_t bytes = 0;
  };

  // What is known of one group's log.
  struct Log {
    base::GroupId group;
    Shelf shelf;
    Staged staged;        // of a generation of its own; none: the snapshot is complete
    bool is_new = false;  // to the database
    bool is_changed = false;  // but for its entries
  };

  Log& log_of(const raft::Write& write);
  void erase(base::GroupId group);
  void apply(const raft::Write& write);
  void stage(Log& log, const raft::SnapshotPart& part);
  void truncate(Log& log, raft::Index from);
  void compact(Log& log, raft::Index to);
  void append(Log& log, const raft::Entry& entry);
  std::optional<raft::Entry> entry_at(const Log& log, raft::Index index);
  void check_snapshot_and_log_agree(const Log& log);
  void finish();
  void put(Log& log);
  void sweep();
  void put(Statement& statement, std::string_view bytes);
  // Deletes at most `rows`; whether that was all.
  bool sweep_entries(std::uint64_t rows);
  bool sweep_pieces(std::int64_t from, std::int64_t before, std::uint64_t rows);

  Database& database_;
  Sweep sweep_;
  std::map<base::GroupId, Log> logs_;
  SharedEntries shared_;
  bool swept_entries_ = true;      // of the first group
  std::uint64_t generation_ = 0;   // the newest
  std::set<std::uint64_t> swept_;  // generations that no longer count, until their pieces are gone
  // In the transaction under way.
  std::uint64_t entries_put_ = 0, pieces_put_ = 0;
  std::set<base::GroupId> written_;

  Statement begin_, commit_;
  Statement put_state_, put_snapshot_;
  std::optional<Statement> put_shelf_;  // once there is a table of groups
  Statement put_entry_, get_entry_, truncate_, sweep_entries_;
  Statement put_piece_, sweep_pieces_;
};

}  // namespace store
