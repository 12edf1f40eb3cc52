// Writes a file atomically: it writes a temporary file beside the target, syncs it and renames it.
#pragma once

#include <string>
#include <string_view>
#include <sys/types.h>

#include "core/base/result.hpp"

namespace cli {

class StagedFile {
 public:
  // Creates the temporary file, in place of one that a killed process has left. `mode` is as in open(2).
  StagedFile(const std::string& path, unsigned mode);
  StagedFile(const StagedFile&) = delete;
  StagedFile& operator=(const StagedFile&) = delete;
  // Removes the temporary file unless it was renamed.
  ~StagedFile();

  // The mode is set regardless of the umask.
  void set_mode(unsigned mode);
  void set_owner(uid_t user, gid_t group);
  void write(std::string_view text);
  // Syncs and closes the file, and returns the first error. Nothing is written after an error.
  base::Status finish();
  // Requires finish(). Unless `replace` is set, this fails if the target exists and leaves it unchanged.
  // It never replaces a pipe, socket or device.
  base::Status put_in_place(bool replace);
  // Makes the rename durable.
  void sync_folder() const;

 private:
  base::Error failure() const;
  void close();

  std::string path_;
  std::string target_;
  std::string staged_;
  int lock_ = -1;  // Its flock shows that the temporary file is in use.
  int fd_ = -1;
  bool exists_ = false;
  int error_ = 0;  // an errno value
};

}  // namespace cli
