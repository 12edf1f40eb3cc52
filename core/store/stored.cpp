#include "core/store/stored.hpp"

#include <sqlite3.h>
#include <utility>

#include "core/store/load.hpp"
#include "core/store/making.hpp"
#include "core/store/outdated.hpp"
#include "core/store/wal_scan.hpp"

namespace store {
namespace {

using Loaded = base::Variant<Contents, Failure>;

constexpr const char* kCopyAgain =
    "if this is a copy, stop the original server and copy it again with `rsync -a --checksum --delete`";

Logs take_logs(Contents& contents) {
  Logs logs;
  for (auto& [group, log] : contents.logs) {
    logs[group] = {log.shelf.state.hard_state, log.shelf.snapshot.meta, std::move(log.entries),
                   std::move(log.pieces), log.shelf.replica};
  }
  return logs;
}

std::string address_in(const raft::Recovered& found, const Identity& identity) {
  const auto* members = &found.snapshot.configuration;
  for (const auto& entry : found.entries) {
    if (const auto* changed = base::get_if<raft::Configuration>(&entry.payload)) members = changed;
  }
  const auto* self = members->find(identity.node);
  return self && !self->address.empty() ? self->address : identity.address;
}

bool is_corruption(const SqliteError& error) {
  const int code = error.primary_code();
  return code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR;
}

// Returns true if SQLite has to apply a WAL or a rollback journal to the database file.
base::Variant<bool, Failure> needs_replay(Files& files, const std::string& folder) {
  const auto wal = read_file(files, wal_path(folder));
  if (const auto* failure = base::get_if<Failure>(&wal)) return *failure;
  const auto& bytes = base::get<std::string>(wal);
  if (const auto rot = rot_of_wal(bytes)) return damage_failure(wal_path(folder), *rot);
  // SQLite would delete the WAL of an empty file.
  const auto status = files.status(database_path(folder));
  if (const auto* error = base::get_if<int>(&status))
    return disk_failure("read", database_path(folder), *error);
  return base::get<Files::Status>(status).size != 0 &&
         (!bytes.empty() || files.exists(database_path(folder) + "-journal"));
}

Loaded load_from(const std::string& folder, const Options& options, Database::Mode mode) {
  try {
    Database database(database_path(folder), mode, options.files->vfs());
    database.keep_files_on_close();
    database.run("PRAGMA locking_mode=EXCLUSIVE");
    return load(database, folder, options.newest);
  } catch (const SqliteError& error) {
    if (!is_corruption(error)) throw;
    return failure_of(*options.files, error, folder);
  }
}

// Returns no logs if the file is inconsistent without its WAL, as it is during a checkpoint.
Logs logs_without_wal(const std::string& folder, const Options& options) {
  try {
    Database database(database_path(folder), Database::Mode::file_only, options.files->vfs());
    auto contents = load_logs(database);
    return contents ? take_logs(contents.value()) : Logs();
  } catch (const SqliteError& error) {
    if (!is_corruption(error)) throw;
    return {};
  }
}

base::Variant<Stored, Failure> with_mark(Loaded loaded, const std::string& folder, Files& files) {
  if (auto* failure = base::get_if<Failure>(&loaded)) return std::move(*failure);
  auto& contents = base::get<Contents>(loaded);
  auto logs = take_logs(contents);
  auto mark = CommitMark::read(files, folder, contents.meta.identity, logs);
  if (auto* failure = base::get_if<Failure>(&mark)) return std::move(*failure);
  std::map<base::GroupId, Shelf> shelves;
  for (auto& [group, log] : contents.logs) shelves.emplace(group, std::move(log.shelf));
  auto address = address_in(logs.at(base::GroupId(0)), contents.meta.identity);
  Stored stored{{},
                std::move(contents.meta),
                std::move(address),
                std::move(logs),
                std::move(shelves),
                std::move(contents.shared),
                base::get<CommitMark>(std::move(mark)),
                {}};
  if (const auto& loss = stored.mark.loss(); !loss.empty()) {
    stored.loss =
        loss_failure(wal_path(folder) + " is missing or truncated, or lockd.db is an older copy: " + loss);
    stored.loss->message += std::string("; ") + kCopyAgain;
  }
  return stored;
}

// SQLite applies any WAL to any database file. One from another moment makes the file inconsistent, or takes
// it back to an earlier state.
base::Variant<Stored, Failure> read_with_wal(const std::string& folder, const Options& options) {
  auto& files = *options.files;
  auto replayed = with_mark(load_from(folder, options, Database::Mode::open), folder, files);
  auto* stored = base::get_if<Stored>(&replayed);
  if (stored != nullptr ? CommitMark::loss_against(stored->logs, logs_without_wal(folder, options)).empty()
                        : base::get<Failure>(replayed).fault != Fault::damaged)
    return replayed;
  auto alone = with_mark(load_from(folder, options, Database::Mode::file_only), folder, files);
  if (auto* whole = base::get_if<Stored>(&alone)) {
    whole->loss = {Fault::damaged, wal_path(folder) + " and lockd.db are from different moments; " +
                                       kCopyAgain + "; if the original is lost, use `lockd recover`"};
    return alone;
  }
  if (stored == nullptr) return replayed;
  stored->loss = loss_failure(wal_path(folder) + " lacks transactions that lockd.db has in part");
  return replayed;
}

base::Variant<Stored, Failure> read_locked(const std::string& folder, const Options& options) {
  auto& files = *options.files;
  const auto replays = needs_replay(files, folder);
  if (const auto* failure = base::get_if<Failure>(&replays)) return *failure;
  try {
    if (base::get<bool>(replays)) return read_with_wal(folder, options);
    return with_mark(load_from(folder, options, Database::Mode::file_only), folder, files);
  } catch (const SqliteError& error) {
    auto failure = failure_of(files, error, folder);
    if (leaves_mark(error)) leave_mark(files, folder, failure.message);
    return failure;
  }
}

}  // namespace

base::Variant<Stored, Failure> read_store(const std::string& folder, const Options& options) {
  auto& files = *options.files;
  if (!Store::exists(folder, options))
    return Store::check_unused(folder, options)
        .value_or(Failure{Fault::absent, folder + " contains no lockd database"});
  auto lock = lock_folder(files, folder);
  if (auto* failure = base::get_if<Failure>(&lock)) return std::move(*failure);
  if (auto failure = check_mark(files, folder)) return *failure;
  auto read = read_locked(folder, options);
  if (auto* stored = base::get_if<Stored>(&read)) {
    stored->lock = base::get<FolderLock>(std::move(lock));
    if (auto outdated = check_not_outdated(files, folder)) stored->loss = std::move(outdated);
  }
  return read;
}

}  // namespace store
