// The version that the programs print.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// True in a debug build, such as that of `./dev try`.
#ifdef LOCKD_UNOPTIMIZED
constexpr bool kIsUnoptimized = true;
#else
constexpr bool kIsUnoptimized = false;
#endif

// Returns the output of --version, without a newline.
inline std::string version_line(std::string_view program) {
  return std::string(program) + " " LOCKD_VERSION + (kIsUnoptimized ? " (unoptimized build)" : "");
}

}  // namespace cli
