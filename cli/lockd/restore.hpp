// lockd restore: creates a new cluster from a backup.
#pragma once

namespace lockd {

inline constexpr const char* kRestoreSummary = "Create a new cluster from a backup";

// `argv` starts with "restore". Returns the exit code.
int restore(int argc, char** argv);

}  // namespace lockd
