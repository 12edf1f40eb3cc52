// lockd check: verifies a backup and shows what it contains.
#pragma once

namespace lockd {

inline constexpr const char* kCheckSummary = "Verify a backup and show what it contains";

// `argv` starts with "check". Returns the exit code.
int check(int argc, char** argv);

}  // namespace lockd
