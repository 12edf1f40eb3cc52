// A whole file, for those who judge what is in it.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/result.hpp"

namespace check {

inline constexpr const char* kZeroByteError =
    "a zero byte, which may have replaced events; record the history again, or remove it with `tr -d '\\0'`";

// What a file may be compressed with.
enum class Compression { none, gzip };

inline constexpr std::uint64_t kTextBytesMax = 64U << 20;

// This also applies after decompression.
struct SizeLimit {
  std::uint64_t bytes = kTextBytesMax;
  const char* advice = "check that it is the right file";
};

// In UTF-8 without a byte-order mark, with lines that end in LF or CR LF, whether or not the file has them
// so. A binary history comes as it is. `what`: what the file should have been, for the message, such as "a
// history file".
base::Result<std::string> read_text(const std::string& path, const std::string& what, SizeLimit limit = {},
                                    Compression allowed = Compression::none);

// The same of bytes; an error says what they are instead.
base::Result<std::string> plain_text(std::string bytes);

}  // namespace check
