// Reads environment variables.
#pragma once

#include <cstdlib>
#include <string>

namespace cli {

// Returns "" if the variable is unset or empty.
inline std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value ? value : "";
}

}  // namespace cli
