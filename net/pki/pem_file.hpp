// A file with certificates or a key, as it was read.
#pragma once

#include <string>

#include "core/base/result.hpp"

namespace pki {

struct PemFile {
  std::string path;  // for errors
  std::string text;
};

// In ASCII, whatever Windows has made of it: a byte-order mark is gone, and UTF-16 is none any more.
base::Result<PemFile> read_pem_file(const std::string& path);
// The same, but errors and the result call the file `name`.
base::Result<PemFile> read_pem_file(const std::string& path, const std::string& name);

}  // namespace pki
