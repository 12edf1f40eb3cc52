#include "core/store/file_writer.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>

namespace store {

namespace {

// Two of these stay below the 128 KiB that SQLite's own file layer writes at most.
constexpr sqlite3_int64 kStepBytes = 60 << 10;
// The header of a frame has this size, and ends with a checksum of all earlier frames.
constexpr std::size_t kComparedBytes = 24;

}  // namespace

FileWriter& FileWriter::of(sqlite3_file* file) {
  return *static_cast<const Methods*>(file->pMethods)->owner;
}

template <auto method, class... Arguments>
int FileWriter::after_flush(sqlite3_file* file, Arguments... arguments) {
  const int code = of(file).flush();
  return code != SQLITE_OK ? code : (of(file).original_.*method)(file, arguments...);
}

FileWriter::FileWriter(sqlite3_file& file, Kind kind)
    : file_(file), kind_(kind), original_(*file.pMethods), methods_{original_, this} {
  methods_.xWrite = [](sqlite3_file* its, const void* bytes, int count, sqlite3_int64 offset) {
    return of(its).write(static_cast<const char*>(bytes), count, offset);
  };
  methods_.xTruncate = [](sqlite3_file* its, sqlite3_int64 size) { return of(its).truncate(size); };
  methods_.xRead = after_flush<&sqlite3_io_methods::xRead, void*, int, sqlite3_int64>;
  methods_.xSync = after_flush<&sqlite3_io_methods::xSync, int>;
  methods_.xFileSize = after_flush<&sqlite3_io_methods::xFileSize, sqlite3_int64*>;
  file.pMethods = &methods_;
}

int FileWriter::until_there_is_space(const auto& call) {
  for (;;) {
    const int code = call();
    if (code == SQLITE_OK || !wait_) return code;
    // SQLite reports an exceeded quota as an I/O error.
    int error = code == SQLITE_FULL ? ENOSPC : 0;
    if (error == 0) (void)original_.xFileControl(&file_, SQLITE_FCNTL_LAST_ERRNO, &error);
    if ((error != ENOSPC && error != EDQUOT) || !wait_(error)) return code;
  }
}

int FileWriter::write(const char* bytes, int count, sqlite3_int64 offset) {
  if (offset != pending_at_ + std::ssize(pending_) || std::ssize(pending_) + count > kStepBytes) {
    if (const int code = flush(); code != SQLITE_OK) return code;
    pending_at_ = offset;
  }
  pending_.append(bytes, static_cast<std::size_t>(count));
  return SQLITE_OK;
}

int FileWriter::truncate(sqlite3_int64 size) {
  if (const int code = flush(); code != SQLITE_OK) return code;
  size_ = std::min(size_, size);
  last_.clear();
  return until_there_is_space([&] { return original_.xTruncate(&file_, size); });
}

int FileWriter::flush() {
  if (pending_.empty()) return SQLITE_OK;
  // Nothing valid follows the frames that are being written. The header is not padded: zeros behind a torn
  // header would look like corruption (wal_scan.cpp).
  const auto end = pending_at_ + std::ssize(pending_);
  if (kind_ == Kind::wal && pending_at_ > 0 && end > size_)
    pending_.append(static_cast<std::size_t>(kStepBytes - end % kStepBytes), '\0');
  size_ = std::max(size_, pending_at_ + std::ssize(pending_));
  const int code = until_there_is_space([&] {
    return original_.xWrite(&file_, pending_.data(), static_cast<int>(pending_.size()), pending_at_);
  });
  if (kind_ == Kind::wal) last_.assign(pending_, 0, code == SQLITE_OK ? kComparedBytes : 0);
  last_at_ = pending_at_;
  pending_.clear();
  return code;
}

bool FileWriter::is_overwritten() {
  std::array<char, kComparedBytes> found{};
  return !last_.empty() &&
         original_.xRead(&file_, found.data(), static_cast<int>(last_.size()), last_at_) == SQLITE_OK &&
         std::string_view(found.data(), last_.size()) != last_;
}

}  // namespace store
