// Writes a set of certificates and keys to disk.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.hpp"

namespace lockctl {

enum class Access { everybody, owner };

struct NewFile {
  std::string path;
  std::string text;
  Access access = Access::everybody;
};

// Each file is staged with its access mode and synced, and only then are all renamed, so an earlier failure
// changes nothing. Unless `replace` is set, a file that has appeared meanwhile is kept and the call fails.
base::Status write_files(const std::vector<NewFile>& files, bool replace);

}  // namespace lockctl
