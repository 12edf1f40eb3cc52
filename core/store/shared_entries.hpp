// Stores the log entries of all groups but the first in the order in which they were written. The entries
// that several groups write at one moment are then adjacent, and cost few pages.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "core/raft/types.hpp"
#include "core/store/sqlite.hpp"

namespace store {

class SharedEntries {
 public:
  using Keys = std::deque<std::int64_t>;
  // These keys are in the store when it is opened.
  struct Found {
    std::map<base::GroupId, Keys> logs;  // Each list is in the order of its log.
    Keys left_over;                      // These belong to no log any more.
  };

  SharedEntries(Database& database, Found found);

  void append(base::GroupId group, const raft::Entry& entry);
  // Deletes all but the first `kept` entries at once, because their positions will be reused.
  void cut(base::GroupId group, std::uint64_t kept);
  // Drops the first `count` entries from the log. sweep() deletes them later.
  void forget(base::GroupId group, std::uint64_t count);
  std::optional<raft::Entry> at(base::GroupId group, std::uint64_t position);
  // Deletes some dropped entries, and always more than the transaction has added.
  void sweep(std::uint64_t rows_min);
  // Deletes the group's log and all dropped entries, which a later log of the group could take for its own.
  void erase(base::GroupId group);
  // Call this last in a transaction. It stores the number of rows, so that a missing row is detected.
  void put_count();

 private:
  void remove(std::int64_t key);

  Database& database_;
  Found found_;
  std::int64_t last_;
  std::uint64_t count_;
  std::uint64_t added_ = 0;  // It counts from the last sweep.
  bool is_changed_ = false;

  Statement put_, get_, remove_;
  std::optional<Statement> put_count_;  // It is prepared once the table of groups exists.
};

}  // namespace store
