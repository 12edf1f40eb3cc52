// Decompresses gzip files.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace check {

bool is_gzip(std::string_view bytes);
// Concatenated files are decompressed as one. Returns nullopt if the data is truncated or corrupt.
std::optional<std::string> gunzip(std::string_view bytes);

}  // namespace check
