// The destination of `lockctl backup`. A regular file is replaced atomically. A pipe, a device or an
// inherited descriptor is written to directly, because a rename would destroy it or bypass its reader.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cli/common/staged_file.hpp"
#include "core/base/result.hpp"

namespace lockctl {

class BackupFile {
 public:
  // The path `-` is standard output.
  BackupFile(std::string path, bool replace) : path_(std::move(path)), replace_(replace) {}
  BackupFile(const BackupFile&) = delete;
  BackupFile& operator=(const BackupFile&) = delete;
  ~BackupFile();

  // Blocks until a named pipe has a reader. The error code is `invalid` if the user must choose another path.
  base::Status open();
  base::Status write(std::string_view bytes);
  // Makes the backup durable and gives a regular file its name.
  base::Status finish();

  // Returns whether the backup goes to standard output, where nothing else may be printed then.
  bool is_stdout() const;
  std::uint64_t bytes() const { return bytes_; }

 private:
  base::Error failure(int error) const;

  std::string path_;
  bool replace_;
  std::optional<cli::StagedFile> staged_;
  int fd_ = -1;  // used if there is no staged file
  std::uint64_t bytes_ = 0;
};

}  // namespace lockctl
