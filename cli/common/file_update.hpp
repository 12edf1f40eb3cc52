// Brings files into a wanted state, for commands that can be repeated without effect.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "core/base/result.hpp"

namespace cli {

struct FileOwner {
  uid_t user;
  gid_t group;
};

struct WantedFile {
  std::string path;
  std::string text;
  unsigned mode = 0644;                 // regardless of the umask
  std::optional<FileOwner> owner = {};  // By default, the file that is replaced keeps its owner.
};

// Returns false if the file is missing or unreadable, or if its text, mode or owner differs.
bool is_current(const WantedFile& file);
// Replaces the files that are not current, in their order, and returns their paths. Of up to 100 files, none
// is replaced before all are written.
base::Result<std::vector<std::string>> update_files(const std::vector<WantedFile>& files);
// Returns the mode of the file, or `otherwise` if it is missing.
unsigned mode_of(const std::string& path, unsigned otherwise);

}  // namespace cli
