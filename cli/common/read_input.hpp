// Reads a file that the user has named, where `-` is standard input.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace cli {

// Passes the input to `on_block` in parts, until it ends or that returns false.
base::Status read_blocks(const std::string& path, const std::function<bool(std::string_view)>& on_block);
// Returns at most the first `bytes_max` bytes.
base::Result<std::string> read_input(const std::string& path, std::size_t bytes_max);

inline std::string input_name(const std::string& path) {
  return path == "-" ? "standard input" : path;
}

}  // namespace cli
