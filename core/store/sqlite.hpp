// SQLite as this folder uses it. Errors are thrown here and caught in store.cpp, at the folder's border.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

struct sqlite3;
struct sqlite3_stmt;

namespace store {

class FileWriter;

class SqliteError : public std::runtime_error {
 public:
  // `code` is extended; `system_error` is of errno, 0 where it isn't known.
  SqliteError(int code, const std::string& message, int system_error = 0)
      : std::runtime_error(message), code_(code), system_error_(system_error) {}
  int primary_code() const { return code_ & 0xFF; }
  int system_error() const { return system_error_; }
  // An I/O error, and nothing about what is there.
  bool is_of_the_disk() const;
  // No room. SQLite calls an exceeded quota an I/O error.
  bool is_full() const;
  // The disk may lack what the page cache shows.
  bool is_of_a_sync() const;
  // … or a write has been refused.
  bool is_of_a_change() const;

 private:
  int code_;
  int system_error_;
};

class Statement {
 public:
  Statement(sqlite3* database, std::string_view sql);

  // Parameters and columns count from 1 and from 0, as SQLite's own. Blobs must outlive the step.
  Statement& bind(int parameter, std::int64_t value);
  Statement& bind(int parameter, std::string_view blob);
  // Whether there is a row.
  bool step();
  // Steps to the end and resets: for what answers no rows.
  void run();
  void reset();

  std::int64_t integer(int column);
  // Valid until the next step.
  std::string_view bytes(int column);

 private:
  struct Finalize {
    void operator()(sqlite3_stmt* statement) const;
  };
  std::unique_ptr<sqlite3_stmt, Finalize> statement_;
};

class Database {
 public:
  enum class Mode {
    open,
    create,
    file_only,  // Reads the database file alone: it takes no lock, and ignores any WAL or journal.
  };
  Database(const std::string& path, Mode mode, const std::string& vfs);

  void run(const std::string& sql);
  // The first column of the first row, as text; empty where there is none.
  std::string ask(const std::string& sql);
  Statement prepare(std::string_view sql) { return Statement(handle_.get(), sql); }

  // Rows that the last statement to change any has changed.
  std::int64_t changes() const;
  // Frames in the write-ahead log after the last commit.
  int wal_pages() const { return *wal_pages_; }
  // Of pages that hold nothing any more, and are written to before the file grows.
  std::uint64_t free_bytes();
  // Gives them back to the file system, where they are most of a large file and no more than that is in use.
  // That needs temporary space for a copy, so it is skipped unless `can_allocate` accepts its size in bytes.
  void shrink(std::uint64_t used_max, const std::function<bool(std::uint64_t)>& can_allocate);
  void checkpoint(bool truncate);
  // Returns true if the header of the database file has changed since the last checkpoint, which is the only
  // operation that writes to that file.
  bool is_header_changed();
  // Requires use_file_writers().
  bool is_wal_overwritten();
  // Closing will neither checkpoint nor delete the WAL.
  void keep_files_on_close();
  // Applies a FileWriter to the database file and the WAL, which must be open. Call it at most once.
  void use_file_writers();
  // Requires use_file_writers().
  void retry_writes(const std::function<bool(int error)>& wait);

 private:
  std::uint64_t number(const char* pragma);
  // Returns nullopt if the file cannot be read.
  std::optional<std::string> read_header();

  struct Close {
    void operator()(sqlite3* database) const;
  };
  std::unique_ptr<int> wal_pages_;  // SQLite's hook holds its address
  std::vector<std::shared_ptr<FileWriter>> writers_;  // They must outlive the handle.
  std::unique_ptr<sqlite3, Close> handle_;
  std::optional<Statement> count_free_pages_;
  std::uint64_t page_size_ = 0;
  std::optional<std::string> header_;
};

}  // namespace store
