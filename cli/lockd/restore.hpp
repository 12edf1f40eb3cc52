// lockd restore: creates a new cluster from a backup.
#pragma once

namespace lockd {

// `argv` starts with "restore". Returns the exit code.
int restore(int argc, char** argv);

}  // namespace lockd
