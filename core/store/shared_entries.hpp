// The log entries of all groups behind the first, in the order in which they were written: what several
// groups write at one moment lies together, and costs few pages.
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
  // What a store holds of them when it is opened.
  struct Found {
    std::map<base::GroupId, Keys> logs;  // each in the order of its log
    Keys left_over;                      // of no log any more
  };

  SharedEntries(Database& database, Found found);

  void append(base::GroupId group, const raft::Entry& entry);
  // Of that group's log: the last ones, whose places are wanted, go at once.
  void cut(base::GroupId group, std::uint64_t kept);
  // The first ones no longer count, and are swept away in time.
  void forget(base::GroupId group, std::uint64_t count);
  std::optional<raft::Entry> at(base::GroupId group, std::uint64_t place);
  // Deletes some of what no longer counts, and always more than the transaction has added.
  void sweep(std::uint64_t rows_min);
  // At once, and with it all that is left over: a later log of that group would take some of it for its own.
  void erase(base::GroupId group);
  void forget_all();
  // With the last change of a transaction: rows that are missing later are missed.
  void put_count();

 private:
  void remove(std::int64_t key);

  Database& database_;
  Found found_;
  std::int64_t last_;
  std::uint64_t count_;
  std::uint64_t added_ = 0;  // since the last sweep
  bool is_changed_ = false;

  Statement put_, get_, remove_;
  std::optional<Statement> put_count_;  // once there is a table of groups
};

}  // namespace store
