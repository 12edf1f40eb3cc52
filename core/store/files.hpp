// What a store asks of the operating system beside SQLite: a seam, so that the same store runs on a simulated
// machine.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/variant.hpp"

namespace store {

// An error is a number of errno; 0: done.
class Files {
 public:
  // Given up by its destruction, at the latest by the end of the process.
  class Lock {
   public:
    virtual ~Lock() = default;
  };

  // A file that is overwritten in place.
  class Handle {
   public:
    virtual ~Handle() = default;
    virtual int write_at(std::uint64_t offset, std::string_view bytes) = 0;
    virtual int sync() = 0;
  };
  struct Status {
    std::uint64_t inode = 0;
    std::uint64_t size = 0;
  };

  virtual ~Files() = default;

  // SQLite's name of the file system that shows the same files; empty: its default.
  virtual std::string vfs() const = 0;
  // Names this start of the machine; empty: nobody knows.
  virtual std::string boot_id() = 0;
  // What can't be asked counts as plenty: the write itself tells.
  virtual std::uint64_t free_bytes(const std::string& folder) = 0;
  // Unlike free_bytes(), this also takes a quota into account.
  virtual bool can_allocate(const std::string& folder, std::uint64_t bytes) {
    return free_bytes(folder) >= bytes;
  }

  // Where it can't be asked it counts as there: nothing new takes the place of what may be whole.
  virtual bool exists(const std::string& path) = 0;
  // Also where it is there already. Its name is durable once its parent is synced.
  virtual int make_folder(const std::string& path) = 0;
  // A new name, a rename or a removal in the folder survives a crash only after this. Done where the file
  // system can't sync folders.
  virtual int sync_folder(const std::string& path) = 0;
  // The file is made where it is missing. EWOULDBLOCK: another process has it.
  virtual base::Variant<std::unique_ptr<Lock>, int> lock(const std::string& path) = 0;
  // ENOENT where it is missing.
  virtual int read(const std::string& path, std::string& into) = 0;
  // Replaces the content. After an error what is there is anything between, but the name.
  virtual int write(const std::string& path, const std::string& content) = 0;
  virtual int sync_file(const std::string& path) = 0;
  virtual int rename(const std::string& from, const std::string& to) = 0;
  virtual int remove(const std::string& path) = 0;
  // Creates the file if it is missing.
  virtual base::Variant<std::unique_ptr<Handle>, int> open_in_place(const std::string& path) = 0;
  virtual base::Variant<Status, int> status(const std::string& path) = 0;
};

// Whether an error of errno says that there is no room: on the disk, or within what a quota or a limit
// grants.
bool means_full(int error);

class OsFiles : public Files {
 public:
  std::string vfs() const override { return {}; }
  std::string boot_id() override;
  std::uint64_t free_bytes(const std::string& folder) override;
  bool can_allocate(const std::string& folder, std::uint64_t bytes) override;
  bool exists(const std::string& path) override;
  int make_folder(const std::string& path) override;
  int sync_folder(const std::string& path) override;
  base::Variant<std::unique_ptr<Lock>, int> lock(const std::string& path) override;
  int read(const std::string& path, std::string& into) override;
  int write(const std::string& path, const std::string& content) override;
  int sync_file(const std::string& path) override;
  int rename(const std::string& from, const std::string& to) override;
  int remove(const std::string& path) override;
  base::Variant<std::unique_ptr<Handle>, int> open_in_place(const std::string& path) override;
  base::Variant<Status, int> status(const std::string& path) override;
};

}  // namespace store
