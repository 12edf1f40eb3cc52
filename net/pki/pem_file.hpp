// Reads a file with certificates or a key.
#pragma once

#include <string>

#include "core/base/result.hpp"

namespace pki {

// A bundle of all public CAs is a quarter of this size.
inline constexpr std::size_t kPemBytesMax = 1 << 20;

struct PemFile {
  std::string path;  // for errors
  std::string text;
};

// Returns the text as UTF-8: a byte-order mark is removed and UTF-16, as Windows writes it, is converted.
base::Result<PemFile> read_pem_file(const std::string& path);
// The same, but errors and the result call the file `name`.
base::Result<PemFile> read_pem_file(const std::string& path, const std::string& name);

}  // namespace pki
