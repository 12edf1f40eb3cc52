// Carries out SQLite's writes to one open file.
//
// * Adjacent writes become one system call, at the latest before any other operation on the file. SQLite
//   makes two for each page of a transaction.
// * A WAL grows in steps, so that most syncs need not record a new file size.
// * A write that finds no space can be repeated inside the call. The transaction or checkpoint then continues
//   as if the write had been slow, so nothing is rolled back and the WAL never holds an abandoned
//   transaction. A failed sync is never repeated, because the kernel may have dropped the data.
#pragma once

#include <functional>
#include <sqlite3.h>
#include <string>

namespace store {

class FileWriter {
 public:
  // Gets ENOSPC or EDQUOT. If it returns false, the write fails.
  using Wait = std::function<bool(int error)>;
  enum class Kind { database, wal };

  // `file` must be open, and must be closed before this object is destroyed.
  FileWriter(sqlite3_file& file, Kind kind);
  FileWriter(const FileWriter&) = delete;
  FileWriter& operator=(const FileWriter&) = delete;

  void wait_when_full(Wait wait) { wait_ = std::move(wait); }
  // Returns true if a WAL no longer has the bytes that were written last. A failed read proves nothing.
  bool is_overwritten();

 private:
  // The file points to this table, which is how the callbacks find their object.
  struct Methods : sqlite3_io_methods {
    FileWriter* owner;
  };

  static FileWriter& of(sqlite3_file* file);
  template <auto method, class... Arguments>
  static int after_flush(sqlite3_file* file, Arguments... arguments);

  // These return a result code of SQLite.
  int write(const char* bytes, int count, sqlite3_int64 offset);
  int truncate(sqlite3_int64 size);
  int flush();
  int until_there_is_space(const auto& call);

  sqlite3_file& file_;
  Kind kind_;
  const sqlite3_io_methods& original_;
  Methods methods_;
  Wait wait_;
  std::string pending_;
  sqlite3_int64 pending_at_ = 0;
  std::string last_;  // the beginning of the last write to a WAL
  sqlite3_int64 last_at_ = 0;
  sqlite3_int64 size_ = 0;  // The file is at least this long.
};

}  // namespace store
