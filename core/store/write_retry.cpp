#include "core/store/write_retry.hpp"

#include <cerrno>
#include <utility>

namespace store {

template <auto method, class... Arguments>
int WriteRetry::call(sqlite3_file* file, Arguments... arguments) {
  const WriteRetry& self = *static_cast<const Methods*>(file->pMethods)->owner;
  for (;;) {
    const int code = (self.original_->*method)(file, arguments...);
    if (code == SQLITE_OK) return code;
    // SQLite reports an exceeded quota as an I/O error.
    int error = code == SQLITE_FULL ? ENOSPC : 0;
    if (error == 0) (void)self.original_->xFileControl(file, SQLITE_FCNTL_LAST_ERRNO, &error);
    if ((error != ENOSPC && error != EDQUOT) || !self.wait_(error)) return code;
  }
}

WriteRetry::WriteRetry(sqlite3_file& file, Wait wait)
    : original_(file.pMethods), methods_{*original_, this}, wait_(std::move(wait)) {
  methods_.xWrite = call<&sqlite3_io_methods::xWrite, const void*, int, sqlite3_int64>;
  methods_.xTruncate = call<&sqlite3_io_methods::xTruncate, sqlite3_int64>;
  file.pMethods = &methods_;
}

}  // namespace store
