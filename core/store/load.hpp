// Reading a store: everything is checked before anything of it is believed.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/store/rows.hpp"
#include "core/store/shared_entries.hpp"
#include "core/store/sqlite.hpp"

namespace store {

struct Contents {
  struct Log {
    Shelf shelf;
    std::vector<raft::Entry> entries;
    std::vector<base::Bytes> pieces;
  };
  Meta meta;
  std::map<base::GroupId, Log> logs;  // at least that of the first group
  SharedEntries::Found shared;
};
// What is left over (entries before the log's beginning, pieces of another generation) is passed over. May
// throw SqliteError. `newest`: the highest level whose log is read.
base::Variant<Contents, Failure> load(Database& database, const std::string& folder, base::Level newest);
// Reads everything but the chunks of the snapshots, and checks neither the format nor SQLite's structures.
base::Result<Contents> load_logs(Database& database);

}  // namespace store
