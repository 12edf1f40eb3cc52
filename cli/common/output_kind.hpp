// An output option may name a file of the user by mistake, as `--junit *.json` does. So it replaces only an
// earlier output of its kind.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.hpp"

namespace cli {

struct OutputKind {
  const char* name;            // with its article
  std::string_view begin;      // Every such file begins with this.
  std::string_view mark = {};  // It has this in its first 4 KiB.
};

inline constexpr OutputKind kHistoryOutput{"a history", "{\"client\": ", "\"op\": "};

// Returns false for a file that is missing or not regular.
bool is_earlier_output(const std::string& path, const OutputKind& kind);
// Fails if the path names a regular file with other contents.
base::Status check_replaceable(const std::string& path, const OutputKind& kind);

}  // namespace cli
