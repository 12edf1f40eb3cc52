// lockd check: verifies a backup and shows what it contains.
#pragma once

namespace lockd {

// `argv` starts with "check". Returns the exit code.
int check(int argc, char** argv);

}  // namespace lockd
