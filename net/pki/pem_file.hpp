// A file with certificates or a key, as it was read.
#pragma once

#include <string>

#include "core/base/result.hpp"

namespace pki {

// A bundle of every public authority has a quarter of that.
inline constexpr std::size_t kPemBytesMax = 1 << 20;

struct PemFile {
  std::string path;  // for errors
  std::string text;
};

// In ASCII, whatever Windows has made of it: a byte-order mark is gone, and UTF-16 is none any more.
base::Result<PemFile> read_pem_file(const std::string& path);
// The same, but errors and the result call the file `name`.
base::Result<PemFile> read_pem_file(const std::string& path, const std::string& name);

}  // namespace pki
