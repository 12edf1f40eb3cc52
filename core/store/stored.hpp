// Reads and verifies a data directory, and leaves its database and its WAL as they are.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/store/commit_mark.hpp"
#include "core/store/folder.hpp"
#include "core/store/rows.hpp"
#include "core/store/shared_entries.hpp"

namespace store {

struct Stored {
  FolderLock lock;
  Meta meta;
  std::string address;  // See Store::address().
  Logs logs;
  std::map<base::GroupId, Shelf> shelves;
  SharedEntries::Found shared;
  CommitMark mark;
  // Says why no server may run on the directory. `logs` are then the newest intact state in it, which may
  // lack acknowledged writes.
  std::optional<Failure> loss;
};

base::Variant<Stored, Failure> read_store(const std::string& folder, const Options& options = {});

}  // namespace store
