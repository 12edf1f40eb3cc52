// Opens the proc file system of this process's PID namespace.
#pragma once

namespace cli {

// Returns a close-on-exec descriptor of its root. Returns -1 if /proc is missing or belongs to another
// namespace, as in some chroots and containers, and this process may not mount its own.
int procfs();

}  // namespace cli
