#include "core/store/making.hpp"

#include <cerrno>
#include <cstring>
#include <sqlite3.h>

#include "core/base/bytes.hpp"
#include "core/store/folder.hpp"
#include "core/store/writer.hpp"

namespace store {
namespace {

struct Table {
  const char* name;
  const char* sql;
};
constexpr Table kTables[] = {
    {"meta",
     "CREATE TABLE meta(id INTEGER PRIMARY KEY CHECK(id = 1), identity BLOB NOT NULL, crc INTEGER NOT NULL)"},
    {"state",
     "CREATE TABLE state(id INTEGER PRIMARY KEY CHECK(id = 1), state BLOB NOT NULL, crc INTEGER NOT NULL)"},
    {"snapshot",
     "CREATE TABLE snapshot(id INTEGER PRIMARY KEY CHECK(id = 1), snapshot BLOB NOT NULL, crc INTEGER NOT "
     "NULL)"},
    {"entries", "CREATE TABLE entries(idx INTEGER PRIMARY KEY, entry BLOB NOT NULL, crc INTEGER NOT NULL)"},
    {"pieces", "CREATE TABLE pieces(key INTEGER PRIMARY KEY, piece BLOB NOT NULL, crc INTEGER NOT NULL)"}};

// Beside those, where the cluster has had more than one group.
constexpr Table kGroups = {
    "groups", "CREATE TABLE groups(id INTEGER PRIMARY KEY, shelf BLOB NOT NULL, crc INTEGER NOT NULL)"};

void fill_new(Database& database, const Meta& meta) {
  // Every transaction writes at least two pages, however small its entries are.
  database.run("PRAGMA page_size=1024");
  database.run("PRAGMA synchronous=EXTRA; BEGIN IMMEDIATE");
  database.run("PRAGMA application_id=" + std::to_string(kApplicationId));
  database.run("PRAGMA user_version=" + std::to_string(format_of(meta.origin.configuration.level)));
  for (const auto& table : kTables) database.run(table.sql);
  const auto insert = [&](std::string_view sql, const std::string& bytes) {
    database.prepare(sql).bind(1, bytes).bind(2, std::int64_t{base::crc32c(bytes)}).run();
  };
  insert("INSERT INTO meta VALUES(1, ?, ?)", encode(meta));
  insert("INSERT INTO state VALUES(1, ?, ?)", encode(State{}));
  Snapshot none;
  none.meta.configuration = meta.origin.configuration;
  insert("INSERT INTO snapshot VALUES(1, ?, ?)", encode(none));
  database.run("COMMIT");
}

std::string unfinished_path(const std::string& folder) {
  return database_path(folder) + ".new";
}

constexpr const char* kProbe = "-probe";

// SQLite doesn't keep why a file can't be made: another one tells.
int error_of_making_a_file(Files& files, const std::string& folder) {
  const auto path = unfinished_path(folder) + kProbe;
  const int error = files.write(path, "");
  (void)files.remove(path);
  return error;
}

}  // namespace

bool leaves_mark(const SqliteError& error) {
  return error.is_of_a_sync() || (error.is_of_a_change() && !error.is_full());
}

Failure failure_of(Files& files, const SqliteError& error, const std::string& folder) {
  const auto path = database_path(folder);
  const std::string why = error.what();
  if (error.is_full()) {
    const int refusal = error.system_error();
    return {Fault::disk,
            "disk full: " + path + " cannot grow" +
                (refusal == 0 || refusal == ENOSPC ? "" : std::string(": ") + std::strerror(refusal)),
            Cause::no_space};
  }
  switch (error.primary_code()) {
    case SQLITE_BUSY:
      return {Fault::busy, folder + " is in use by another program"};
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
      return damage_failure(path, why);
    case SQLITE_CANTOPEN:
      if (const int refusal = error_of_making_a_file(files, folder))
        return disk_failure("create a file in", folder, refusal);
      break;
    default:
      break;
  }
  return {Fault::disk, "I/O error on " + path + ": " + why};
}

std::optional<Failure> make_database(Files& files, const std::string& folder, const Meta& meta,
                                     std::span<const raft::Write> first_writes) {
  const auto path = database_path(folder), unfinished = unfinished_path(folder);
  for (const char* suffix : {"", "-journal", "-wal", "-shm", kProbe}) {
    const auto left = unfinished + suffix;
    const int error = files.remove(left);
    if (error != 0 && error != ENOENT) return disk_failure("remove", left, error);
  }
  try {
    Database database(unfinished, Database::Mode::create, files.vfs());
    fill_new(database, meta);
    if (!first_writes.empty())
      Writer(database, {{base::GroupId(0), Shelf{}}}, {}, {}).carry_out(first_writes);
  } catch (const SqliteError& error) {
    auto failure = failure_of(files, error, folder);
    if (leaves_mark(error)) leave_mark(files, folder, failure.message);
    return failure;
  }
  const int error = files.rename(unfinished, path);
  if (error != 0) return disk_failure("rename", unfinished, error);
  auto failure = sync_folder(files, folder);
  if (!failure) return std::nullopt;
  // Whether a loss of power takes the name away or brings it back: nobody has worked with what it names.
  (void)files.remove(path);
  leave_mark(files, folder, failure->message);
  return failure;
}

bool has_table_of_groups(Database& database) {
  return database.ask("SELECT count(*) FROM sqlite_master WHERE name = 'groups'") == "1";
}

void make_table_of_groups(Database& database) {
  if (!has_table_of_groups(database)) database.run(kGroups.sql);
}

std::optional<std::string> flaw_in_tables(Database& database) {
  Statement rows = database.prepare("SELECT type, name, tbl_name, sql FROM sqlite_master ORDER BY rowid");
  const auto is_it = [&](const Table& table) {
    const auto is = [&](int column, std::string_view text) { return rows.bytes(column) == text; };
    return is(0, "table") && is(1, table.name) && is(2, table.name) && is(3, table.sql);
  };
  for (const auto& table : kTables) {
    if (!rows.step() || !is_it(table))
      return std::string("table ") + table.name + " has an unexpected schema";
  }
  if (!rows.step()) return std::nullopt;
  if (!is_it(kGroups) || rows.step()) return "it has unexpected tables";
  return std::nullopt;
}

// Exclusive locking spares the shared-memory file. No page may reach the log before its commit (cache_spill),
// so that everything in the log was committed; wal_scan.hpp counts on it.
void prepare_for_writing(Database& database) {
  const auto demand = [&](const std::string& pragma, const std::string& expected) {
    if (database.ask("PRAGMA " + pragma) != expected)
      throw SqliteError(SQLITE_ERROR, "SQLite rejected " + pragma);
  };
  // A copy that is brought up to date after a stop must get an empty WAL in place of its old one.
  database.keep_files_on_close();
  demand("locking_mode=EXCLUSIVE", "exclusive");
  demand("journal_mode=WAL", "wal");
  database.run("PRAGMA synchronous=FULL; PRAGMA cache_spill=OFF; PRAGMA temp_store=MEMORY");
  demand("synchronous", "2");
  database.ask("PRAGMA mmap_size=0");
  // Some builds of SQLite overwrite what is deleted: every page of a former snapshot would go through the
  // log.
  database.ask("PRAGMA secure_delete=OFF");
  // The first read creates the WAL.
  database.ask("PRAGMA user_version");
}

}  // namespace store
