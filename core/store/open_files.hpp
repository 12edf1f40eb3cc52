// Checks that the files of an open database are still in its directory. The operating system lets a process
// write to a deleted file, and those writes are lost when the process ends.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/store/store.hpp"

namespace store {

class OpenFiles {
 public:
  // The database and its WAL must be open, so that no other file can get their inode numbers.
  OpenFiles(Files& files, const std::string& folder);

  struct Loss {
    Failure failure;
    bool needs_checkpoint = false;  // Only the name of the WAL is lost, and a checkpoint saves its content.
  };
  // `wal_pages` is the number of pages that were written to the WAL since the last checkpoint.
  std::optional<Loss> check(int wal_pages) const;
  // Only a checkpoint may change the size of the database file.
  void on_checkpoint() { database_.size = find(database_.path).size; }

 private:
  struct File {
    std::string path;
    std::optional<std::uint64_t> inode = {};
    std::optional<std::uint64_t> size = {};
  };
  enum class State { intact, gone, replaced, resized };

  File find(const std::string& path) const;
  State state_of(const File& file, std::uint64_t size_min, std::uint64_t size_max) const;

  Files& files_;
  File database_;
  File wal_;
};

}  // namespace store
