// Repeats a write of SQLite that found no space, inside the call. The transaction or checkpoint then
// continues as if the write had been slow, so nothing is rolled back and the WAL never holds an abandoned
// transaction. A failed sync is never repeated, because the kernel may have dropped the data.
#pragma once

#include <functional>
#include <sqlite3.h>

namespace store {

class WriteRetry {
 public:
  // Gets ENOSPC or EDQUOT. If it returns false, the write fails.
  using Wait = std::function<bool(int error)>;

  // `file` must be open, and must be closed before this object is destroyed.
  WriteRetry(sqlite3_file& file, Wait wait);
  WriteRetry(const WriteRetry&) = delete;
  WriteRetry& operator=(const WriteRetry&) = delete;

 private:
  // The file points to this table, which is how the callbacks find their object.
  struct Methods : sqlite3_io_methods {
    const WriteRetry* owner;
  };

  template <auto method, class... Arguments>
  static int call(sqlite3_file* file, Arguments... arguments);

  const sqlite3_io_methods* original_;
  Methods methods_;
  Wait wait_;
};

}  // namespace store
