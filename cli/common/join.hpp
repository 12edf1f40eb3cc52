// Joins strings with a separator.
#pragma once

#include <string>
#include <vector>

namespace cli {

inline std::string join(const std::vector<std::string>& parts, const char* separator = " ") {
  std::string out;
  for (const auto& part : parts) out += (out.empty() ? "" : separator) + part;
  return out;
}

}  // namespace cli
