// The directory around the database, and the small files in it.
#pragma once

#include <optional>
#include <string>

#include "core/base/variant.hpp"
#include "core/store/files.hpp"
#include "core/store/store.hpp"

namespace store {

inline constexpr const char* kIdentityName = "identity";

std::string database_path(const std::string& folder);
std::string wal_path(const std::string& folder);
// A recovery keeps the former database in this subdirectory until the new one has taken its place.
std::string replaced_path(const std::string& folder);

Failure disk_failure(const std::string& what, const std::string& path, int error);
// Says the way out as well.
Failure damage_failure(const std::string& path, const std::string& what);

// For a store that has lost whole transactions. `what` is a complete clause.
Failure loss_failure(const std::string& what);

using FolderLock = std::unique_ptr<Files::Lock>;
// Held while the process works in the folder.
base::Variant<FolderLock, Failure> lock_folder(Files& files, const std::string& folder);

// Every sync that fails in these leaves the mark (below).
//
// Makes the folder where it is missing; its parent must be there.
std::optional<Failure> make_folder(Files& files, const std::string& folder);
std::optional<Failure> sync_folder(Files& files, const std::string& folder);
// Replaces the file, or leaves it as it was; durable.
std::optional<Failure> write_file(Files& files, const std::string& folder, const std::string& name,
                                  const std::string& content);
// No failure where there is none.
std::optional<Failure> remove_file(Files& files, const std::string& folder, const std::string& name);
// Moves the file into the directory `target`, if it exists.
std::optional<Failure> move_file(Files& files, const std::string& folder, const std::string& target,
                                 const std::string& name);

// A missing file is empty.
base::Variant<std::string, Failure> read_file(Files& files, const std::string& path);

// For people, and for check_no_trace: who works here, in a file beside the database.
std::optional<Failure> leave_identity(Files& files, const std::string& folder, const Identity& identity);
// Returns true if the folder's identity file is readable and names another cluster.
bool is_of_other_cluster(Files& files, const std::string& folder, const Identity& identity);
// Of a folder without a database: what a store that was here has left. SQLite would take a log or a journal
// for the new store's, and whoever worked here has forgotten its votes.
std::optional<Failure> check_no_trace(Files& files, const std::string& folder);

// The mark that a sync failed here. The page cache may show what the disk doesn't hold, so within the same
// start of the machine the folder isn't opened again, except once an operator has removed the mark.
std::string mark_path(const std::string& folder);
void leave_mark(Files& files, const std::string& folder, const std::string& why);
// Removes the mark of an earlier start of the machine.
std::optional<Failure> check_mark(Files& files, const std::string& folder);

}  // namespace store
